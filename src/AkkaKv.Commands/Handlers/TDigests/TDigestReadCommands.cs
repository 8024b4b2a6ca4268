using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.Sketches;
using AkkaKv.Modules.TDigests;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.TDigests;

/// <summary>The read-only TDIGEST commands.</summary>
internal static class TDigestReadCommands
{
    private const long RankInEmptyDigest = -2;
    private const long RankBeforeFirst = -1;

    /// <summary>Parses one numeric argument of a TDIGEST query. On failure, writes the error and returns false.</summary>
    private delegate bool ArgumentReader(CommandContext context, ReadOnlySpan<byte> text, out double argument);

    private delegate void TDigestQueryFunction(ReplyWriter reply, TDigestView digest, double argument);

    /// <summary>TDIGEST.MIN key.</summary>
    public static void Min(CommandContext context)
    {
        if (TryFind(context, 1, forWrite: false, out KeyValueEntry entry))
        {
            context.Reply.Double(new TDigestView(entry).Min);
        }
    }

    /// <summary>TDIGEST.MAX key.</summary>
    public static void Max(CommandContext context)
    {
        if (TryFind(context, 1, forWrite: false, out KeyValueEntry entry))
        {
            context.Reply.Double(new TDigestView(entry).Max);
        }
    }

    /// <summary>TDIGEST.QUANTILE key quantile [quantile …].</summary>
    public static void Quantile(CommandContext context) =>
        AnswerEach(context, TryReadQuantile, static (reply, digest, fraction) => reply.Double(digest.Quantile(fraction)));

    /// <summary>TDIGEST.CDF key value [value …].</summary>
    public static void Cdf(CommandContext context) =>
        AnswerEach(context, TryReadCdfValue, static (reply, digest, value) => reply.Double(digest.FractionBelow(value)));

    /// <summary>TDIGEST.RANK key value [value …].</summary>
    public static void Rank(CommandContext context) =>
        AnswerEach(context, TryReadValue, static (reply, digest, value) => reply.Integer(RankOf(digest, value, reverse: false)));

    /// <summary>TDIGEST.REVRANK key value [value …].</summary>
    public static void ReverseRank(CommandContext context) =>
        AnswerEach(context, TryReadValue, static (reply, digest, value) => reply.Integer(RankOf(digest, value, reverse: true)));

    /// <summary>TDIGEST.BYRANK key rank [rank …].</summary>
    public static void ByRank(CommandContext context) =>
        AnswerEach(context, TryReadRank, static (reply, digest, rank) => reply.Double(ValueAt(digest, rank, reverse: false)));

    /// <summary>TDIGEST.BYREVRANK key rank [rank …].</summary>
    public static void ByReverseRank(CommandContext context) =>
        AnswerEach(context, TryReadRank, static (reply, digest, rank) => reply.Double(ValueAt(digest, rank, reverse: true)));

    /// <summary>TDIGEST.TRIMMED_MEAN key low high.</summary>
    public static void TrimmedMean(CommandContext context)
    {
        if (TryFind(context, 1, forWrite: false, out KeyValueEntry entry)
            && context.Require(DoubleReader.TryParse(context.Args[2], out double low), "ERR T-Digest: error parsing low_cut_percentile"u8)
            && context.Require(DoubleReader.TryParse(context.Args[3], out double high), "ERR T-Digest: error parsing high_cut_percentile"u8)
            && context.Require(low is >= 0 and <= 1 && high is >= 0 and <= 1, "ERR T-Digest: low_cut_percentile and high_cut_percentile should be in [0,1]"u8)
            && context.Require(low < high, "ERR T-Digest: low_cut_percentile should be lower than high_cut_percentile"u8))
        {
            context.Reply.Double(new TDigestView(entry).TrimmedMean(low, high));
        }
    }

    /// <summary>TDIGEST.INFO key.</summary>
    public static void Info(CommandContext context)
    {
        if (!TryFind(context, 1, forWrite: false, out KeyValueEntry entry))
        {
            return;
        }

        var digest = new TDigestView(entry);
        context.Reply.Map(9);
        context.ReplyField("Compression"u8, digest.Compression);
        context.ReplyField("Capacity"u8, digest.Capacity);
        context.ReplyField("Merged nodes"u8, digest.Merged.Count);
        context.ReplyField("Unmerged nodes"u8, digest.Unmerged.Count);
        context.ReplyField("Merged weight"u8, digest.Merged.Weight);
        context.ReplyField("Unmerged weight"u8, digest.Unmerged.Weight);
        context.ReplyField("Observations"u8, digest.Observations);
        context.ReplyField("Total compressions"u8, digest.Compressions);

        // Report the memory size as Redis computes it: one pointer, plus a mean and a weight for each centroid that the t-digest can hold. MEMORY USAGE reports
        // the real size.
        context.ReplyField("Memory usage"u8, sizeof(long) + (2L * sizeof(double) * digest.Capacity));
    }

    /// <summary>Looks up the t-digest that an argument names. On failure, writes the error and returns false.</summary>
    public static bool TryFind(CommandContext context, int index, bool forWrite, out KeyValueEntry entry) =>
        context.TryFindSketch(index, ModuleTypes.TDigest, forWrite, "ERR T-Digest: key does not exist"u8, out entry);

    private static void AnswerEach(CommandContext context, ArgumentReader read, TDigestQueryFunction answer)
    {
        if (!TryFind(context, 1, forWrite: false, out KeyValueEntry entry))
        {
            return;
        }

        using var room = new PooledBuffer<double>(context.Args.Count - 2);
        Span<double> arguments = room.Span;
        for (int index = 0; index < arguments.Length; index++)
        {
            if (!read(context, context.Args[2 + index], out arguments[index]))
            {
                return;
            }
        }

        context.Reply.Array(arguments.Length);
        foreach (double argument in arguments)
        {
            answer(context.Reply, new TDigestView(entry), argument);
        }
    }

    private static long RankOf(TDigestView digest, double value, bool reverse)
    {
        long total = digest.Observations;
        if (total == 0)
        {
            return RankInEmptyDigest;
        }

        if (value < digest.Min || value > digest.Max)
        {
            return (value > digest.Max) == reverse ? RankBeforeFirst : total;
        }

        // Round a t-digest rank that ends in .5 towards the minimum, or towards the maximum for a reverse rank, so that the first observation has rank 0.
        double below = digest.FractionBelow(value) * total;
        long whole = (long)below;
        return reverse ? total - whole - (below - whole >= 0.5 ? 1 : 0) : whole + (below - whole > 0.5 ? 1 : 0);
    }

    private static double ValueAt(TDigestView digest, double rank, bool reverse)
    {
        double total = digest.Observations;
        if (rank == 0 || total == 0)
        {
            return reverse ? digest.Max : digest.Min;
        }

        if (rank >= total)
        {
            return reverse ? double.NegativeInfinity : double.PositiveInfinity;
        }

        return digest.Quantile((reverse ? total - rank - 1 : rank) / total);
    }

    private static bool TryReadQuantile(CommandContext context, ReadOnlySpan<byte> text, out double fraction) =>
        context.Require(DoubleReader.TryParse(text, out fraction), "ERR T-Digest: error parsing quantile"u8)
        && context.Require(fraction is >= 0 and <= 1, "ERR T-Digest: quantile should be in [0,1]"u8);

    private static bool TryReadCdfValue(CommandContext context, ReadOnlySpan<byte> text, out double value) =>
        context.Require(DoubleReader.TryParse(text, out value), "ERR T-Digest: error parsing cdf"u8);

    private static bool TryReadValue(CommandContext context, ReadOnlySpan<byte> text, out double value) =>
        context.Require(DoubleReader.TryParse(text, out value), "ERR T-Digest: error parsing value"u8);

    private static bool TryReadRank(CommandContext context, ReadOnlySpan<byte> text, out double rank)
    {
        bool isInteger = DecimalNumber.TryParse(text, out long integer);
        rank = integer;
        return context.Require(isInteger, "ERR T-Digest: error parsing rank"u8)
            && context.Require(integer >= 0, "ERR T-Digest: rank needs to be non negative"u8);
    }
}
