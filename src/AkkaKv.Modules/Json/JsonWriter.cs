using System.Globalization;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Modules.Json;

/// <summary>The whitespace strings from JSON.GET's INDENT, NEWLINE and SPACE options. The <c>default</c> value gives compact output.</summary>
public readonly ref struct JsonFormat(ReadOnlySpan<byte> indent, ReadOnlySpan<byte> newLine, ReadOnlySpan<byte> space)
{
    /// <summary>The indentation string, written at the start of a line once per nesting level.</summary>
    public ReadOnlySpan<byte> Indent { get; } = indent;

    /// <summary>The string that ends a line of formatted JSON.</summary>
    public ReadOnlySpan<byte> NewLine { get; } = newLine;

    /// <summary>The string written after the colon of a JSON object member.</summary>
    public ReadOnlySpan<byte> Space { get; } = space;
}

/// <summary>
/// Writes JSON text without allocating. It writes whole values, and can wrap them in arrays and objects. Reset the writer after each command, because until
/// then it keeps the memory used for a long text.
/// </summary>
public sealed unsafe class JsonWriter
{
    /// <summary>The maximum length of the JSON text in bytes, which is the maximum length of a RESP string.</summary>
    public const int LengthMax = Database.MaxLength;

    private readonly ScratchBuffer _text = new();
    private int _level;
    private bool _hasChildren;

    /// <summary>The JSON text written so far, valid until the writer's next call.</summary>
    public ReadOnlySpan<byte> Written => new(_text.Start, _text.Length);

    /// <summary>
    /// The most bytes that the JSON text may have, at most <see cref="LengthMax"/>. Set the limit before writing; <see cref="Reset"/> lifts it.
    /// </summary>
    public int LengthLimit { get; set; } = LengthMax;

    /// <summary>
    /// Whether the text would be longer than <see cref="LengthLimit"/>. The writer has stopped then, and <see cref="Written"/> is incomplete.
    /// </summary>
    public bool IsTooLong { get; private set; }

    /// <summary>Starts a new JSON text, and frees the memory of a long previous text.</summary>
    public void Reset()
    {
        _text.Reset();
        _level = 0;
        LengthLimit = LengthMax;
        IsTooLong = false;
    }

    /// <summary>Writes a JSON value, either as the top-level value or after <see cref="BeginElement"/> or <see cref="BeginMember"/>.</summary>
    public void Write(JsonValue value, in JsonFormat format = default)
    {
        if (IsTooLong)
        {
            return;
        }

        switch (value.Kind)
        {
            case JsonKind.String:
                WriteString(value.Text);
                break;
            case JsonKind.Null:
                Append("null"u8);
                break;
            case JsonKind.Boolean:
                Append(value.Boolean ? "true"u8 : "false"u8);
                break;
            case JsonKind.Array:
                BeginArray();
                for (var elements = value.GetEnumerator(); !IsTooLong && elements.MoveNext();)
                {
                    BeginElement(format);
                    Write(elements.Current.Value, format);
                }

                EndArray(format);
                break;
            case JsonKind.Object:
                BeginObject();
                for (var members = value.GetEnumerator(); !IsTooLong && members.MoveNext();)
                {
                    BeginMember(members.Current.Name, format);
                    Write(members.Current.Value, format);
                }

                EndObject(format);
                break;
            default:
                WriteNumber(value);
                break;
        }
    }

    /// <summary>Writes the opening bracket of a JSON array.</summary>
    public void BeginArray() => Open((byte)'[');

    /// <summary>Writes the opening brace of a JSON object.</summary>
    public void BeginObject() => Open((byte)'{');

    /// <summary>Writes the separator and indentation before an element.</summary>
    public void BeginElement(in JsonFormat format = default)
    {
        if (_hasChildren)
        {
            Append((byte)',');
        }

        _hasChildren = true;
        BeginLine(format);
    }

    /// <summary>Writes the separator, indentation and name before a member's value.</summary>
    public void BeginMember(ReadOnlySpan<byte> name, in JsonFormat format = default)
    {
        BeginElement(format);
        WriteString(name);
        Append((byte)':');
        if (!format.Space.IsEmpty)
        {
            Append(format.Space);
        }
    }

    /// <summary>Writes the closing bracket of a JSON array.</summary>
    public void EndArray(in JsonFormat format = default) => Close((byte)']', format);

    /// <summary>Writes the closing brace of a JSON object.</summary>
    public void EndObject(in JsonFormat format = default) => Close((byte)'}', format);

    /// <summary>Appends bytes to the JSON text without escaping them.</summary>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > LengthLimit - _text.Length)
        {
            IsTooLong = true;
        }
        else
        {
            _text.Append(bytes);
        }
    }

    private void Append(byte character)
    {
        if (_text.Length == LengthLimit)
        {
            IsTooLong = true;
        }
        else
        {
            *_text.Take(1) = character;
        }
    }

    private void Open(byte bracket)
    {
        Append(bracket);
        _level++;
        _hasChildren = false;
    }

    private void Close(byte bracket, in JsonFormat format)
    {
        _level--;
        if (_hasChildren)
        {
            BeginLine(format);
        }

        Append(bracket);
        _hasChildren = true;
    }

    private void BeginLine(in JsonFormat format)
    {
        if (!format.NewLine.IsEmpty)
        {
            Append(format.NewLine);
        }

        for (var level = format.Indent.IsEmpty ? 0 : _level; level > 0; level--)
        {
            Append(format.Indent);
        }
    }

    private void WriteNumber(JsonValue number)
    {
        Span<byte> text = stackalloc byte[JsonFloatText.BufferSize];
        int length;
        if (number.Kind == JsonKind.Integer)
        {
            length = CanonicalInteger.Write(number.Integer, text);
        }
        else if (number.Kind == JsonKind.Unsigned)
        {
            number.Unsigned.TryFormat(text, out length, default, CultureInfo.InvariantCulture);
        }
        else if (*number.Address >= JsonBinaryFormat.Decimal)
        {
            length = JsonFloatText.Write(JsonBinaryFormat.Read<int>(number.Address), *number.Address - JsonBinaryFormat.Decimal, text);
        }
        else
        {
            length = JsonFloatText.Write(number.Float, text);
        }

        Append(text[..length]);
    }

    private void WriteString(ReadOnlySpan<byte> text)
    {
        Append((byte)'"');
        AppendEscaped(text);
        Append((byte)'"');
    }

    /// <summary>Appends the content of a string, or any part of it.</summary>
    internal void AppendEscaped(ReadOnlySpan<byte> text)
    {
        for (int at; (at = text.IndexOfAny(JsonEscapes.BytesToEscape)) >= 0; text = text[(at + 1)..])
        {
            Append(text[..at]);
            var code = text[at];
            var hex = "0123456789abcdef"u8;
            if (JsonEscapes.LetterOf(code) is not 0 and var letter)
            {
                Append([(byte)'\\', letter]);
            }
            else
            {
                Append([(byte)'\\', (byte)'u', (byte)'0', (byte)'0', hex[code >> 4], hex[code & 0xF]]);
            }
        }

        Append(text);
    }
}
