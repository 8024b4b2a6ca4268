using System.Text;
using AkkaKv.Search.Documents;

namespace AkkaKv.Search.Expressions;

/// <summary>The functions on strings. As in Redis, they count bytes, and only ASCII letters have a case.</summary>
internal static class TextFunctions
{
    /// <summary>The most items that <c>split</c> returns; as in Redis, further items are dropped.</summary>
    public const int SplitItemsMax = 1024;

    private const int QuotedLengthMax = 64;

    public static ExpressionValue Lower(ReadOnlySpan<ExpressionValue> arguments, RowExpressionContext evaluation) => ChangeCase(arguments[0], 'A', evaluation);

    public static ExpressionValue Upper(ReadOnlySpan<ExpressionValue> arguments, RowExpressionContext evaluation) => ChangeCase(arguments[0], 'a', evaluation);

    public static ExpressionValue Length(ReadOnlySpan<ExpressionValue> arguments, RowExpressionContext evaluation) =>
        AreTexts("strlen", arguments, evaluation) ? ExpressionValue.Of(arguments[0].Length) : ExpressionValue.Null;

    public static ExpressionValue StartsWith(ReadOnlySpan<ExpressionValue> arguments, RowExpressionContext evaluation) =>
        ExpressionValue.Of(AreTexts("startswith", arguments, evaluation) && arguments[0].Bytes.StartsWith(arguments[1].Bytes));

    /// <summary><c>contains</c>: counts the occurrences of a substring, including overlapping ones.</summary>
    public static ExpressionValue Contains(ReadOnlySpan<ExpressionValue> arguments, RowExpressionContext evaluation)
    {
        ReadOnlySpan<byte> text = arguments[0].Bytes, sought = arguments[1].Bytes;
        if (!AreTexts("contains", arguments, evaluation) || !TrySpendOnSearch(text.Length, sought.Length, evaluation))
        {
            return ExpressionValue.Null;
        }

        if (sought.IsEmpty)
        {
            return ExpressionValue.Of(text.Length + 1);
        }

        int count = 0;
        while (text.IndexOf(sought) is >= 0 and int found && evaluation.TrySpend(RowExpressionContext.OperationBytes))
        {
            count++;
            text = text[(found + 1)..];
        }

        return ExpressionValue.Of(count);
    }

    /// <summary>Extracts a substring. A negative offset counts from the end, and a negative length omits that many bytes at the end.</summary>
    public static ExpressionValue Substring(ReadOnlySpan<ExpressionValue> arguments, RowExpressionContext evaluation)
    {
        if (arguments[0].Kind != ExpressionValueKind.Text)
        {
            return evaluation.Fail("Invalid type for substr. Expected string");
        }

        if (!arguments[1].TryGetNumber(out double offset) || !arguments[2].TryGetNumber(out double count))
        {
            return evaluation.Fail("Invalid type for substr. Expected numbers for the offset and the length");
        }

        int size = arguments[0].Length;
        long start = (int)offset < 0 ? (long)size + (int)offset : (int)offset;

        // As in Redis, substr returns an empty string if the offset lies before the start of the string or after its end.
        int left = start < 0 || start > size ? 0 : size - (int)start;
        return arguments[0].Slice(size - left, Math.Clamp((int)count < 0 ? left + (int)count : (int)count, 0, left));
    }

    public static ExpressionValue ToNumber(ReadOnlySpan<ExpressionValue> arguments, RowExpressionContext evaluation)
    {
        ExpressionValue value = arguments[0];
        return value.TryGetNumber(out double number)
            ? ExpressionValue.Of(number)
            : evaluation.Fail($"to_number: cannot convert string '{(value.Kind == ExpressionValueKind.Text ? Quote(value.Bytes) : "(null)")}'");
    }

    public static ExpressionValue ToText(ReadOnlySpan<ExpressionValue> arguments, RowExpressionContext evaluation)
    {
        AppendText(arguments[0], evaluation.Texts);
        return evaluation.Texts.Finish();
    }

    /// <summary>The expression function <c>format</c>, which supports <c>%s</c> and <c>%%</c>.</summary>
    public static ExpressionValue Format(ReadOnlySpan<ExpressionValue> arguments, RowExpressionContext evaluation)
    {
        if (!AreTexts("format", arguments[..1], evaluation))
        {
            return ExpressionValue.Null;
        }

        ExpressionValueWriter texts = evaluation.Texts;
        ReadOnlySpan<byte> format = arguments[0].Bytes;
        int next = 1;
        while (format.IndexOf((byte)'%') is >= 0 and int found && evaluation.TrySpend(RowExpressionContext.OperationBytes))
        {
            texts.Append(format[..found]);
            switch (format[(found + 1)..])
            {
                case []:
                    return evaluation.Fail("Bad format string!");
                case [(byte)'%', ..]:
                    texts.Append("%"u8);
                    break;
                case [_, ..] when next == arguments.Length:
                    return evaluation.Fail("Not enough arguments for format");
                case [(byte)'s', ..]:
                    texts.Append(arguments[next].IsNullOrMissing ? "(null)"u8 : []);
                    AppendText(arguments[next++], texts);
                    break;
                default:
                    return evaluation.Fail("Unknown format specifier passed");
            }

            format = format[(found + 2)..];
        }

        texts.Append(format);
        return texts.Finish();
    }

    /// <summary><c>split</c>: splits a text at any byte of the second argument, trims the bytes of the third from each item, and drops empty items.</summary>
    public static ExpressionValue Split(ReadOnlySpan<ExpressionValue> arguments, RowExpressionContext evaluation)
    {
        ReadOnlySpan<byte> separators = arguments.Length > 1 ? arguments[1].Bytes : ","u8;
        ReadOnlySpan<byte> trimmed = arguments.Length > 2 ? arguments[2].Bytes : " "u8;
        ExpressionValue text = arguments[0];
        if (!AreTexts("split", arguments, evaluation) || !evaluation.TrySpend((long)text.Length * (separators.Length + trimmed.Length)))
        {
            return ExpressionValue.Null;
        }

        int count = 0;
        for (int start = 0; start < text.Length && count < SplitItemsMax && evaluation.TrySpend(RowExpressionContext.OperationBytes);)
        {
            int found = text.Bytes[start..].IndexOfAny(separators);
            int end = found < 0 ? text.Length : start + found;
            ReadOnlySpan<byte> item = text.Bytes[start..end].TrimStart(trimmed);
            if (!item.IsEmpty)
            {
                evaluation.Texts.Encode(text.Slice(end - item.Length, item.TrimEnd(trimmed).Length));
                count++;
            }

            start = end + 1;
        }

        return evaluation.Texts.Finish().AsList(count);
    }

    /// <summary>
    /// Checks that all arguments of an expression function are strings. If one is not, records an error for the current result row and returns false.
    /// </summary>
    public static bool AreTexts(string function, ReadOnlySpan<ExpressionValue> arguments, RowExpressionContext evaluation)
    {
        for (int i = 0; i < arguments.Length; i++)
        {
            if (arguments[i].Kind != ExpressionValueKind.Text)
            {
                evaluation.Fail($"Invalid type for argument {i} in function '{function}'. Expected string");
                return false;
            }
        }

        return true;
    }

    // Charges a substring search to the expression's work budget. It assumes the worst case, in which the substring is compared at every position, 32 bytes at
    // a time.
    private static bool TrySpendOnSearch(long textLength, int soughtLength, RowExpressionContext evaluation) =>
        evaluation.TrySpend(Math.Max(textLength - soughtLength, 0) * (soughtLength / 32));

    private static string Quote(ReadOnlySpan<byte> text) => Encoding.Latin1.GetString(text[..Math.Min(text.Length, QuotedLengthMax)]);

    private static void AppendText(in ExpressionValue value, ExpressionValueWriter texts)
    {
        if (value.Kind == ExpressionValueKind.Number)
        {
            Span<byte> digits = stackalloc byte[SearchNumberFormat.LengthMax];
            texts.Append(digits[..SearchNumberFormat.Format(value.Number, digits)]);
        }
        else if (value.Kind == ExpressionValueKind.Text)
        {
            texts.Append(value.Bytes);
        }
    }

    private static ExpressionValue ChangeCase(in ExpressionValue value, char firstLetter, RowExpressionContext evaluation)
    {
        if (value.Kind != ExpressionValueKind.Text)
        {
            return ExpressionValue.Null;
        }

        ReadOnlySpan<byte> text = value.Bytes;
        Span<byte> changed = evaluation.Texts.Take(text.Length);
        for (int i = 0; i < text.Length; i++)
        {
            changed[i] = (uint)(text[i] - firstLetter) <= 'z' - 'a' ? (byte)(text[i] ^ ('a' - 'A')) : text[i];
        }

        return evaluation.Texts.Finish();
    }
}
