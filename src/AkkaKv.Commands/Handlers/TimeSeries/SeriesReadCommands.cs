using System.Text;
using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Keyspace;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Protocol;
using AkkaKv.Search;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>The commands that read one series.</summary>
internal static class SeriesReadCommands
{
    private const int InfoFieldCount = 14;

    /// <summary>TS.GET key [LATEST].</summary>
    public static void Get(CommandContext context)
    {
        if (context.RequireArity(context.Args.Count <= 3) && context.TryFindSeries(1, forWrite: false, out KeyValueEntry entry)
            && context.Require(context.Args.Count == 2 || context.IsWord(2, "LATEST"u8), "ERR TSDB: wrong 3rd argument"u8)
            && (context.Args.Count == 2 || RuleLinks.RequireReach(context, entry)))
        {
            context.Reply.OneSample(NewestOf(context, new SeriesView(entry), wantsLatest: context.Args.Count == 3));
        }
    }

    /// <summary>TS.RANGE key from to [options].</summary>
    public static void Range(CommandContext context) => Range(context, isReverse: false);

    /// <summary>TS.REVRANGE key from to [options].</summary>
    public static void ReverseRange(CommandContext context) => Range(context, isReverse: true);

    /// <summary>TS.INFO key [DEBUG].</summary>
    public static void Info(CommandContext context)
    {
        if (context.Series is { Call.Describes: true })
        {
            RuleEffects.Describe(context);
            return;
        }

        if (!context.RequireArity(context.Args.Count <= 3) || !context.TryFindSeries(1, forWrite: false, out KeyValueEntry entry)
            || (context is { IsInScript: true, HasRulesAcrossShards: true } && !RuleLinks.RequireReach(context, entry)))
        {
            return;
        }

        (ReplyWriter reply, SeriesView series, bool showsChunks) = (context.Reply, new SeriesView(entry), context.IndexOfWord(2, "DEBUG"u8) >= 0);
        reply.Map(InfoFieldCount + (showsChunks ? 2 : 0));
        context.ReplyField("totalSamples"u8, series.CountVisible());
        context.ReplyField("memoryUsage"u8, entry.MemoryUsage);
        context.ReplyField("firstTimestamp"u8, series.FirstTime);
        context.ReplyField("lastTimestamp"u8, series.Last.Time);
        context.ReplyField("retentionTime"u8, series.Settings.RetentionMs);
        context.ReplyField("chunkCount"u8, Math.Max(series.Chunks.Count, 1));
        context.ReplyField("chunkSize"u8, series.Settings.ChunkBytes);
        reply.SimpleString("chunkType"u8);
        reply.SimpleString(series.Settings.IsPlain ? "uncompressed"u8 : "compressed"u8);
        reply.SimpleString("duplicatePolicy"u8);
        Word(reply, SeriesArguments.NameOf(SeriesArguments.PolicyOf(context, series.Settings.Duplicates)), isUpper: false);
        reply.SimpleString("labels"u8);
        reply.Labels(series.Labels);
        WriteLinks(context, series);
        context.ReplyField("ignoreMaxTimeDiff"u8, series.Settings.IgnoredMs);
        reply.SimpleString("ignoreMaxValDiff"u8);
        reply.Double(series.Settings.IgnoredDifference);
        if (showsChunks)
        {
            reply.SimpleString("keySelfName"u8);
            reply.Bulk(series.Key);
            reply.SimpleString("Chunks"u8);
            WriteChunks(context, series.IsEmpty ? [SampleChunk.Empty(series.Settings.ChunkBytes, series.Settings.IsPlain)] : series.Chunks.All);
        }
    }

    public static Sample? NewestOf(CommandContext context, SeriesView series, bool wantsLatest) =>
        (wantsLatest ? RuleLinks.LatestOf(context, series) : null) ?? (series.IsEmpty ? null : series.Last);

    /// <summary>Starts the reader's query on a series, and charges its empty buckets.</summary>
    public static void Open(CommandContext context, RangeReader reader, SeriesView series, SeriesQueryBudget budget)
    {
        reader.Open(series, reader.Query.WantsLatest ? RuleLinks.LatestOf(context, series) : null);
        budget.ChargeEmptyBuckets(reader);
    }

    private static void Range(CommandContext context, bool isReverse)
    {
        TimeSeriesModule module = context.Module<TimeSeriesModule>();
        module.Reader.Begin(isReverse);
        module.Rows.Clear();
        if (context.TryFindSeries(1, forWrite: false, out KeyValueEntry entry)
            && new RangeArguments(context, context.Args, module.Reader.Query).TryRead(2, labels: null)
            && (!module.Reader.Query.WantsLatest || RuleLinks.RequireReach(context, entry)))
        {
            long start = context.Reply.Output.Length;
            try
            {
                module.Budget.Begin(context);
                Open(context, module.Reader, new SeriesView(entry), module.Budget);
                WriteRows(context.Reply, module.Reader, module.Rows, module.Budget);
                module.Budget.End(context);
            }
            catch (SearchException e)
            {
                context.Reply.Output.Truncate(start);
                context.Reply.Error(e.Message);
            }
        }
    }

    private static void WriteRows(ReplyWriter reply, RangeReader reader, SampleRows rows, SeriesQueryBudget budget)
    {
        // A header that is filled in later takes a segment of the output, which a short reply should not pay for.
        bool hasMore = reader.ReadBatch(rows);
        if (!hasMore)
        {
            reply.Rows(rows);
            return;
        }

        DeferredLengthReply open = reply.BeginArray();
        long count = 0;
        while (rows.Count > 0)
        {
            long start = reply.Output.Length;
            reply.RowItems(rows);
            budget.Charge(reply.Output.Length - start);
            count += rows.Count;
            rows.Clear();
            hasMore = hasMore && reader.ReadBatch(rows);
        }

        reply.EndArray(open, count);
    }

    private static void WriteLinks(CommandContext context, SeriesView series)
    {
        ReplyWriter reply = context.Reply;
        reply.SimpleString("sourceKey"u8);
        if (RuleLinks.IsDestination(context, series))
        {
            reply.Bulk(series.Source);
        }
        else
        {
            reply.NullBulk();
        }

        reply.SimpleString("rules"u8);
        reply.BeginNamedItems(RuleLinks.CountRules(context, series));
        foreach (ref readonly CompactionRule rule in series.Rules)
        {
            if (RuleLinks.IsInForce(context, series.Key, rule.Destination.Span))
            {
                reply.NamedItem(rule.Destination.Span, fields: 3);
                reply.Integer(rule.Grid.DurationMs);
                Word(reply, AggregatorNames.Of(rule.Aggregator), isUpper: true);
                reply.Integer(rule.Grid.Alignment);
            }
        }
    }

    private static void WriteChunks(CommandContext context, ReadOnlySpan<SampleChunk> chunks)
    {
        context.Reply.Array(chunks.Length);
        foreach (ref readonly SampleChunk chunk in chunks)
        {
            context.Reply.Map(5);
            context.ReplyField("startTimestamp"u8, chunk.Count == 0 ? -1 : chunk.FirstTime);
            context.ReplyField("endTimestamp"u8, chunk.Count == 0 ? -1 : chunk.LastTime);
            context.ReplyField("samples"u8, chunk.Count);
            context.ReplyField("size"u8, chunk.Size);
            context.Reply.SimpleString("bytesPerSample"u8);
            context.Reply.Double(chunk.Count == 0 ? 0 : (float)chunk.Size / chunk.Count);
        }
    }

    private static void Word(ReplyWriter reply, string word, bool isUpper)
    {
        Span<byte> text = stackalloc byte[word.Length];
        _ = isUpper ? Ascii.ToUpper(word, text, out _) : Ascii.FromUtf16(word, text, out _);
        reply.SimpleString(text);
    }
}
