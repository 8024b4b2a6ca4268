using System.Globalization;
using System.Text;

namespace AkkaKv.Scripting.Compatibility;

/// <summary>
/// Tokenizes Lua 5.1, with its error messages, and records the edits for Lua 5.4 in <see cref="LuaSourceEdits"/>: all numbers become floating-point, and the
/// backslash of an unknown escape is dropped.
/// </summary>
internal sealed class Lexer(ReadOnlyMemory<byte> source, LuaSourceEdits edits)
{
    private const int EndMark = -1;

    private static readonly Dictionary<string, LuaTokenKind> Keywords = new()
    {
        ["and"] = LuaTokenKind.And,
        ["break"] = LuaTokenKind.Break,
        ["do"] = LuaTokenKind.Do,
        ["else"] = LuaTokenKind.Else,
        ["elseif"] = LuaTokenKind.ElseIf,
        ["end"] = LuaTokenKind.End,
        ["false"] = LuaTokenKind.False,
        ["for"] = LuaTokenKind.For,
        ["function"] = LuaTokenKind.Function,
        ["if"] = LuaTokenKind.If,
        ["in"] = LuaTokenKind.In,
        ["local"] = LuaTokenKind.Local,
        ["nil"] = LuaTokenKind.Nil,
        ["not"] = LuaTokenKind.Not,
        ["or"] = LuaTokenKind.Or,
        ["repeat"] = LuaTokenKind.Repeat,
        ["return"] = LuaTokenKind.Return,
        ["then"] = LuaTokenKind.Then,
        ["true"] = LuaTokenKind.True,
        ["until"] = LuaTokenKind.Until,
        ["while"] = LuaTokenKind.While,
    };

    private int _position;

    /// <summary>The current source line number, counted from 1.</summary>
    public int Line { get; private set; } = 1;

    /// <summary>The source text of a Lua token, decoded as Latin-1.</summary>
    public string TextOf(LuaToken token) => Encoding.Latin1.GetString(source.Span[token.Start..token.End]);

    /// <summary>A Lua token's text as shown in error messages.</summary>
    public string Shown(LuaToken token) => token.Kind == LuaTokenKind.EndOfText ? "<eof>" : ShownText(token.Start, token.End);

    /// <summary>Reads the next token of the Lua source.</summary>
    public LuaToken Next()
    {
        while (true)
        {
            int start = _position;
            int current = Current;
            switch (current)
            {
                case EndMark:
                    return Of(LuaTokenKind.EndOfText, start);
                case '\n' or '\r':
                    SkipLineEnd();
                    continue;
                case ' ' or '\t' or '\v' or '\f':
                    _position++;
                    continue;
                case '-':
                    _position++;
                    if (Current != '-')
                    {
                        return Of((LuaTokenKind)'-', start);
                    }

                    SkipComment();
                    continue;
                case '[':
                    int level = LongBracketLevel();
                    if (level >= 0)
                    {
                        ReadLong(level, isComment: false);
                        return Of(LuaTokenKind.String, start);
                    }

                    if (level < -1)
                    {
                        throw Error("invalid long string delimiter", start);
                    }

                    _position = start + 1;
                    return Of((LuaTokenKind)'[', start);
                case '=':
                    return OneOrTwo(start, LuaTokenKind.Equal);
                case '<':
                    return OneOrTwo(start, LuaTokenKind.LessOrEqual);
                case '>':
                    return OneOrTwo(start, LuaTokenKind.GreaterOrEqual);
                case '~':
                    return OneOrTwo(start, LuaTokenKind.NotEqual);
                case '"' or '\'':
                    ReadString(start);
                    return Of(LuaTokenKind.String, start);
                case '.':
                    return ReadDots(start);
                default:
                    if (IsDigit(current))
                    {
                        return ReadNumber(start);
                    }

                    if (IsLetter(current))
                    {
                        return ReadName(start);
                    }

                    _position++;
                    return Of((LuaTokenKind)current, start);
            }
        }
    }

    private int Current => _position < source.Length ? source.Span[_position] : EndMark;

    private static bool IsDigit(int value) => value is >= '0' and <= '9';

    private static bool IsLetter(int value) => value is (>= 'a' and <= 'z') or (>= 'A' and <= 'Z') or '_';

    private LuaToken Of(LuaTokenKind kind, int start) => new(kind, start, _position, Line);

    private LuaSyntaxException Error(string message, int tokenStart) =>
        new(message + " near '" + ShownText(tokenStart, _position) + "'", Line);

    private LuaSyntaxException ErrorAtEnd(string message) => new(message + " near '<eof>'", Line);

    private string ShownText(int start, int end)
    {
        string text = Encoding.Latin1.GetString(source.Span[start..end]);
        return text.Length == 1 && char.IsControl(text[0]) ? $"char({(int)text[0]})" : text;
    }

    private LuaToken OneOrTwo(int start, LuaTokenKind withEqual)
    {
        var single = (LuaTokenKind)Current;
        _position++;
        if (Current != '=')
        {
            return Of(single, start);
        }

        _position++;
        return Of(withEqual, start);
    }

    private LuaToken ReadDots(int start)
    {
        _position++;
        if (Current == '.')
        {
            _position++;
            if (Current == '.')
            {
                _position++;
                return Of(LuaTokenKind.Dots, start);
            }

            return Of(LuaTokenKind.Concatenation, start);
        }

        return IsDigit(Current) ? ReadNumber(start) : Of((LuaTokenKind)'.', start);
    }

    private LuaToken ReadName(int start)
    {
        while (IsLetter(Current) || IsDigit(Current))
        {
            _position++;
        }

        string name = Encoding.Latin1.GetString(source.Span[start.._position]);
        return Of(Keywords.GetValueOrDefault(name, LuaTokenKind.Name), start);
    }

    private LuaToken ReadNumber(int start)
    {
        while (IsDigit(Current) || Current == '.')
        {
            _position++;
        }

        if (Current is 'e' or 'E')
        {
            _position++;
            if (Current is '+' or '-')
            {
                _position++;
            }
        }

        while (IsLetter(Current) || IsDigit(Current))
        {
            _position++;
        }

        string text = Encoding.Latin1.GetString(source.Span[start.._position]);
        if (!LuaNumber.TryRead(text, out double value))
        {
            throw Error("malformed number", start);
        }

        edits.Replace(start, _position, LuaNumber.AsFloatLiteral(value));
        return Of(LuaTokenKind.Number, start);
    }

    private void ReadString(int start)
    {
        int quote = Current;
        _position++;
        while (Current != quote)
        {
            switch (Current)
            {
                case EndMark:
                    throw ErrorAtEnd("unfinished string");
                case '\n' or '\r':
                    throw Error("unfinished string", start);
                case '\\':
                    ReadEscape(start);
                    break;
                default:
                    _position++;
                    break;
            }
        }

        _position++;
    }

    private void ReadEscape(int tokenStart)
    {
        int backslash = _position++;
        switch (Current)
        {
            case EndMark:
                return;
            case 'a' or 'b' or 'f' or 'n' or 'r' or 't' or 'v' or '\\' or '"' or '\'':
                _position++;
                return;
            case '\n' or '\r':
                SkipLineEnd();
                return;
            default:
                if (!IsDigit(Current))
                {
                    edits.Replace(backslash, _position, "");
                    _position++;
                    return;
                }

                int code = 0;
                for (int i = 0; i < 3 && IsDigit(Current); i++)
                {
                    code = code * 10 + Current - '0';
                    _position++;
                }

                if (code > byte.MaxValue)
                {
                    // Move back to the backslash, so that the error message quotes only the text before the escape sequence.
                    _position = backslash;
                    throw Error("escape sequence too large", tokenStart);
                }

                return;
        }
    }

    private void SkipComment()
    {
        _position++;
        if (Current == '[')
        {
            int start = _position;
            int level = LongBracketLevel();
            if (level >= 0)
            {
                ReadLong(level, isComment: true);
                return;
            }
        }

        while (Current is not (EndMark or '\n' or '\r'))
        {
            _position++;
        }
    }

    /// <summary>
    /// Skips the start of a Lua long bracket, such as <c>[==</c>. Returns the number of equals signs if a second <c>[</c> follows. Otherwise returns -1 if
    /// there were no equals signs, and less than -1 if there were.
    /// </summary>
    private int LongBracketLevel()
    {
        int start = _position++;
        while (Current == '=')
        {
            _position++;
        }

        int count = _position - start - 1;
        return Current == '[' ? count : -count - 1;
    }

    private void ReadLong(int level, bool isComment)
    {
        _position++;
        while (true)
        {
            switch (Current)
            {
                case EndMark:
                    throw ErrorAtEnd(isComment ? "unfinished long comment" : "unfinished long string");
                case ']':
                    _position++;
                    int closing = _position;
                    while (Current == '=')
                    {
                        _position++;
                    }

                    if (Current == ']' && _position - closing == level)
                    {
                        _position++;
                        return;
                    }

                    break;
                case '\n' or '\r':
                    SkipLineEnd();
                    break;
                default:
                    _position++;
                    break;
            }
        }
    }

    private void SkipLineEnd()
    {
        int first = Current;
        _position++;
        if (Current is '\n' or '\r' && Current != first)
        {
            _position++;
        }

        Line++;
    }
}

/// <summary>Parses Lua 5.1's number literals and formats them for Lua 5.4.</summary>
internal static class LuaNumber
{
    /// <summary>Parses the whole text as a Lua number literal: decimal, or hexadecimal with the prefix 0x.</summary>
    public static bool TryRead(string text, out double value)
    {
        if (text.StartsWith("0x", StringComparison.OrdinalIgnoreCase))
        {
            value = 0;
            foreach (char digit in text.AsSpan(2))
            {
                if (!char.IsAsciiHexDigit(digit))
                {
                    return false;
                }

                value = value * 16 + Convert.ToInt32(digit.ToString(), 16);
            }

            return text.Length > 2;
        }

        return double.TryParse(text, NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent, CultureInfo.InvariantCulture, out value);
    }

    /// <summary>Writes a number so that Lua 5.4 reads it as floating-point.</summary>
    public static string AsFloatLiteral(double value)
    {
        if (double.IsInfinity(value))
        {
            return "1e999";
        }

        string text = value.ToString("R", CultureInfo.InvariantCulture);
        return text.AsSpan().IndexOfAny('.', 'E') < 0 ? text + ".0" : text;
    }
}
