using System.Text;

namespace AkkaKv.Search.Expressions;

/// <summary><c>parsetime</c>: C's strptime. As in Redis, text after the format is ignored, and so is a time zone.</summary>
internal ref struct TimeParser
{
    private static readonly string[] HalvesOfDay = ["AM", "PM"];

    private ReadOnlySpan<byte> _text;
    private int _year = 1900;
    private int _month = 1;
    private int _day;
    private int _hour;
    private int _minute;
    private int _second;
    private int _halfOfDay;
    private bool _hasTwelveHours;
    private long? _unixSeconds;

    private TimeParser(ReadOnlySpan<byte> text) => _text = text;

    private static ReadOnlySpan<byte> Blanks => " \t\n\v\f\r"u8;

    public static ExpressionValue Parse(ReadOnlySpan<ExpressionValue> arguments, RowExpressionContext evaluation)
    {
        var parser = new TimeParser(arguments[0].Bytes);
        return TextFunctions.AreTexts("parsetime", arguments, evaluation)
            && evaluation.TrySpend((long)arguments[1].Length * RowExpressionContext.OperationBytes) && parser.TryRead(arguments[1].Bytes)
            ? ExpressionValue.Of(parser.ToSeconds())
            : ExpressionValue.Null;
    }

    // If the text gives no day of the month, C's strptime leaves it at 0, which means the last day of the previous month.
    private readonly long ToSeconds()
    {
        int hour = _hasTwelveHours ? (_hour % 12) + (12 * _halfOfDay) : _hour;
        return _unixSeconds ?? UnixTime.ToSeconds(new DateTime(_year, _month, 1)) + ((_day - 1) * 86400L) + (hour * 3600) + (_minute * 60) + _second;
    }

    private bool TryRead(ReadOnlySpan<byte> format)
    {
        for (int i = 0; i < format.Length; i++)
        {
            if (Blanks.Contains(format[i]))
            {
                _text = _text.TrimStart(Blanks);
            }
            else if (!(format[i] == '%' ? ++i < format.Length && TryConvert((char)format[i]) : TryTake(format[i])))
            {
                return false;
            }
        }

        return true;
    }

    private bool TryConvert(char conversion)
    {
        switch (conversion)
        {
            case 'Y':
                return TryReadNumber(4, 1, 9999, out _year);
            case 'y' when TryReadNumber(2, 0, 99, out int year):
                _year = year + (year < 69 ? 2000 : 1900);
                return true;
            case 'm':
                return TryReadNumber(2, 1, 12, out _month);
            case 'b' or 'B' or 'h' when TryReadName(UnixTime.MonthNames, out int month):
                _month = month + 1;
                return true;
            case 'd' or 'e':
                return TryReadNumber(2, 1, 31, out _day);
            case 'j':
                _month = 1;
                return TryReadNumber(3, 1, 366, out _day);
            case 'a' or 'A':
                return TryReadName(UnixTime.DayNames, out _);
            case 'H' or 'k':
                return TryReadNumber(2, 0, 23, out _hour);
            case 'I' or 'l':
                _hasTwelveHours = true;
                return TryReadNumber(2, 1, 12, out _hour);
            case 'p':
                return TryReadName(HalvesOfDay, out _halfOfDay);
            case 'M':
                return TryReadNumber(2, 0, 59, out _minute);
            case 'S':
                return TryReadNumber(2, 0, 61, out _second);
            case 's':
                _unixSeconds = ReadDigits(12);
                return _unixSeconds is not null;
            case 'z':
                return TryTake((byte)'Z') || ((TryTake((byte)'+') || TryTake((byte)'-')) && TrySkipZoneOffset());
            case 'Z':
                _text = _text.IndexOfAny(Blanks) is >= 0 and int end ? _text[end..] : [];
                return true;
            case '%':
                return TryTake((byte)'%');
            default:
                return UnixTime.Expand(conversion) is { IsEmpty: false } expansion && TryRead(expansion);
        }
    }

    private bool TrySkipZoneOffset()
    {
        bool hasHours = ReadDigits(2) is not null;
        TryTake((byte)':');
        ReadDigits(2);
        return hasHours;
    }

    private bool TryTake(byte expected)
    {
        bool isThere = _text.StartsWith(expected);
        _text = _text[(isThere ? 1 : 0)..];
        return isThere;
    }

    private bool TryReadNumber(int digitsMax, int min, int max, out int number)
    {
        _text = _text.TrimStart(Blanks);
        number = (int)(ReadDigits(digitsMax) ?? -1);
        return number >= min && number <= max;
    }

    private long? ReadDigits(int digitsMax)
    {
        long? number = null;
        for (int i = 0; i < digitsMax && _text is [>= (byte)'0' and <= (byte)'9', ..]; i++)
        {
            number = ((number ?? 0) * 10) + (_text[0] - '0');
            _text = _text[1..];
        }

        return number;
    }

    /// <summary>Parses a month or weekday name, either in full or abbreviated to three letters.</summary>
    private bool TryReadName(string[] names, out int position)
    {
        for (position = 0; position < names.Length; position++)
        {
            if (TryTakeWord(names[position]) || TryTakeWord(names[position].AsSpan(0, Math.Min(3, names[position].Length))))
            {
                return true;
            }
        }

        return false;
    }

    private bool TryTakeWord(ReadOnlySpan<char> word)
    {
        bool isThere = _text.Length >= word.Length && Ascii.EqualsIgnoreCase(_text[..word.Length], word);
        _text = _text[(isThere ? word.Length : 0)..];
        return isThere;
    }
}
