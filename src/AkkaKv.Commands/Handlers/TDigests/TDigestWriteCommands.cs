using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.Sketches;
using AkkaKv.Modules.TDigests;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.TDigests;

/// <summary>The TDIGEST commands that write.</summary>
internal static class TDigestWriteCommands
{
    private const int DefaultCompression = 100;
    private const int FirstSource = 3;
    private const int MergedMegabytesMax = 128;

    private static ReadOnlySpan<byte> WrongKeyword => "ERR T-Digest: wrong keyword"u8;

    private static ReadOnlySpan<byte> Overflow => "ERR T-Digest: overflow detected"u8;

    /// <summary>TDIGEST.CREATE key [COMPRESSION compression].</summary>
    public static void Create(CommandContext context)
    {
        RequestArguments args = context.Args;
        long compression = DefaultCompression;
        if (context.RequireArity(args.Count is 2 or 4)
            && context.TryWrite(args[1], ModuleTypes.TDigest, out KeyValueEntry entry)
            && context.Require(!entry.Exists, "ERR T-Digest: key already exists"u8)
            && (args.Count == 2
                || (context.Require(context.IndexOfWord(2, "COMPRESSION"u8) >= 0, WrongKeyword) && TryReadCompression(context, 3, out compression)))
            && context.Require(compression <= TDigestView.CompressionMax, "ERR T-Digest: allocation failed"u8))
        {
            TDigestEditor.Create(context.Database, args[1], (int)compression);
            Succeed(context);
        }
    }

    /// <summary>TDIGEST.RESET key.</summary>
    public static void Reset(CommandContext context)
    {
        if (TDigestReadCommands.TryFind(context, 1, forWrite: true, out KeyValueEntry entry))
        {
            new TDigestEditor(context.Database, entry).Reset();
            Succeed(context);
        }
    }

    /// <summary>TDIGEST.ADD key value [value …].</summary>
    public static void Add(CommandContext context)
    {
        if (!TDigestReadCommands.TryFind(context, 1, forWrite: true, out KeyValueEntry entry))
        {
            return;
        }

        using var room = new PooledBuffer<double>(context.Args.Count - 2);
        Span<double> values = room.Span;
        for (int index = 0; index < values.Length; index++)
        {
            if (!context.Require(DoubleReader.TryParse(context.Args[2 + index], out values[index]), "ERR T-Digest: error parsing val parameter"u8)
                || !context.Require(double.IsFinite(values[index]), "ERR T-Digest: val parameter needs to be a finite number"u8))
            {
                return;
            }
        }

        if (context.Require(new TDigestView(entry).Observations + values.Length <= TDigestView.ObservationsMax, Overflow))
        {
            new TDigestEditor(context.Database, entry).Add(values);
            Succeed(context);
        }
    }

    /// <summary>
    /// TDIGEST.MERGE destination numkeys source [source …] [COMPRESSION compression] [OVERRIDE]. As in Redis, the destination loses its expiry.
    /// </summary>
    public static void Merge(CommandContext context)
    {
        RequestArguments args = context.Args;
        if (!context.TryWrite(args[1], ModuleTypes.TDigest, out KeyValueEntry target)
            || !context.Require(DecimalNumber.TryParse(args[2], out long count), "ERR T-Digest: error parsing numkeys"u8)
            || !context.Require(count > 0, "ERR T-Digest: numkeys needs to be a positive integer"u8)
            || !context.RequireArity(count <= args.Count - FirstSource)
            || !TryReadMergeOptions(context, FirstSource + (int)count, out long compression, out bool overrides))
        {
            return;
        }

        // It is safe to keep the keyspace entries of earlier keys while looking up later ones. A lookup that deletes an expired key does invalidate them, but
        // the command then fails anyway, because that key is missing.
        using var room = new PooledBuffer<KeyValueEntry>(1 + (int)count);
        room.Span[0] = target;
        (int highest, long bytes) = (0, 0);
        for (int index = 0; index < count; index++)
        {
            if (!TDigestReadCommands.TryFind(context, FirstSource + index, forWrite: false, out room.Span[1 + index]))
            {
                return;
            }

            highest = Math.Max(highest, new TDigestView(room.Span[1 + index]).Compression);
            bytes += room.Span[1 + index].MemoryUsage;
        }

        bool keepsTarget = target.Exists && !overrides;
        ReadOnlySpan<KeyValueEntry> sources = keepsTarget ? room.Span : room.Span[1..];
        if (compression == 0)
        {
            compression = keepsTarget ? new TDigestView(target).Compression : highest;
        }

        if (context.Require(compression <= TDigestView.CompressionMax, "ERR T-Digest: allocation of destination digest failed"u8)
            && context.RequireMergeable(bytes, MergedMegabytesMax)
            && LargeAllocationCheck.Allows(context, TDigestEditor.MergedSizeMax((int)compression, sources))
            && context.Require(TDigestEditor.Merge(context.Database, args[1], (int)compression, sources), Overflow))
        {
            Succeed(context);
        }
    }

    /// <summary>Parses TDIGEST.MERGE's options; a missing compression is 0. As in Redis, unknown words are ignored if a known option is present.</summary>
    private static bool TryReadMergeOptions(CommandContext context, int start, out long compression, out bool overrides)
    {
        int compressionAt = context.IndexOfWord(start, "COMPRESSION"u8);
        overrides = context.IndexOfWord(start, "OVERRIDE"u8) >= 0;
        compression = 0;
        return compressionAt < 0
            ? context.Require(overrides || start == context.Args.Count, WrongKeyword)
            : context.RequireArity(compressionAt + 1 < context.Args.Count) && TryReadCompression(context, compressionAt + 1, out compression);
    }

    private static bool TryReadCompression(CommandContext context, int index, out long compression) =>
        context.Require(DecimalNumber.TryParse(context.Args[index], out compression), "ERR T-Digest: error parsing compression parameter"u8)
        && context.Require(compression > 0, "ERR T-Digest: compression parameter needs to be a positive integer"u8);

    private static void Succeed(CommandContext context)
    {
        context.SignalModified(context.Args[1]);
        context.Reply.Ok();
    }
}
