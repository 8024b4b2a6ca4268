using AkkaKv.Commands.Handlers.Search;
using AkkaKv.Definitions;
using AkkaKv.Engine.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Matching;
using AkkaKv.Search.Schema;

namespace AkkaKv.Commands.Search.Shards;

/// <summary>Parses an FT.SEARCH or FT.AGGREGATE request, starting at the command name.</summary>
internal delegate IQueryRequest RequestReader(CommandContext context, in RequestArguments request, IndexDefinition index);

/// <summary>
/// Runs FT.SEARCH and FT.AGGREGATE on a node of a sharded cluster. It runs the query stage that a router requests, or the whole query if this shard owns every
/// hash slot.
/// </summary>
internal static class ShardedSearchQueryHandler
{
    /// <summary>
    /// The size limit for one shard's partial result of a search query. It is needed because the router and the master that merges the results each hold
    /// several copies of all shards' results.
    /// </summary>
    private const long PartBytesMax = 256 * 1024 * 1024;

    private const string Redefined = "TRYAGAIN The index has been changed during the query";

    public static void Run(CommandContext context, ClusterState cluster, RequestReader read)
    {
        if (ShardQueryStageRequest.Read(context) is not { } stage)
        {
            AnswerWhole(context, cluster, read);
            return;
        }

        RoutedSearchRequests.RequireCurrent(context);
        if (stage.Fingerprint == ShardQueryProtocol.Disputed && context.Indexes.Agreed.MayLag)
        {
            throw new SearchException("TRYAGAIN A master that is cut off from the sentinels may have missed a change of the index");
        }

        SearchedSlots? slots = stage.Name == ShardQueryProtocol.Merge ? null : new(cluster);
        SearchIndexCatalogEntry? entry = context.Indexes.Find(context.Name(1)) is null ? null : QueryCommands.FindIndex(context);
        string fingerprint = entry is null ? "" : ShardQueryStageRequest.FingerprintOf(entry.Definition);
        if (stage.Name != ShardQueryProtocol.Begin && (entry is null || fingerprint != stage.Fingerprint))
        {
            throw new SearchException(Redefined);
        }

        if (slots is null)
        {
            Merge(context, cluster, stage, read(context, context.Args.From(stage.RequestAt), entry!.Definition));
            return;
        }

        IQueryRequest request;
        try
        {
            entry ??= QueryCommands.FindIndex(context);
            request = read(context, context.Args.From(stage.RequestAt), entry.Definition);
        }
        catch (SearchException e)
        {
            // Send the fingerprint of this shard's index definition with the error, so that the router can tell an invalid query from a definition that differs
            // between shards.
            WriteHead(context.Reply, fingerprint, nextStage: "", slots);
            context.Reply.Error(e.Message);
            return;
        }

        AnswerStage(context, entry, stage with { Fingerprint = fingerprint }, request, slots);
    }

    private static void AnswerWhole(CommandContext context, ClusterState cluster, RequestReader read)
    {
        if (!cluster.OwnsAll)
        {
            context.RefuseAcrossShards(RoutedSearchRequests.Refusal(context.Row));
            return;
        }

        SearchedSlots slots = new(cluster);
        SearchIndexCatalogEntry entry = QueryCommands.FindIndex(context);
        IQueryRequest request = read(context, context.Args, entry.Definition);
        entry.Queries++;
        QueryScheduler queries = context.Queries;
        queries.Run(context, entry, request.TimeoutMs, (reply, nowMs) => slots.Guard(request.Answer(entry.Index, queries.ScopeOf(reply, nowMs))));
    }

    private static void AnswerStage(
        CommandContext context, SearchIndexCatalogEntry entry, ShardQueryStageRequest stage, IQueryRequest request, SearchedSlots slots)
    {
        bool givesStatistics = stage.Name == ShardQueryProtocol.Begin && request.UsesScores;
        (IndexDefinition definition, long bytesMax) = (entry.Definition, Math.Min(PartBytesMax, context.Settings.ProtoMaxBulkLength));
        entry.Queries += givesStatistics ? 0 : 1;
        QueryScheduler queries = context.Queries;
        queries.Run(context, entry, request.TimeoutMs, Steps);

        IEnumerable<WorkYieldPoint> Steps(ReplyWriter reply, long nowMs)
        {
            if (!ReferenceEquals(entry.Definition, definition))
            {
                throw new SearchException(Redefined);
            }

            var part = new OutputBuffer();
            var scope = queries.ScopeOf(reply, nowMs) with { Slots = slots.Filter, Placement = slots.Placement, Statistics = stage.Inputs };
            try
            {
                foreach (WorkYieldPoint step in slots.Guard(
                    givesStatistics ? IndexScoringStatistics.Collect(entry.Index, request.Query, part) : request.AnswerPart(entry.Index, scope, part)))
                {
                    CheckLength(part, bytesMax);
                    yield return step;
                }

                CheckLength(part, bytesMax);
                WriteHead(reply, stage.Fingerprint, givesStatistics ? ShardQueryProtocol.Score : ShardQueryProtocol.Merge, slots);
                RequestWriter.WriteLength(reply.Output, (int)part.Length);
                part.MoveTo(reply.Output);
                reply.Output.Write("\r\n"u8);
            }
            finally
            {
                part.Clear();
            }
        }
    }

    /// <summary>
    /// Merges the partial results of all shards into the client's reply. If the query opens a cursor, the cursor id includes one of this shard's hash slots, so
    /// that routers can find the cursor's shard.
    /// </summary>
    private static void Merge(CommandContext context, ClusterState cluster, ShardQueryStageRequest stage, IQueryRequest request)
    {
        SearchedSlots.RequireAny(cluster);
        QueryScheduler queries = context.Queries;
        queries.Run(context, entry: null, request.TimeoutMs,
            (reply, nowMs) => request.Merge(stage.Inputs, queries.ScopeOf(reply, nowMs) with { Slots = cluster.Owns, Placement = cluster.Placement }));
    }

    private static void CheckLength(OutputBuffer part, long bytesMax)
    {
        if (part.Length > bytesMax)
        {
            throw new SearchException("ERR One shard's result exceeds 256 MB or proto-max-bulk-len; narrow the query, lower its LIMIT or ask for fewer fields");
        }
    }

    private static void WriteHead(ReplyWriter reply, string fingerprint, string nextStage, SearchedSlots slots)
    {
        reply.Array(4);
        reply.Bulk(fingerprint);
        reply.Bulk(nextStage);
        reply.Bulk(slots.ToString());
    }
}
