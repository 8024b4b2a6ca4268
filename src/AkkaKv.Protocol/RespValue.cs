using System.Globalization;
using System.Text;

namespace AkkaKv.Protocol;

/// <summary>The type of a reply.</summary>
public enum RespKind
{
    /// <summary>A null reply: <c>_</c>, or the -1 length of RESP2.</summary>
    Null,

    /// <summary>A simple string reply (<c>+</c>).</summary>
    SimpleString,

    /// <summary>An error reply: <c>-</c>, or <c>!</c> of RESP3.</summary>
    Error,

    /// <summary>An integer reply (<c>:</c>).</summary>
    Integer,

    /// <summary>A bulk string reply (<c>$</c>).</summary>
    Bulk,

    /// <summary>An array reply (<c>*</c>).</summary>
    Array,

    /// <summary>A RESP3 map reply (<c>%</c>); the items are key, value, key, value.</summary>
    Map,

    /// <summary>A RESP3 set reply (<c>~</c>).</summary>
    Set,

    /// <summary>A RESP3 out-of-band push message (<c>&gt;</c>).</summary>
    Push,

    /// <summary>A RESP3 double reply (<c>,</c>).</summary>
    Double,

    /// <summary>A RESP3 boolean reply (<c>#</c>).</summary>
    Boolean,

    /// <summary>A RESP3 big number reply (<c>(</c>).</summary>
    BigNumber,

    /// <summary>A RESP3 verbatim string reply (<c>=</c>); the bytes are the text without its format.</summary>
    Verbatim,
}

/// <summary>A reply that was read completely. It owns its bytes.</summary>
public sealed class RespValue
{
    /// <summary>The null reply.</summary>
    public static readonly RespValue Null = new(RespKind.Null);

    private readonly byte[] _bytes;

    private RespValue(RespKind kind, byte[]? bytes = null, long integer = 0, double number = 0, RespValue[]? items = null)
    {
        Kind = kind;
        _bytes = bytes ?? [];
        Integer = integer;
        Double = number;
        Items = items ?? [];
    }

    /// <summary>The RESP type of the reply.</summary>
    public RespKind Kind { get; }

    /// <summary>The bytes of a string, error, big number or verbatim text; empty for all others.</summary>
    public byte[] Bytes => Kind == RespKind.Double ? [] : _bytes;

    /// <summary>A double reply as the server wrote it; empty for all others. Servers differ in the digits that they write for the same number.</summary>
    public ReadOnlySpan<byte> DoubleDigits => Kind == RespKind.Double ? _bytes : [];

    /// <summary>The value of an integer reply; 1 or 0 for a boolean reply.</summary>
    public long Integer { get; }

    /// <summary>The value of a double reply.</summary>
    public double Double { get; }

    /// <summary>The items of an array, set, push, or (keys and values in turn) map; empty for all others.</summary>
    public IReadOnlyList<RespValue> Items { get; }

    /// <summary>Whether the reply is an error.</summary>
    public bool IsError => Kind == RespKind.Error;

    /// <summary>The kind of an error that an <see cref="IErrorClassifier"/> has parsed.</summary>
    public ErrorKind ErrorKind { get; private init; }

    /// <summary>Whether the reply is a null.</summary>
    public bool IsNull => Kind == RespKind.Null;

    /// <summary>The item at <paramref name="index"/> of an array, set, push or map reply.</summary>
    public RespValue this[int index] => Items[index];

    /// <summary>The reply as text: strings as UTF-8, numbers in decimal, null as the empty string.</summary>
    public string Text => Kind switch
    {
        RespKind.Integer or RespKind.Boolean => Integer.ToString(CultureInfo.InvariantCulture),
        RespKind.Double => Double.ToString("R", CultureInfo.InvariantCulture),
        _ => Encoding.UTF8.GetString(Bytes),
    };

    /// <summary>The text of a field in a reply of alternating names and values; empty if there is none of that name.</summary>
    public string Field(string name) => Items.Chunk(2).FirstOrDefault(pair => pair[0].Text == name) is [_, var value] ? value.Text : "";

    /// <summary>For messages and tests: redis-cli's way of showing a reply, on one line.</summary>
    public override string ToString() => Kind switch
    {
        RespKind.Null => "(nil)",
        RespKind.SimpleString or RespKind.BigNumber => Text,
        RespKind.Error => "(error) " + Text,
        RespKind.Integer => "(integer) " + Text,
        RespKind.Double => "(double) " + Text,
        RespKind.Boolean => Integer == 1 ? "(true)" : "(false)",
        RespKind.Bulk or RespKind.Verbatim => "\"" + Text + "\"",
        RespKind.Map => "{" + string.Join(", ", Items) + "}",
        RespKind.Set => "~[" + string.Join(", ", Items) + "]",
        RespKind.Push => ">[" + string.Join(", ", Items) + "]",
        _ => "[" + string.Join(", ", Items) + "]",
    };

    internal static RespValue OfBytes(RespKind kind, ReadOnlySpan<byte> bytes) => new(kind, bytes.ToArray());

    internal static RespValue OfError(ErrorKind kind, byte[] text) => new(RespKind.Error, text) { ErrorKind = kind };

    internal static RespValue OfInteger(RespKind kind, long value) => new(kind, integer: value);

    internal static RespValue OfDouble(double value, ReadOnlySpan<byte> digits) => new(RespKind.Double, digits.ToArray(), number: value);

    internal static RespValue OfItems(RespKind kind, RespValue[] items) => new(kind, items: items);
}
