using System.Buffers.Text;
using System.Text;
using AkkaKv.Backup.Archives;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Backup.Recording;

/// <summary>
/// Scans a replication stream for a backup: finds where commands and transactions end, records FLUSHALL, FLUSHDB and SWAPDB, and blanks secrets. Each call
/// continues where the previous input ended.
/// </summary>
internal sealed class ReplicationStreamScanner(long offset, int database)
{
    private const int HeaderLengthMax = 16;

    private readonly List<FlushOrSwapEvent> _openEvents = [];

    // The scan position and the start of the current command, both relative to the scanner's replication offset. The scan position may lie beyond the input, at
    // the end of an argument that has not fully arrived.
    private long _position;
    private int _commandStart;

    /// <summary>The arguments of the current command that are still to be scanned; -1 between two commands.</summary>
    private int _argumentsLeft = -1;
    private int _selected = database;
    private bool _isInTransaction;
    private (long TimeMs, string Client) _flushMark = (0, "");

    /// <summary>The replication offset at the end of the last complete command or transaction scanned.</summary>
    public long Offset { get; private set; } = offset;

    /// <summary>The database that is selected at <see cref="Offset"/>.</summary>
    public int Database { get; private set; } = database;

    /// <summary>
    /// The FLUSHALL, FLUSHDB and SWAPDB commands before <see cref="Offset"/>, until the caller clears the list. Their time is on the master's clock, or 0 if it
    /// is unknown.
    /// </summary>
    public List<FlushOrSwapEvent> Events { get; } = [];

    /// <summary>Scans the replication stream from <see cref="Offset"/> on, and returns how many bytes the offset has advanced.</summary>
    /// <exception cref="InvalidDataException">The bytes are not valid commands.</exception>
    public int Scan(Span<byte> input)
    {
        var whole = 0;
        while (SkipCommand(input))
        {
            Inspect(input[_commandStart..(int)_position], Offset + whole);
            (_commandStart, _argumentsLeft) = ((int)_position, -1);
            if (_isInTransaction)
            {
                continue;
            }

            (whole, Database) = (_commandStart, _selected);
            if (_openEvents.Count > 0)
            {
                Events.AddRange(_openEvents);
                _openEvents.Clear();
                _flushMark = (0, "");
            }
        }

        Offset += whole;
        _position -= whole;
        _commandStart -= whole;
        return whole;
    }

    private bool SkipCommand(ReadOnlySpan<byte> input)
    {
        while (_argumentsLeft != 0)
        {
            var isFirst = _argumentsLeft < 0;
            if (_position >= input.Length || !TryReadHeader(input[(int)_position..], isFirst ? '*' : '$', out var number, out var length))
            {
                return false;
            }

            _position += isFirst ? length : length + 2L + number;
            _argumentsLeft = isFirst ? number : _argumentsLeft - 1;
        }

        return _position <= input.Length;
    }

    private void Inspect(Span<byte> command, long unitOffset)
    {
        var rest = command[(command.IndexOf((byte)'\r') + 2)..];
        var name = TakeArgument(ref rest);
        switch (name.Length)
        {
            case 4 when Ascii.EqualsIgnoreCase(name, "EXEC"u8):
                _isInTransaction = false;
                break;
            case 5 when Ascii.EqualsIgnoreCase(name, "MULTI"u8):
                _isInTransaction = true;
                break;
            case 6 when Ascii.EqualsIgnoreCase(name, "SELECT"u8):
                _selected = TakeDatabase(ref rest);
                break;
            case 6 when Ascii.EqualsIgnoreCase(name, "SWAPDB"u8):
                _openEvents.Add(new FlushOrSwapEvent("SWAPDB", unitOffset, 0, "", [TakeDatabase(ref rest), TakeDatabase(ref rest)]));
                break;
            case 6 when Ascii.EqualsIgnoreCase(name, "CONFIG"u8) && Ascii.EqualsIgnoreCase(TakeArgument(ref rest), "SET"u8):
                BlankValues(rest);
                break;
            case 7 when Ascii.EqualsIgnoreCase(name, "FLUSHDB"u8):
                _openEvents.Add(new FlushOrSwapEvent("FLUSHDB", unitOffset, _flushMark.TimeMs, _flushMark.Client, [_selected]));
                break;
            case 8 when Ascii.EqualsIgnoreCase(name, "FLUSHALL"u8):
                _openEvents.Add(new FlushOrSwapEvent("FLUSHALL", unitOffset, _flushMark.TimeMs, _flushMark.Client, []));
                break;
            case 8 when Ascii.EqualsIgnoreCase(name, "REPLCONF"u8) && Ascii.EqualsIgnoreCase(TakeArgument(ref rest), "capa"u8):
                ReadFlushMark(TakeArgument(ref rest));
                break;
        }
    }

    private void ReadFlushMark(ReadOnlySpan<byte> text)
    {
        // An unknown record is archived like any other command. A restore refuses it.
        if (StreamRecords.TryDecode(text, out var record) && record?.Flush is { } flush)
        {
            _flushMark = (flush.UnixMs, flush.Client);
        }
    }

    /// <summary>
    /// Blanks the values of replicated settings, because they include clear-text passwords and no restore applies them. The length stays, because offsets count
    /// bytes.
    /// </summary>
    private static void BlankValues(Span<byte> pairs)
    {
        while (!pairs.IsEmpty)
        {
            TakeArgument(ref pairs);
            TakeArgument(ref pairs).Fill((byte)'x');
        }
    }

    private static int TakeDatabase(ref Span<byte> arguments) =>
        Utf8Parser.TryParse(TakeArgument(ref arguments), out int number, out _) ? number : throw new InvalidDataException("a database number is malformed");

    /// <summary>Consumes and returns the next argument of a RESP command. Returns an empty span if none is left.</summary>
    private static Span<byte> TakeArgument(scoped ref Span<byte> arguments)
    {
        if (arguments.IsEmpty || !TryReadHeader(arguments, '$', out var length, out var start))
        {
            return [];
        }

        var argument = arguments.Slice(start, length);
        arguments = arguments[(start + length + 2)..];
        return argument;
    }

    private static bool TryReadHeader(ReadOnlySpan<byte> input, char kind, out int number, out int length)
    {
        var isNumber = Utf8Parser.TryParse(input[1..], out number, out var digits);
        length = digits + 3;
        if (input[0] == kind && length <= HeaderLengthMax)
        {
            if (length > input.Length)
            {
                return false;
            }

            if (isNumber && number >= 0 && input[digits + 1] == '\r')
            {
                return true;
            }
        }

        throw new InvalidDataException("a command is malformed");
    }
}
