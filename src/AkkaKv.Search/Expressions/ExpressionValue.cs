using AkkaKv.Search.Documents;

namespace AkkaKv.Search.Expressions;

/// <summary>The kinds of values, in the order in which SORTBY puts them. The numbers are also their tags in encoded rows.</summary>
internal enum ExpressionValueKind : byte
{
    /// <summary>The value of a property that the aggregation row does not have.</summary>
    Missing,
    Null,
    Number,
    Text,

    /// <summary>A list of values, which cannot be lists themselves.</summary>
    List,
}

/// <summary>A property of a row, or the result of an expression. A text or a list refers to bytes that it does not own.</summary>
internal readonly struct ExpressionValue
{
    private readonly byte[]? _array;
    private readonly int _start;

    private ExpressionValue(ExpressionValueKind kind, double number, byte[]? array = null, int start = 0, int length = 0) =>
        (Kind, Number, _array, _start, Length) = (kind, number, array, start, length);

    public static ExpressionValue Null => new(ExpressionValueKind.Null, 0);

    public ExpressionValueKind Kind { get; }

    /// <summary>The numeric value if this expression value is a number, or the item count if it is a list.</summary>
    public double Number { get; }

    /// <summary>The length in bytes of this expression value's text, or of its encoded items if it is a list.</summary>
    public int Length { get; }

    /// <summary>The bytes of this expression value if it is a text, or its encoded items if it is a list; otherwise empty.</summary>
    public ReadOnlySpan<byte> Bytes => new(_array, _start, Length);

    /// <summary>Reads the values that are encoded in <see cref="Bytes"/>.</summary>
    public ExpressionValueReader Items => new(_array ?? [], _start, Length);

    public bool IsNullOrMissing => Kind <= ExpressionValueKind.Null;

    /// <summary>Whether the value counts as true in a FILTER expression: a nonzero number, or a non-empty string or list.</summary>
    public bool IsTrue => Kind == ExpressionValueKind.Number ? Number != 0 : Length > 0;

    public static ExpressionValue Of(double number) => new(ExpressionValueKind.Number, number);

    public static ExpressionValue Of(bool truth) => Of(truth ? 1 : 0);

    public static ExpressionValue Of(byte[] text) => OfText(text, 0, text.Length);

    public static ExpressionValue OfText(byte[] array, int start, int length) => new(ExpressionValueKind.Text, 0, array, start, length);

    /// <summary>
    /// Compares two values for SORTBY. Unlike the comparison operators, this is a total order: values of different kinds are ordered by kind, and NaN is the
    /// lowest number.
    /// </summary>
    public static int Compare(in ExpressionValue left, in ExpressionValue right)
    {
        if (left.Kind != right.Kind)
        {
            return left.Kind < right.Kind ? -1 : 1;
        }

        return left.Kind switch
        {
            ExpressionValueKind.Number => left.Number.CompareTo(right.Number),
            ExpressionValueKind.List => Compare(left.FirstOrSelf(), right.FirstOrSelf()),
            _ => Math.Sign(left.Bytes.SequenceCompareTo(right.Bytes)),
        };
    }

    /// <summary>Reinterprets this value's bytes as a list of <paramref name="count"/> encoded values.</summary>
    public ExpressionValue AsList(int count) => new(ExpressionValueKind.List, count, _array, _start, Length);

    /// <summary>Returns a substring of a text value without copying.</summary>
    public ExpressionValue Slice(int start, int length) => new(ExpressionValueKind.Text, 0, _array, _start + start, length);

    /// <summary>Copies the value into its own array, so that it outlives its row.</summary>
    public ExpressionValue Copy() => _array is null ? this : new ExpressionValue(Kind, Number, Bytes.ToArray(), 0, Length);

    /// <summary>The value used in comparisons: a list's first item, or else the value itself.</summary>
    public ExpressionValue FirstOrSelf() => Kind != ExpressionValueKind.List ? this : Length == 0 ? Null : Items.ReadItem();

    /// <summary>Gets the value as a number, parsing it if it is a text. Returns false if it is not numeric.</summary>
    public bool TryGetNumber(out double number)
    {
        number = Number;
        return Kind == ExpressionValueKind.Number || (Kind == ExpressionValueKind.Text && SearchNumberFormat.TryParse(Bytes, out number));
    }
}
