namespace AkkaKv.Backup.Archives.Format;

/// <summary>Checks that a log consists of RESP arrays of bulk strings. It takes pieces that are cut anywhere, and keeps none of their bytes.</summary>
internal sealed class LogFraming
{
    private Expected _next;
    private long _number;
    private long _argumentsLeft;

    private enum Expected
    {
        Type,
        FirstDigit,
        Digit,
        LengthLineFeed,
        Argument,
        ArgumentLineFeed,
    }

    public bool IsBetweenCommands => _next == Expected.Type && _argumentsLeft == 0;

    public bool TryFeed(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var skipped = _next == Expected.Argument ? (int)Math.Min(_number, bytes.Length) : 0;
            _number -= skipped;
            if (skipped == 0 && !TryTake((char)bytes[0]))
                return false;
            bytes = bytes[Math.Max(skipped, 1)..];
        }

        return true;
    }

    private bool TryTake(char symbol)
    {
        switch (_next, symbol)
        {
            // A master may send empty lines to keep a link alive.
            case (Expected.Type, '\r' or '\n'):
                return IsBetweenCommands;
            case (Expected.Type, _):
                (_next, _number) = (Expected.FirstDigit, 0);
                return symbol == (_argumentsLeft == 0 ? '*' : '$');
            case (Expected.FirstDigit or Expected.Digit, >= '0' and <= '9') when _number <= int.MaxValue:
                (_next, _number) = (Expected.Digit, (_number * 10) + (symbol - '0'));
                return true;
            case (Expected.Digit, '\r'):
                _next = Expected.LengthLineFeed;
                return true;
            case (Expected.LengthLineFeed, '\n'):
                (_next, _argumentsLeft) = _argumentsLeft == 0 ? (Expected.Type, _number) : (Expected.Argument, _argumentsLeft - 1);
                return true;
            case (Expected.Argument, '\r'):
                _next = Expected.ArgumentLineFeed;
                return true;
            case (Expected.ArgumentLineFeed, '\n'):
                _next = Expected.Type;
                return true;
            default:
                return false;
        }
    }
}
