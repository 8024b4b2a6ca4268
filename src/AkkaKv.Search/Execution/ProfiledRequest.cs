using System.Buffers;
using AkkaKv.Protocol;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Execution;

/// <summary>FT.PROFILE: a query whose reply also says how it was understood, and how long each shard has worked on it.</summary>
public sealed class ProfiledRequest(IQueryRequest profiled, IndexDefinition definition) : IQueryRequest
{
    /// <inheritdoc/>
    public Query Query => profiled.Query;

    /// <inheritdoc/>
    public bool UsesScores => profiled.UsesScores;

    /// <inheritdoc/>
    public long? TimeoutMs => profiled.TimeoutMs;

    /// <summary>Turns <c>FT.PROFILE index kind [LIMITED] QUERY …</c> into the request of the kind: SEARCH, AGGREGATE or HYBRID.</summary>
    public static OwnedRequestArguments Unwrap(in RequestArguments arguments, out string kind)
    {
        var cursor = new ArgumentCursor(arguments, 2);
        kind = cursor.AcceptAny("SEARCH", "AGGREGATE", "HYBRID") ?? throw new SearchException("No `SEARCH`, `AGGREGATE`, or `HYBRID` provided");
        cursor.Accept("LIMITED");
        return cursor.Accept("QUERY")
            ? new OwnedRequestArguments([arguments[0].ToArray(), arguments[1].ToArray(), .. arguments.ToList().Skip(cursor.Position)])
            : throw new SearchException("The QUERY keyword is expected");
    }

    /// <inheritdoc/>
    public IEnumerable<WorkYieldPoint> Answer(SearchIndex index, QueryExecutionContext scope)
    {
        WriteHead(scope.Reply);
        return Measure(profiled.Answer(index, scope), scope, workMs => WriteProfile(scope.Reply, [workMs], mergeMs: null));
    }

    /// <inheritdoc/>
    public IEnumerable<WorkYieldPoint> AnswerPart(SearchIndex index, QueryExecutionContext scope, IBufferWriter<byte> part) =>
        Measure(profiled.AnswerPart(index, scope, part), scope, part.WriteDouble);

    /// <inheritdoc/>
    public IEnumerable<WorkYieldPoint> Merge(IReadOnlyList<ReadOnlyMemory<byte>> parts, QueryExecutionContext scope)
    {
        PartialResultReader.Expect(parts.All(part => part.Length >= sizeof(double)));
        double[] shardsMs = [.. parts.Select(part => new PartialResultReader(part[^sizeof(double)..]).ReadDouble())];
        WriteHead(scope.Reply);
        return Measure(profiled.Merge([.. parts.Select(part => part[..^sizeof(double)])], scope), scope, workMs => WriteProfile(scope.Reply, shardsMs, workMs));
    }

    /// <summary>Adds up the time of the steps, without the other clients' requests between them.</summary>
    private static IEnumerable<WorkYieldPoint> Measure(IEnumerable<WorkYieldPoint> steps, QueryExecutionContext scope, Action<double> report)
    {
        (double workMs, double resumedMs) = (0, scope.ReadClockMs());
        foreach (WorkYieldPoint step in steps)
        {
            workMs += scope.ReadClockMs() - resumedMs;
            yield return step;
            resumedMs = scope.ReadClockMs();
        }

        report(Math.Round(workMs + scope.ReadClockMs() - resumedMs, 6));
    }

    private static void WriteHead(ReplyWriter reply) => reply.Literal(reply.RespVersion >= 3 ? "%2\r\n+Results\r\n"u8 : "*2\r\n"u8);

    private void WriteProfile(ReplyWriter reply, double[] shardsMs, double? mergeMs)
    {
        reply.Literal(reply.RespVersion >= 3 ? "+Profile\r\n"u8 : []);
        reply.Map(3);
        reply.SimpleString("Shards"u8);
        reply.Array(shardsMs.Length);
        foreach (double workMs in shardsMs)
        {
            reply.Map(1);
            reply.SimpleString("Total profile time"u8);
            reply.Double(workMs);
        }

        reply.SimpleString("Coordinator"u8);
        reply.Map(mergeMs is null ? 0 : 1);
        if (mergeMs is not null)
        {
            reply.SimpleString("Total Coordinator time"u8);
            reply.Double(mergeMs.Value);
        }

        reply.SimpleString("Query"u8);
        reply.Bulk(System.Text.Encoding.Latin1.GetBytes(QueryExplanation.Of(Query, definition)));
    }
}
