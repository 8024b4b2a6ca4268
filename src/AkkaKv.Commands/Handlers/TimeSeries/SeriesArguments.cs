using System.Buffers;
using System.Text;
using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>Reads the keys, samples and settings of time series commands. A method that returns false has written the error.</summary>
/// <remarks>
/// As in Redis, a setting's keyword is found anywhere, even after LABELS, where client libraries put IGNORE and ON_DUPLICATE. Unknown words are skipped.
/// </remarks>
internal static class SeriesArguments
{
    private static readonly SearchValues<byte> DecimalCharacters = SearchValues.Create("0123456789+-.eE"u8);

    /// <summary>C's NaN, which unlike .NET's has no sign. Chunks store the bits.</summary>
    private static readonly double StoredNaN = BitConverter.UInt64BitsToDouble(0x7FF8_0000_0000_0000);

    private static readonly string[] PolicyNames = ["", "block", "last", "first", "min", "max", "sum"];

    public static ReadOnlySpan<byte> NotASeries => "ERR TSDB: the key is not a TSDB key"u8;

    public static ReadOnlySpan<byte> WrongType => "ERR WRONGTYPE Operation against a key holding the wrong kind of value"u8;

    public static string NameOf(DuplicatePolicy policy) => PolicyNames[(int)policy];

    public static bool TryFindSeries(this CommandContext context, int index, bool forWrite, out KeyValueEntry entry)
    {
        entry = forWrite ? context.LookupWrite(context.Args[index]) : context.LookupRead(context.Args[index]);
        return context.Require(entry.Exists, "ERR TSDB: the key does not exist"u8) && context.Require(entry.Type == ModuleTypes.TimeSeries, WrongType);
    }

    /// <summary>The policy of a series, or the server's if the series has none.</summary>
    public static DuplicatePolicy PolicyOf(CommandContext context, DuplicatePolicy own) =>
        own != DuplicatePolicy.Unset ? own : (DuplicatePolicy)Array.IndexOf(PolicyNames, context.Settings.Get(Setting.SeriesDuplicatePolicy));

    public static SeriesSettings DefaultSettings(CommandContext context) => new(
        context.Settings.Get(Setting.SeriesRetention),
        context.Settings.Get(Setting.SeriesIgnoredTime),
        context.Settings.Get(Setting.SeriesIgnoredDifference),
        context.Settings.Get(Setting.SeriesChunkBytes),
        context.Settings.Get(Setting.SeriesEncoding) == "uncompressed",
        PolicyOf(context, DuplicatePolicy.Unset));

    public static bool TryParseTime(ReadOnlySpan<byte> text, out long time) => DecimalNumber.TryParse(text, out time) && time >= 0;

    /// <summary>Parses a finite decimal number or NaN. A replicated value may be infinite, because the sum of a bucket can overflow.</summary>
    public static bool TryParseValue(CommandContext context, ReadOnlySpan<byte> text, out double value)
    {
        if (text.ContainsAnyExcept(DecimalCharacters))
        {
            value = StoredNaN;
            return Ascii.EqualsIgnoreCase(text is [(byte)'+' or (byte)'-', .. var word] ? word : text, "nan"u8)
                || (context.IsReplicated && DoubleReader.TryParse(text, out value));
        }

        return DoubleReader.TryParse(text, out value);
    }

    /// <summary>Reads a time, or <c>*</c> for now.</summary>
    public static bool TryReadTime(CommandContext context, int index, out long time)
    {
        time = context.NowMs;
        return context.Args[index] is [(byte)'*']
            || (context.Require(DecimalNumber.TryParse(context.Args[index], out time), "ERR TSDB: invalid timestamp"u8)
                && context.Require(time >= 0, "ERR TSDB: invalid timestamp, must be a nonnegative integer"u8));
    }

    /// <summary>Reads a time and the value after it.</summary>
    public static bool TryReadSample(CommandContext context, int index, out Sample sample)
    {
        long time = 0;
        bool isRead = context.Require(TryParseValue(context, context.Args[index + 1], out double value), "ERR TSDB: invalid value"u8)
            && TryReadTime(context, index, out time);
        sample = new Sample(time, value);
        return isRead;
    }

    /// <summary>Changes the settings that the arguments from <paramref name="start"/> on name.</summary>
    public static bool TryReadSettings(CommandContext context, int start, ref SeriesSettings settings)
    {
        (long retentionMs, long ignoredMs, double difference, _, bool isPlain, DuplicatePolicy policy) = settings;
        long chunkBytes = settings.ChunkBytes;
        if (context.IndexOfWord(start, "RETENTION"u8) is >= 0 and int retention
            && !(context.Require(DecimalNumber.TryParse(At(context, retention + 1), out retentionMs), "ERR TSDB: Couldn't parse RETENTION"u8)
                && context.Require(retentionMs >= 0, "TSDB: Couldn't parse RETENTION"u8)))
        {
            return false;
        }

        if (context.IndexOfWord(start, "CHUNK_SIZE"u8) is >= 0 and int size
            && !(context.Require(DecimalNumber.TryParse(At(context, size + 1), out chunkBytes), "ERR TSDB: Couldn't parse CHUNK_SIZE"u8)
                && context.Require(
                    chunkBytes is >= SeriesSettings.ChunkBytesMin and <= SeriesSettings.ChunkBytesMax && chunkBytes % 8 == 0,
                    "ERR TSDB: CHUNK_SIZE value must be a multiple of 8 in the range [48 .. 1048576]"u8)))
        {
            return false;
        }

        if (!TryReadEncoding(context, start, ref isPlain) || !TryReadPolicy(context, start, "DUPLICATE_POLICY"u8, ref policy))
        {
            return false;
        }

        if (context.IndexOfWord(start, "IGNORE"u8) is >= 0 and int ignore
            && !(context.Require(
                    DecimalNumber.TryParse(At(context, ignore + 1), out ignoredMs) && DoubleReader.TryParse(At(context, ignore + 2), out difference),
                    "ERR TSDB: Couldn't parse IGNORE"u8)
                && context.Require(ignoredMs >= 0 && difference >= 0, "ERR TSDB: IGNORE arguments cannot be negative"u8)))
        {
            return false;
        }

        settings = new SeriesSettings(retentionMs, ignoredMs, difference, (int)chunkBytes, isPlain, policy);
        return true;
    }

    /// <summary>Reads the policy after a keyword, if the keyword is there.</summary>
    public static bool TryReadPolicy(CommandContext context, int start, ReadOnlySpan<byte> keyword, ref DuplicatePolicy policy)
    {
        int at = context.IndexOfWord(start, keyword);
        if (at < 0 || at + 1 == context.Args.Count)
        {
            return context.Require(at < 0, "ERR TSDB: Couldn't parse DUPLICATE_POLICY"u8);
        }

        for (int index = 1; index < PolicyNames.Length; index++)
        {
            if (Ascii.EqualsIgnoreCase(context.Args[at + 1], PolicyNames[index]))
            {
                policy = (DuplicatePolicy)index;
                return true;
            }
        }

        return context.Refuse("ERR TSDB: Unknown DUPLICATE_POLICY"u8);
    }

    /// <summary>Reads the pairs after LABELS as the bytes of a <see cref="LabelSet"/>; null if the keyword is missing.</summary>
    public static bool TryReadLabels(CommandContext context, int start, out byte[]? labels)
    {
        labels = null;
        int first = context.IndexOfWord(start, "LABELS"u8) + 1;
        if (first == 0)
        {
            return true;
        }

        RequestArguments texts = context.Args.From(first);
        (int count, long size) = (texts.Count & ~1, 0);
        for (int index = 0; index < count; index++)
        {
            size += LabelSet.SizeOf(texts[index]);
            if (texts[index].IsEmpty || (index % 2 == 1 && texts[index].ContainsAny("(),"u8)))
            {
                return context.Refuse("ERR TSDB: Couldn't parse LABELS"u8);
            }
        }

        if (size > LabelSet.BytesMax)
        {
            return context.Refuse("ERR TSDB: the labels of a series may have at most 16 MB"u8);
        }

        labels = new byte[size];
        for (int index = 0, position = 0; index < count; index++)
        {
            position += LabelSet.Write(texts[index], labels.AsSpan(position));
        }

        return true;
    }

    private static ReadOnlySpan<byte> At(CommandContext context, int index) => index < context.Args.Count ? context.Args[index] : default;

    private static bool TryReadEncoding(CommandContext context, int start, ref bool isPlain)
    {
        int at = context.IndexOfWord(start, "ENCODING"u8);
        if (at < 0)
        {
            // Older clients send the encoding without the keyword.
            isPlain = (isPlain || context.IndexOfWord(start, "UNCOMPRESSED"u8) >= 0) && context.IndexOfWord(start, "COMPRESSED"u8) < 0;
            return true;
        }

        return context.RequireArity(at + 1 < context.Args.Count)
            && context.Require(
                (isPlain = context.IsWord(at + 1, "UNCOMPRESSED"u8)) || context.IsWord(at + 1, "COMPRESSED"u8), "ERR TSDB: unknown ENCODING parameter"u8);
    }
}
