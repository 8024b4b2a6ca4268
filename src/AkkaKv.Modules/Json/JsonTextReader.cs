using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace AkkaKv.Modules.Json;

/// <summary>Parses one JSON text into a <c>JsonBuilder</c>. Error messages and error positions match Redis's, because clients compare them.</summary>
internal ref struct JsonTextReader(ReadOnlySpan<byte> text, JsonBuilder builder, FloatPrecision precision, bool keepsAllDigits)
{
    private const int EndOfText = -1;
    private const string EndInValue = "EOF while parsing a value";
    private const string EndInString = "EOF while parsing a string";
    private const string EndInObject = "EOF while parsing an object";
    private const string EndInArray = "EOF while parsing a list";
    private const string InvalidEscape = "invalid escape";
    private const string LoneSurrogate = "lone leading surrogate in hex escape";

    private readonly ReadOnlySpan<byte> _text = text;
    private int _at;
    private string? _problem;

    /// <summary>Parses the whole JSON text. Returns null on success, or else an error message that includes the error's position.</summary>
    public string? Read()
    {
        if (_text.Length > JsonLimits.TextSizeMax)
        {
            return JsonLimits.TooLarge;
        }

        if (IsUtf8() && ReadValue(depth: 0, FloatPrecision.AsWritten) && (Peek() == EndOfText || Fail("trailing characters")))
        {
            return null;
        }

        var before = _text[..Math.Min(_at + 1, _text.Length)];
        return $"{_problem} at line {before.Count((byte)'\n') + 1} column {before.Length - before.LastIndexOf((byte)'\n') - 1}";
    }

    private bool IsUtf8()
    {
        if (Utf8.IsValid(_text))
        {
            return true;
        }

        while (Rune.DecodeFromUtf8(_text[_at..], out _, out var length) == OperationStatus.Done)
        {
            _at += length;
        }

        return Fail("invalid unicode code point");
    }

    private bool ReadValue(int depth, FloatPrecision rounding)
    {
        switch (Peek())
        {
            case '"':
                return ReadString();
            case '-' or (>= '0' and <= '9'):
                _problem = JsonNumberReader.Read(_text, ref _at, builder, rounding, keepsAllDigits);
                return _problem is null;
            case '{' or '[' when depth == JsonLimits.DepthMax:
                return Fail(JsonLimits.TooDeep);
            case '{':
                return ReadObject(depth + 1);
            case '[':
                return ReadArray(depth + 1);
            case 't':
                builder.Boolean(true);
                return ReadWord("true"u8);
            case 'f':
                builder.Boolean(false);
                return ReadWord("false"u8);
            case 'n':
                builder.Null();
                return ReadWord("null"u8);
            case EndOfText:
                return Fail(EndInValue);
            default:
                return Fail("expected value");
        }
    }

    private bool ReadWord(ReadOnlySpan<byte> word)
    {
        var matching = _text[_at..].CommonPrefixLength(word);
        _at += matching;
        return matching == word.Length || Fail(_at == _text.Length ? EndInValue : "expected ident");
    }

    private bool ReadArray(int depth)
    {
        _at++;
        var start = builder.Begin();
        if (Peek() == EndOfText)
        {
            return Fail(EndInArray);
        }

        // As in Redis, the rounding of a JSON array's numbers to the requested float precision stops at the first element that is not a number.
        for (var rounding = precision; Peek() != ']';)
        {
            if (Peek() is not ('-' or (>= '0' and <= '9')))
            {
                rounding = FloatPrecision.AsWritten;
            }

            if (!ReadValue(depth, rounding) || !ReadSeparator(']', EndInArray, "expected `,` or `]`"))
            {
                return false;
            }
        }

        _at++;
        builder.EndArray(start);
        return true;
    }

    private bool ReadObject(int depth)
    {
        _at++;
        var start = builder.Begin();
        var members = 0;
        for (; Peek() != '}'; members++)
        {
            if (Peek() != '"')
            {
                return Fail(Peek() != EndOfText ? "key must be a string" : members == 0 ? EndInObject : EndInValue);
            }

            if (!ReadString())
            {
                return false;
            }

            if (Peek() != ':')
            {
                return Fail(Peek() == EndOfText ? EndInObject : "expected `:`");
            }

            _at++;
            if (!ReadValue(depth, FloatPrecision.AsWritten) || !ReadSeparator('}', EndInObject, "expected `,` or `}`"))
            {
                return false;
            }
        }

        _at++;
        builder.EndObject(start, members);
        return true;
    }

    /// <summary>Skips the comma after a JSON element or member, or stops at the closing bracket.</summary>
    private bool ReadSeparator(char closing, string ended, string unexpected)
    {
        var next = Peek();
        if (next != ',')
        {
            return next == closing || Fail(next == EndOfText ? ended : unexpected);
        }

        _at++;
        return Peek() != closing || Fail("trailing comma");
    }

    private bool ReadString()
    {
        _at++;
        for (var start = -1; ;)
        {
            var length = _text[_at..].IndexOfAny(JsonEscapes.BytesToEscape);
            if (length < 0)
            {
                return FailAtEnd();
            }

            var plain = _text.Slice(_at, length);
            _at += length;
            if (_text[_at] < ' ')
            {
                return Fail(@"control character (\u0000-\u001F) found while parsing a string");
            }

            var isLast = _text[_at++] == '"';
            if (isLast && start < 0)
            {
                builder.String(plain);
                return true;
            }

            start = start < 0 ? builder.Begin() : start;
            builder.Append(plain);
            if (isLast)
            {
                builder.EndString(start);
                return true;
            }

            if (!ReadEscape())
            {
                return false;
            }
        }
    }

    private bool ReadEscape()
    {
        if (_at == _text.Length)
        {
            return FailAtEnd();
        }

        var code = JsonEscapes.CodeOf(_text[_at]);
        if (code < 0 && _text[_at] != 'u')
        {
            return Fail(InvalidEscape);
        }

        if (code < 0 && !ReadCodePoint(out code))
        {
            return false;
        }

        _at++;
        Span<byte> bytes = stackalloc byte[4];
        builder.Append(bytes[..new Rune(code).EncodeToUtf8(bytes)]);
        return true;
    }

    /// <summary>
    /// Reads a Unicode escape in a JSON string, from its <c>u</c> to its last hex digit. For a surrogate pair, it reads through the second escape.
    /// </summary>
    private bool ReadCodePoint(out int code)
    {
        if (!ReadHex(out code))
        {
            return false;
        }

        if (!char.IsHighSurrogate((char)code))
        {
            return !char.IsLowSurrogate((char)code) || Fail(LoneSurrogate);
        }

        foreach (var expected in @"\u"u8)
        {
            if (++_at == _text.Length)
            {
                return FailAtEnd();
            }

            if (_text[_at] != expected)
            {
                return Fail("unexpected end of hex escape");
            }
        }

        if (!ReadHex(out var low))
        {
            return false;
        }

        if (!char.IsLowSurrogate((char)low))
        {
            return Fail(LoneSurrogate);
        }

        code = char.ConvertToUtf32((char)code, (char)low);
        return true;
    }

    private bool ReadHex(out int code)
    {
        const int Digits = 4;
        code = 0;
        if (_text.Length - _at <= Digits)
        {
            return FailAtEnd();
        }

        var digits = _text.Slice(_at + 1, Digits);
        _at += Digits;

        // A trailing zero byte is rejected here, because .NET's number parser would ignore it.
        return (digits[^1] != 0 && int.TryParse(digits, NumberStyles.AllowHexSpecifier, null, out code)) || Fail(InvalidEscape);
    }

    /// <summary>Skips white space, and returns the next byte of the JSON text.</summary>
    private int Peek()
    {
        for (; (uint)_at < (uint)_text.Length; _at++)
        {
            var next = _text[_at];
            if (next > ' ' || next is not ((byte)' ' or (byte)'\n' or (byte)'\r' or (byte)'\t'))
            {
                return next;
            }
        }

        return EndOfText;
    }

    private bool FailAtEnd()
    {
        _at = _text.Length;
        return Fail(EndInString);
    }

    private bool Fail(string problem)
    {
        _problem = problem;
        return false;
    }
}
