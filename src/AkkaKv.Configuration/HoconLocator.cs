using AkkaKv.Settings;

namespace AkkaKv.Configuration;

/// <summary>
/// Finds the line of each setting in a HOCON text, which the parser's result does not keep. The text must be valid HOCON: only keys and nesting are tracked,
/// and values are skipped.
/// </summary>
internal sealed class HoconLocator
{
    private readonly string _text;
    private readonly Action<string, int> _found;
    private readonly Action<string, string> _include;
    private readonly List<(string Path, int Line)> _cutByComment = [];
    private int _position;
    private int _line = 1;

    private HoconLocator(string text, Action<string, int> found, Action<string, string> include)
    {
        _text = text;
        _found = found;
        _include = include;
    }

    private char Current => _position < _text.Length ? _text[_position] : '\0';

    private bool AtEnd => _position >= _text.Length;

    private bool AtComment => Current == '#' || (Current == '/' && Ahead("//"));

    /// <summary>Calls <paramref name="found"/> with path and line of every key, in the text's order.</summary>
    /// <param name="text">The HOCON text.</param>
    /// <param name="found">Called with each key's path and 1-based line. A path given twice is reported twice.</param>
    /// <param name="include">Called for each include, with the path of the including object and the name of the included file.</param>
    /// <returns>The path and line of each unquoted value that is cut short by a comment with no space before it, as in <c>abc#def</c>.</returns>
    public static IReadOnlyList<(string Path, int Line)> Locate(string text, Action<string, int> found, Action<string, string> include)
    {
        var locator = new HoconLocator(text, found, include);
        locator.SkipToContent();
        bool braces = locator.Current == '{';
        if (braces)
        {
            locator.Advance();
        }

        locator.Fields("");
        return locator._cutByComment;
    }

    private void Fields(string prefix)
    {
        while (true)
        {
            SkipToContent();
            if (AtEnd)
            {
                return;
            }

            if (Current == '}')
            {
                Advance();
                return;
            }
            if (TryInclude(prefix))
            {
                continue;
            }

            int line = _line;
            string path = Key(prefix);
            _found(path, line);
            SkipBlanks();
            if (Ahead("+="))
            {
                Advance();
            }

            if (Current is '=' or ':')
            {
                Advance();
            }

            SkipToContent();
            Value(path);
            if (AtComment && _text[_position - 1] is not (' ' or '\t' or '"' or '}' or ']'))
            {
                _cutByComment.Add((path, line));
            }
        }
    }

    private string Key(string prefix)
    {
        string path = prefix;
        while (true)
        {
            SkipBlanks();
            string name = Current == '"' ? Quoted() : Bare();
            path = path.Length > 0 ? SettingPath.Join(path, name) : name;
            SkipBlanks();
            if (Current != '.')
            {
                return path;
            }

            Advance();
        }
    }

    private string Bare()
    {
        int start = _position;
        while (!AtEnd && Current is not ('.' or '=' or ':' or '{' or '"' or '\n' or ',' or '}') && !Ahead("+=") && !char.IsWhiteSpace(Current))
        {
            Advance();
        }

        if (_position == start)
        {
            Advance(); // impossible in valid HOCON; advance anyway, so that the scan ends
        }

        return _text[start.._position];
    }

    private string Quoted()
    {
        if (Ahead("\"\"\""))
        {
            int end = _text.IndexOf("\"\"\"", _position + 3, StringComparison.Ordinal);
            end = end < 0 ? _text.Length : end + 3;
            string raw = _text[_position..end];
            while (_position < end || Current == '"')
            {
                Advance();
            }

            return raw.Trim('"');
        }
        Advance();
        int start = _position;
        while (!AtEnd && Current != '"')
        {
            if (Current == '\\')
            {
                Advance();
            }

            Advance();
        }
        string text = _text[start..Math.Min(_position, _text.Length)];
        Advance();
        return text;
    }

    /// <summary>Skips one HOCON value, which may be a concatenation of several values. Keys inside its objects are still reported.</summary>
    private void Value(string path)
    {
        while (!AtEnd && Current is not ('\n' or ',' or '}' or ']') && !AtComment)
        {
            if (Current == '{')
            {
                Advance();
                Fields(path);
            }
            else if (Current == '[')
            {
                Items(path);
            }
            else if (Current == '"')
            {
                Quoted();
            }
            else if (Ahead("${"))
            {
                while (!AtEnd && Current != '}')
                {
                    Advance();
                }

                Advance();
            }
            else
            {
                Advance();
            }
        }
    }

    private void Items(string path)
    {
        Advance();
        while (true)
        {
            SkipToContent();
            if (AtEnd)
            {
                return;
            }

            if (Current == ']')
            {
                Advance();
                return;
            }
            int before = _position;
            Value(path + "[]");
            if (_position == before)
            {
                Advance();
            }
        }
    }

    private bool TryInclude(string prefix)
    {
        if (!Ahead("include") || _position + 7 >= _text.Length || !(char.IsWhiteSpace(_text[_position + 7]) || _text[_position + 7] == '"'))
        {
            return false;
        }

        int at = _position + 7;
        while (at < _text.Length && _text[at] is not ('"' or '=' or ':' or '{' or '\n'))
        {
            at++;
        }

        if (at >= _text.Length || _text[at] != '"')
        {
            return false; // a setting whose name is "include"
        }

        while (_position < at)
        {
            Advance();
        }

        _include(prefix, Quoted());
        while (!AtEnd && Current is not ('\n' or ',' or '}'))
        {
            Advance();
        }

        return true;
    }

    private void SkipBlanks()
    {
        while (!AtEnd && Current != '\n' && char.IsWhiteSpace(Current))
        {
            Advance();
        }
    }

    private void SkipToContent()
    {
        while (!AtEnd)
        {
            if (AtComment)
            {
                while (!AtEnd && Current != '\n')
                {
                    Advance();
                }
            }
            else if (char.IsWhiteSpace(Current) || Current is ',' or '\uFEFF')
            {
                Advance();
            }
            else
            {
                return;
            }
        }
    }

    private bool Ahead(string text) => string.CompareOrdinal(_text, _position, text, 0, text.Length) == 0;

    private void Advance()
    {
        if (Current == '\n')
        {
            _line++;
        }

        _position++;
    }
}
