using System.Text;
using AkkaKv.Commands.Handlers.Keys;
using AkkaKv.Definitions;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers;

/// <summary>
/// The state of one HSCAN, SSCAN or ZSCAN: key cursor [MATCH pattern] [COUNT n] [NOVALUES | NOSCORES]. It buffers the elements, because the reply starts with
/// the cursor and their count. It is a class because the scan's state must not hold spans.
/// </summary>
internal sealed class CollectionScanState
{
    private const long DefaultCount = 10;

    // How many hash table buckets a scan may visit per element requested with COUNT. This bounds the work in a sparse table.
    private const long StepsPerElementWanted = 10;

    private readonly OutputBuffer _elementBuffer = new();
    private readonly CommandContext _context;
    private int _patternArgument;
    private long _stepsLeft;
    private long _wanted = DefaultCount;
    private long _written;

    private CollectionScanState(CommandContext context)
    {
        _context = context;
        Reply = new ReplyWriter(_elementBuffer) { RespVersion = context.Reply.RespVersion };
    }

    /// <summary>The temporary buffer for the scanned elements.</summary>
    public ReplyWriter Reply { get; }

    /// <summary>Whether the scan omits values (HSCAN's NOVALUES) or scores (ZSCAN's NOSCORES).</summary>
    public bool OmitsValues { get; private set; }

    /// <summary>
    /// Starts an HSCAN, SSCAN or ZSCAN by validating the cursor, key, type and options in Redis's order. Returns null if it has already written the reply, for
    /// an error or a missing key.
    /// </summary>
    public static CollectionScanState? TryBegin(CommandContext context, DataType type, out ulong cursor, out KeyValueEntry entry)
    {
        entry = default;
        if (!ScanCursor.TryParse(context.Args[2], context.Settings.RepliesAsRedis8, out cursor))
        {
            context.Reply.Error("ERR invalid cursor"u8);
            return null;
        }

        if (!context.TryRead(context.Args[1], type, out entry))
        {
            return null;
        }

        if (!entry.Exists)
        {
            context.Reply.Literal("*2\r\n$1\r\n0\r\n*0\r\n"u8);
            return null;
        }

        CollectionScanState scan = new(context);
        return scan.TryReadOptions(type) ? scan : null;
    }

    /// <summary>Whether a scanned element matches the MATCH pattern; always true if no pattern was given.</summary>
    public bool Matches(ReadOnlySpan<byte> element) =>
        _patternArgument == 0 || GlobPattern.IsMatch(_context.Args[_patternArgument], element);

    /// <summary>Counts the reply items that were written for one scanned element.</summary>
    public void Wrote(int items) => _written += items;

    /// <summary>
    /// Whether the scan should visit another bucket: the cursor has not reached the end, and neither COUNT nor the limit on visited buckets has been reached.
    /// </summary>
    public bool ShouldContinue(ulong cursor) => cursor != 0 && _stepsLeft-- > 0 && _written < _wanted;

    /// <summary>Writes the reply: the cursor and the buffered elements.</summary>
    public void End(ulong cursor)
    {
        Span<byte> digits = stackalloc byte[DecimalNumber.MaxLength];
        System.Buffers.Text.Utf8Formatter.TryFormat(cursor, digits, out int length);
        _context.Reply.Array(2);
        _context.Reply.Bulk(digits[..length]);
        _context.Reply.Array(_written);
        if (!_context.Reply.Muted)
        {
            _elementBuffer.MoveTo(_context.Reply.Output);
        }

        _elementBuffer.Clear();
    }

    private bool TryReadOptions(DataType type)
    {
        for (int i = 3; i < _context.Args.Count; i++)
        {
            ReadOnlySpan<byte> word = _context.Args[i];
            bool hasValue = i + 1 < _context.Args.Count;
            if (Ascii.EqualsIgnoreCase(word, "COUNT"u8) && hasValue)
            {
                if (!_context.TryReadInteger(++i, out _wanted))
                {
                    return false;
                }

                if (_wanted < 1)
                {
                    return _context.Refuse(CommonErrorReplies.Syntax);
                }
            }
            else if (Ascii.EqualsIgnoreCase(word, "MATCH"u8) && hasValue)
            {
                i++;
                _patternArgument = GlobPattern.IsMatchAll(_context.Args[i]) ? 0 : i;
            }
            else if ((type == DataType.Hash && Ascii.EqualsIgnoreCase(word, "NOVALUES"u8))
                || (type == DataType.ZSet && Ascii.EqualsIgnoreCase(word, "NOSCORES"u8)))
            {
                OmitsValues = true;
            }
            else
            {
                bool isMisplaced = _context.Settings.RepliesAsRedis8 && Ascii.EqualsIgnoreCase(word, "NOVALUES"u8);
                return _context.Refuse(isMisplaced ? "ERR NOVALUES option can only be used in HSCAN"u8 : CommonErrorReplies.Syntax);
            }
        }

        _stepsLeft = _wanted > long.MaxValue / StepsPerElementWanted ? long.MaxValue : _wanted * StepsPerElementWanted;
        return true;
    }
}
