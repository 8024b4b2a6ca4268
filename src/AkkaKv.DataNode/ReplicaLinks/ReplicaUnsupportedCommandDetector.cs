using System.Text;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>
/// Scans a replicated command, one argument at a time, for commands and options of Redis 8 and Valkey that a replica's server version does not support. AkkaKv
/// never generates those itself. But a node that replicates from such a server forwards that server's replication stream, and cannot rewrite it because the
/// offsets must stay the same.
/// </summary>
/// <remarks>Only Redis 8.8, Valkey 9 and this release count as knowing any command newer than Redis 7.4, apart from those of vector sets.</remarks>
internal sealed class ReplicaUnsupportedCommandDetector(ReceiverFormatSupport dialect)
{
    /// <summary>
    /// Only this many bytes of each argument are examined. Every command name and option is shorter, so a truncated argument cannot match one.
    /// </summary>
    public const int WordLengthMax = 16;

    private readonly bool _isRedis8 = dialect.Core() is ReceiverFormatSupport.Redis88 or ReceiverFormatSupport.Current;
    private readonly bool _isValkey9 = dialect.Core() is ReceiverFormatSupport.Valkey9 or ReceiverFormatSupport.Current;
    private NextCommandArgumentKind _expected;
    private long _nextIndex;

    private enum NextCommandArgumentKind
    {
        Nothing,
        SetOption,
        DocumentOption,
        BitOperation,
        KeyCount,
        AggregateOption,
        GeoOption,
        TrimOption,
        TrimOperand,
        HashSetOption,
        PairCount,
        Fields,
        FieldCount,
        OptionAfterFields,
    }

    /// <summary>The argument position of the command's first key.</summary>
    public int KeyIndex { get; private set; } = 1;

    /// <summary>The option that the replica does not support; empty if it lacks the whole command; null if it supports everything read so far.</summary>
    public string? UnknownOption { get; private set; }

    /// <summary>Starts checking whether the replica supports a command.</summary>
    public void Begin(ReadOnlySpan<byte> command)
    {
        var name = Upper(command, stackalloc char[WordLengthMax]);
        var isKnown = name switch
        {
            "HSETEX" or "HGETEX" or "HGETDEL" or "MSETEX" => _isRedis8 || _isValkey9,
            "DELEX" or "INCREX" or "XDELEX" or "XACKDEL" => _isRedis8,
            "DELIFEQ" => _isValkey9,
            "LMOVEM" or "ZMOVE" or "ZMOVEMEMBER" => dialect == ReceiverFormatSupport.Current,

            // VLOAD is AkkaKv's own command. A slot move uses it to transfer a large vector set, and the target shard propagates it to its replicas.
            "VLOAD" => dialect is ReceiverFormatSupport.Current or ReceiverFormatSupport.CurrentWithoutSearch or ReceiverFormatSupport.CurrentWithoutTimeSeries,
            _ => true,
        };
        UnknownOption = isKnown ? null : "";
        KeyIndex = name is "BITOP" or "MSETEX" ? 2 : 1;
        (_expected, _nextIndex) = name switch
        {
            "SET" => (NextCommandArgumentKind.SetOption, 3),
            "JSON.SET" => (NextCommandArgumentKind.DocumentOption, 4),
            "BITOP" => (NextCommandArgumentKind.BitOperation, 1),
            "ZUNIONSTORE" or "ZINTERSTORE" => (NextCommandArgumentKind.KeyCount, 2),
            "GEOSEARCHSTORE" => (NextCommandArgumentKind.GeoOption, 3),
            "XADD" or "XTRIM" => (NextCommandArgumentKind.TrimOption, 2),
            "HSETEX" => (NextCommandArgumentKind.HashSetOption, 2),
            "HPEXPIREAT" => (NextCommandArgumentKind.Fields, 3),
            _ => (NextCommandArgumentKind.Nothing, 0),
        };
    }

    /// <summary>Whether the argument at this index can be an option. Keys, members and values are skipped, whatever they look like.</summary>
    public bool MayBeOption(int index) => _expected != NextCommandArgumentKind.Nothing && index == _nextIndex;

    /// <summary>
    /// Checks whether an argument is an option that the replica does not support, looking only at its first bytes. Call it only for arguments for which
    /// <see cref="MayBeOption"/> is true.
    /// </summary>
    public void Read(ReadOnlySpan<byte> argument)
    {
        var word = Upper(argument, stackalloc char[WordLengthMax]);
        if (!IsSupported(word))
        {
            UnknownOption = _expected == NextCommandArgumentKind.OptionAfterFields ? "with an option after its fields" : word.ToString();
        }

        (_expected, var skipped) = _expected switch
        {
            NextCommandArgumentKind.SetOption when word.StartsWith("IF") => (_expected, 1L),
            NextCommandArgumentKind.GeoOption when word is "FROMMEMBER" => (_expected, 1),
            NextCommandArgumentKind.KeyCount => (NextCommandArgumentKind.AggregateOption, Count(argument)),
            NextCommandArgumentKind.TrimOption when word is "MAXLEN" or "MINID" or "LIMIT" => (NextCommandArgumentKind.TrimOperand, 0),
            NextCommandArgumentKind.TrimOption when word is not "NOMKSTREAM" => (NextCommandArgumentKind.Nothing, 0),
            NextCommandArgumentKind.TrimOperand when word is not ("=" or "~") => (NextCommandArgumentKind.TrimOption, 0),
            NextCommandArgumentKind.HashSetOption when word is "FIELDS" => (NextCommandArgumentKind.PairCount, 0),
            NextCommandArgumentKind.Fields when word is "FIELDS" => (NextCommandArgumentKind.FieldCount, 0),
            NextCommandArgumentKind.FieldCount => (NextCommandArgumentKind.OptionAfterFields, Count(argument)),
            NextCommandArgumentKind.PairCount => (NextCommandArgumentKind.OptionAfterFields, 2 * Count(argument)),
            NextCommandArgumentKind.BitOperation => (NextCommandArgumentKind.Nothing, 0),
            _ => (_expected, 0),
        };
        _nextIndex += 1 + skipped;
    }

    private bool IsSupported(ReadOnlySpan<char> word) => _expected switch
    {
        NextCommandArgumentKind.SetOption when word is "IFEQ" => _isRedis8 || _isValkey9,
        NextCommandArgumentKind.SetOption when word is "IFNE" or "IFDEQ" or "IFDNE" => _isRedis8,
        NextCommandArgumentKind.DocumentOption when word is "FPHA" => _isRedis8,
        NextCommandArgumentKind.BitOperation when word is "DIFF" or "DIFF1" or "ANDOR" or "ONE" => _isRedis8,
        NextCommandArgumentKind.AggregateOption when word is "COUNT" => _isRedis8,
        NextCommandArgumentKind.TrimOption when word is "KEEPREF" or "DELREF" or "ACKED" or "IDMP" or "IDMPAUTO" => _isRedis8,
        NextCommandArgumentKind.OptionAfterFields => _isRedis8,
        NextCommandArgumentKind.GeoOption when word is "BYPOLYGON" => _isValkey9,
        NextCommandArgumentKind.HashSetOption when word is "NX" or "XX" => _isValkey9,
        _ => true,
    };

    private static long Count(ReadOnlySpan<byte> argument) => DecimalNumber.TryParse(argument, out long count) ? count : 0;

    private static ReadOnlySpan<char> Upper(ReadOnlySpan<byte> word, Span<char> room)
    {
        Ascii.ToUpper(word, room, out var length);
        return length == word.Length ? room[..length] : default;
    }
}
