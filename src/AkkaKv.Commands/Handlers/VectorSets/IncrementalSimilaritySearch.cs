using AkkaKv.Commands.Handlers.VectorSets.Filtering;
using AkkaKv.Commands.Search;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.VectorSets;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Execution;

namespace AkkaKv.Commands.Handlers.VectorSets;

/// <summary>
/// A VSIM search that runs incrementally between other requests, and looks up its key again each time it resumes. If the vector set is gone, the request is
/// executed again from the start, and may then return another set's result, an empty result or a redirection.
/// </summary>
internal sealed class IncrementalSimilaritySearch
{
    // The most vector comparisons that a VSIM makes before yielding to other requests, if it has a filter or asks for many results. The limit is low because
    // filtering or copying an element costs much more than comparing it.
    private const int CostlyComparisonsPerStep = 32;
    private const int ManyResults = 100;
    private const int ResultsPerStep = 256;
    private const int ReplyBytesPerStep = 256 * 1024;

    private readonly KeyValueStore _store;
    private readonly int _database;
    private readonly byte[] _key;
    private readonly long _identity;
    private readonly float[] _query;
    private readonly byte[]? _filter;
    private readonly VectorSearchLimits _limits;
    private readonly VectorSimilarityOptions _options;

    private IncrementalSimilaritySearch(
        CommandContext context, VectorSetView set, ReadOnlySpan<float> query, VectorSearchLimits limits, in VectorSimilarityOptions options)
    {
        (_store, _database, _key, _identity) = (context.Store, context.Database.Index, context.Args[1].ToArray(), set.GetIdentity());
        (_query, _limits, _options) = (query.ToArray(), limits, options);
        _filter = options.HasFilter ? VectorCommandScratchBuffers.ForCurrentThread.Filter.Text.ToArray() : null;
    }

    private VectorSetView Set =>
        _store[_database].Find(_key) is { Exists: true, Type: ModuleTypes.VectorSet } entry && entry.ReadVectorSet().GetIdentity() == _identity
            ? entry.ReadVectorSet()
            : throw new QueryRestartException();

    /// <summary>Starts an incremental VSIM search, which replies now or later. As in Redis, there is no time limit.</summary>
    public static void Start(
        CommandContext context, VectorSetView set, ReadOnlySpan<float> query, VectorSearchLimits limits, in VectorSimilarityOptions options)
    {
        var search = new IncrementalSimilaritySearch(context, set, query, limits, options);
        context.Queries.Run(context, entry: null, timeoutMs: 0, (reply, _) => search.Answer(reply));
    }

    private IEnumerable<WorkYieldPoint> Answer(ReplyWriter reply)
    {
        FilterEvaluator? filter = CreateFilter();
        var matches = new SimilarityResultCollector(_limits.Count, _options);
        var search = new IncrementalVectorSearch(Set, _query, _limits, filter, matches);
        int comparisons = Math.Min(Set.ComparisonsPerStep, filter is not null || _limits.Count > ManyResults ? CostlyComparisonsPerStep : int.MaxValue);
        while (!search.Advance(Set, comparisons) && filter is not { IsExhausted: true })
        {
            yield return default;
        }

        if (filter is { IsExhausted: true })
        {
            throw new SearchException(FilterEvaluator.ExhaustedError);
        }

        var sorted = new SimilaritySearchMatch[matches.Count];
        while (matches.Count > 0)
        {
            sorted[matches.Count - 1] = matches.TakeFarthest();
            if (matches.Count % ResultsPerStep == ResultsPerStep - 1)
            {
                yield return default;
            }
        }

        _options.ReplyHead(reply, sorted.Length);
        long writtenBefore = 0;
        for (int index = 0; index < sorted.Length; index++)
        {
            _options.ReplyMatch(reply, sorted[index].Name, sorted[index].Distance, sorted[index].Attributes);
            if (index % ResultsPerStep == ResultsPerStep - 1 || reply.Output.Length - writtenBefore > ReplyBytesPerStep)
            {
                writtenBefore = reply.Output.Length;
                yield return default;
            }
        }
    }

    /// <summary>
    /// Compiles the VSIM filter into a program owned by this search. The thread's shared program cannot be used, because other commands overwrite it while the
    /// search is suspended.
    /// </summary>
    private FilterEvaluator? CreateFilter()
    {
        if (_filter is null)
        {
            return null;
        }

        var program = new CompiledFilterExpression();
        program.Compile(_filter, out _);
        var filter = new FilterEvaluator(program);
        filter.Begin(Set.Count);
        return filter;
    }
}
