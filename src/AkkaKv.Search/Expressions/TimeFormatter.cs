using System.Globalization;
using System.Text;

namespace AkkaKv.Search.Expressions;

/// <summary><c>timefmt</c>: C's strftime, with glibc's flags <c>-</c>, <c>_</c> and <c>0</c> for the padding.</summary>
internal static class TimeFormatter
{
    public static ExpressionValue Format(ReadOnlySpan<ExpressionValue> arguments, RowExpressionContext evaluation)
    {
        ReadOnlySpan<byte> format = arguments.Length > 1 ? arguments[1].Bytes : "%FT%TZ"u8;
        if (!TextFunctions.AreTexts("timefmt", arguments[1..], evaluation) || format.IsEmpty
            || !evaluation.TrySpend((long)format.Length * RowExpressionContext.OperationBytes) || !UnixTime.TryRead(arguments[0], out DateTime time))
        {
            return ExpressionValue.Null;
        }

        Write(format, time, evaluation.Texts);
        return evaluation.Texts.Finish();
    }

    private static void Write(ReadOnlySpan<byte> format, DateTime time, ExpressionValueWriter texts)
    {
        while (format.IndexOf((byte)'%') is >= 0 and int found && found + 1 < format.Length)
        {
            texts.Append(format[..found]);
            char flag = (char)format[found + 1];
            int last = flag is '-' or '_' or '0' && found + 2 < format.Length ? found + 2 : found + 1;
            char conversion = (char)format[last];
            if (NumberOf(conversion, time) is var (number, width))
            {
                bool padsWithBlanks = flag == '_' || (flag != '0' && conversion is 'e' or 'k' or 'l');
                WriteNumber(number, flag == '-' ? 0 : width, padsWithBlanks ? ' ' : '0', texts);
            }
            else if (WordOf(conversion, time) is { IsEmpty: false } word)
            {
                Encoding.ASCII.GetBytes(word, texts.Take(word.Length));
            }
            else if (UnixTime.Expand(conversion) is { IsEmpty: false } expansion)
            {
                Write(expansion, time, texts);
            }
            else
            {
                texts.Append(format[found..(last + 1)]);
            }

            format = format[(last + 1)..];
        }

        texts.Append(format);
    }

    private static (long Number, int Width)? NumberOf(char conversion, DateTime time) => conversion switch
    {
        'C' => (time.Year / 100, 2),
        'd' or 'e' => (time.Day, 2),
        'G' => (ISOWeek.GetYear(time), 1),
        'g' => (ISOWeek.GetYear(time) % 100, 2),
        'H' or 'k' => (time.Hour, 2),
        'I' or 'l' => (((time.Hour + 11) % 12) + 1, 2),
        'j' => (time.DayOfYear, 3),
        'm' => (time.Month, 2),
        'M' => (time.Minute, 2),
        's' => (UnixTime.ToSeconds(time), 1),
        'S' => (time.Second, 2),
        'u' => (DaysSinceMonday(time) + 1, 1),
        'U' => ((time.DayOfYear + 6 - (int)time.DayOfWeek) / 7, 2),
        'V' => (ISOWeek.GetWeekOfYear(time), 2),
        'w' => ((int)time.DayOfWeek, 1),
        'W' => ((time.DayOfYear + 6 - DaysSinceMonday(time)) / 7, 2),
        'y' => (time.Year % 100, 2),
        'Y' => (time.Year, 1),
        _ => null,
    };

    private static ReadOnlySpan<char> WordOf(char conversion, DateTime time) => conversion switch
    {
        'a' => UnixTime.DayNames[(int)time.DayOfWeek].AsSpan(0, 3),
        'A' => UnixTime.DayNames[(int)time.DayOfWeek],
        'b' or 'h' => UnixTime.MonthNames[time.Month - 1].AsSpan(0, 3),
        'B' => UnixTime.MonthNames[time.Month - 1],
        'p' => time.Hour < 12 ? "AM" : "PM",
        'P' => time.Hour < 12 ? "am" : "pm",
        'z' => "+0000",
        'Z' => "GMT",
        '%' => "%",
        _ => "",
    };

    private static int DaysSinceMonday(DateTime time) => ((int)time.DayOfWeek + 6) % 7;

    private static void WriteNumber(long number, int width, char padding, ExpressionValueWriter texts)
    {
        Span<byte> digits = stackalloc byte[Protocol.DecimalNumber.MaxLength];
        number.TryFormat(digits, out int length, default, CultureInfo.InvariantCulture);
        texts.Take(Math.Max(width - length, 0)).Fill((byte)padding);
        texts.Append(digits[..length]);
    }
}
