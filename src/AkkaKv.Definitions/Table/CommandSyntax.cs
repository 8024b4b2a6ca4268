namespace AkkaKv.Definitions.Table;

/// <summary>
/// Parses the compact notation in which the command table describes a command's arguments for COMMAND DOCS. Arguments are separated by spaces:
/// <list type="bullet">
/// <item><c>name</c>: a string; <c>name.int</c>, <c>name.double</c>, <c>name.time</c>, <c>name.pattern</c>, <c>name.key</c>: another type; a trailing digit is
/// the index of the key specification that finds the key, 0 by default</item>
/// <item><c>TOKEN=name</c>: a value after a keyword; <c>name!TOKEN</c>: the keyword alone</item>
/// <item><c>name(a|b)</c>: either a or b; <c>name{a b}</c>: a followed by b</item>
/// <item><c>^6.2.0</c>: since that version; <c>>6.2.0</c>: deprecated since that version</item>
/// <item><c>+</c>: may be repeated, <c>++</c>: repeated with its keyword; <c>[…]</c>: optional</item>
/// </list>
/// </summary>
internal ref struct CommandSyntax
{
    public const string Choice = "oneof";
    public const string PureToken = "pure-token";
    private const string Block = "block";
    private const string NameEnds = "=!.({^>+]|)} ";
    private const string TokenEnds = "|)} ]^>+";
    private const string VersionEnds = "|)} ]>+";

    private static readonly Dictionary<string, string> Types = new()
    {
        ["int"] = "integer",
        ["double"] = "double",
        ["time"] = "unix-time",
        ["pattern"] = "pattern",
        ["key"] = "key",
    };

    private ReadOnlySpan<char> _rest;

    private CommandSyntax(string text) => _rest = text;

    /// <summary>Parses a command's syntax notation into its arguments.</summary>
    /// <exception cref="FormatException">The text is not valid syntax notation.</exception>
    public static IReadOnlyList<CommandArgument> Parse(string text)
    {
        if (text.Length == 0)
        {
            return [];
        }

        var reader = new CommandSyntax(text);
        List<CommandArgument> arguments = reader.ReadList(' ', end: '\0');
        return reader._rest.IsEmpty ? arguments : throw new FormatException($"Nothing may stand at '{reader._rest}' of '{text}'.");
    }

    /// <summary>Parses a list of argument descriptions in a command's syntax notation, and consumes the closing character <paramref name="end"/>.</summary>
    private List<CommandArgument> ReadList(char separator, char end)
    {
        var arguments = new List<CommandArgument>();
        do
        {
            arguments.Add(ReadArgument());
        }
        while (TryConsume(separator));
        if (end != '\0')
        {
            Expect(end);
        }

        return arguments;
    }

    private CommandArgument ReadArgument()
    {
        if (!TryConsume('['))
        {
            return ReadPlain(isOptional: false);
        }

        CommandArgument argument = ReadPlain(isOptional: true);
        Expect(']');
        return argument;
    }

    private CommandArgument ReadPlain(bool isOptional)
    {
        string? token = null;
        string name = ReadUntil(NameEnds);
        if (TryConsume('='))
        {
            (token, name) = (name, ReadUntil(NameEnds));
        }

        string type = "string";
        int keySpec = -1;
        List<CommandArgument> parts = [];
        if (TryConsume('!'))
        {
            type = PureToken;
            token = ReadUntil(TokenEnds);
        }
        else if (TryConsume('('))
        {
            type = Choice;
            parts = ReadList('|', ')');
        }
        else if (TryConsume('{'))
        {
            type = Block;
            parts = ReadList(' ', '}');
        }
        else if (TryConsume('.'))
        {
            type = ReadType(out keySpec);
        }

        string since = TryConsume('^') ? ReadUntil(VersionEnds) : "";
        string deprecated = TryConsume('>') ? ReadUntil(VersionEnds) : "";
        bool isMultiple = TryConsume('+');
        return new CommandArgument
        {
            Name = name,
            Type = type,
            Token = token,
            KeySpec = keySpec,
            Since = since,
            DeprecatedSince = deprecated,
            IsMultiple = isMultiple,
            RepeatsToken = isMultiple && TryConsume('+'),
            IsOptional = isOptional,
            Parts = parts,
        };
    }

    private string ReadType(out int keySpec)
    {
        string word = ReadUntil(NameEnds);
        keySpec = word == "key" ? 0 : -1;
        if (char.IsAsciiDigit(word[^1]))
        {
            keySpec = word[^1] - '0';
            word = word[..^1];
        }

        return Types.GetValueOrDefault(word) ?? throw new FormatException($"'{word}' is no type.");
    }

    private string ReadUntil(string ends)
    {
        int length = _rest.IndexOfAny(ends);
        string read = (length < 0 ? _rest : _rest[..length]).ToString();
        _rest = _rest[read.Length..];
        return read;
    }

    private bool TryConsume(char wanted)
    {
        if (_rest.IsEmpty || _rest[0] != wanted)
        {
            return false;
        }

        _rest = _rest[1..];
        return true;
    }

    private void Expect(char wanted)
    {
        if (!TryConsume(wanted))
        {
            throw new FormatException($"'{wanted}' is missing at '{_rest}'.");
        }
    }
}
