using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.SortedSets;

/// <summary>ZSCAN key cursor [MATCH pattern] [COUNT n] [NOSCORES]: members and scores in one flat array.</summary>
internal static class ScanCommand
{
    // The largest whole-number score that a listpack-encoded sorted set stores and prints as an integer.
    private const double WholeScoreMax = 1L << 62;

    public static void Execute(CommandContext context)
    {
        CollectionScanState? scan = CollectionScanState.TryBegin(context, DataType.ZSet, out ulong cursor, out KeyValueEntry entry);
        if (scan is null)
        {
            return;
        }

        SortedSetView view = context.Database.ReadSortedSet(entry);
        do
        {
            // ZSCAN writes the scores of a large sorted set with 17 digits, as all Redis versions do, including Redis 8.
            cursor = view.Scan(
                cursor, ref scan, scan.OmitsValues ? WriteMember : !entry.IsCompact ? Write : context.Reply.ShortestDoubles ? WriteShortest : WriteCompact);
        }
        while (scan.ShouldContinue(cursor));
        scan.End(cursor);
    }

    private static void WriteMember(ref CollectionScanState scan, CollectionElement member, double score)
    {
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        if (scan.Matches(member.AsBytes(scratch)))
        {
            scan.Reply.Bulk(member);
            scan.Wrote(1);
        }
    }

    private static void Write(ref CollectionScanState scan, CollectionElement member, double score)
    {
        Span<byte> scratch = stackalloc byte[32];
        if (scan.Matches(member.AsBytes(scratch)))
        {
            scan.Reply.Bulk(member);
            scan.Reply.Bulk(scratch[..ReplyWriter.FormatDouble(score, scratch)]);
            scan.Wrote(2);
        }
    }

    private static void WriteShortest(ref CollectionScanState scan, CollectionElement member, double score)
    {
        Span<byte> scratch = stackalloc byte[ShortestDoubleFormatter.MaxLength];
        if (scan.Matches(member.AsBytes(scratch)))
        {
            scan.Reply.Bulk(member);
            scan.Reply.Bulk(scratch[..ShortestDoubleFormatter.Format(score, scratch)]);
            scan.Wrote(2);
        }
    }

    private static void WriteCompact(ref CollectionScanState scan, CollectionElement member, double score)
    {
        if (Math.Abs(score) > WholeScoreMax || score != (long)score)
        {
            Write(ref scan, member, score);
            return;
        }

        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        if (scan.Matches(member.AsBytes(scratch)))
        {
            scan.Reply.Bulk(member);
            scan.Reply.BulkInteger((long)score);
            scan.Wrote(2);
        }
    }
}
