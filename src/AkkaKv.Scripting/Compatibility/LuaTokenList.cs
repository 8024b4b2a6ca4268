namespace AkkaKv.Scripting.Compatibility;

/// <summary>All tokens of a script, for matching patterns. An index outside the list gives an empty token.</summary>
internal sealed class LuaTokenList
{
    private readonly List<(LuaTokenKind Kind, string Text)> _tokens = [];
    private readonly Dictionary<int, int> _closingBrackets = [];
    private readonly HashSet<int> _bound = [];

    /// <summary>The indexes of the variables' names.</summary>
    public IEnumerable<int> Names => Enumerable.Range(0, _tokens.Count).Where(IsName);

    public string this[int index] => _tokens.ElementAtOrDefault(index).Text ?? "";

    /// <summary>Returns null if the source has an invalid token or unbalanced brackets.</summary>
    public static LuaTokenList? Read(byte[] source)
    {
        var list = new LuaTokenList();
        try
        {
            var lexer = new Lexer(source, new LuaSourceEdits());
            for (LuaToken token = lexer.Next(); token.Kind != LuaTokenKind.EndOfText; token = lexer.Next())
            {
                list._tokens.Add((token.Kind, lexer.TextOf(token)));
            }
        }
        catch (LuaSyntaxException)
        {
            return null;
        }

        if (!list.TryMatchBrackets())
        {
            return null;
        }

        list.FindParameters();
        list.FindAssignments();
        return list;
    }

    /// <summary>Whether the given tokens follow each other from an index on.</summary>
    public bool Has(int index, params ReadOnlySpan<string> texts) => texts.IsEmpty || (this[index] == texts[0] && Has(index + 1, texts[1..]));

    /// <summary>Whether a token names a variable, and not a field.</summary>
    public bool IsName(int index) => KindAt(index) == LuaTokenKind.Name && this[index - 1] is not ("." or ":");

    /// <summary>Whether this use of a name may give a value to the variable, or to a field of it.</summary>
    public bool IsBound(int index) => _bound.Contains(index);

    /// <summary>The index after a token; for an opening bracket, after the closing one.</summary>
    public int After(int index) => _closingBrackets.GetValueOrDefault(index, index) + 1;

    /// <summary>Whether a token cannot continue the complete expression before it.</summary>
    public bool EndsExpression(int index) =>
        this[index] is "" or "," or ";" or "local" or "if" or "for" or "while" or "repeat" or "do" or "return" or "end" || IsName(index);

    private LuaTokenKind KindAt(int index) => _tokens.ElementAtOrDefault(index).Kind;

    private bool TryMatchBrackets()
    {
        Stack<int> open = new();
        for (int index = 0; index < _tokens.Count; index++)
        {
            if (this[index] is "(" or "[" or "{")
            {
                open.Push(index);
            }
            else if (this[index] is ")" or "]" or "}")
            {
                if (!open.TryPop(out int opening))
                {
                    return false;
                }

                _closingBrackets[opening] = index;
            }
        }

        return open.Count == 0;
    }

    private void FindParameters()
    {
        bool isInHeader = false;
        for (int index = 0; index < _tokens.Count; index++)
        {
            isInHeader = Has(index, "function") || (isInHeader && !Has(index, ")"));
            if (isInHeader)
            {
                _bound.Add(index);
            }
        }
    }

    /// <summary>Goes backwards, because a variable before a comma is assigned if the one after it is.</summary>
    private void FindAssignments()
    {
        for (int index = _tokens.Count - 1; index >= 0; index--)
        {
            if (!IsName(index) && !Has(index - 1, ",", "("))
            {
                continue;
            }

            int end = AfterSuffixes(After(index));
            if (this[end] is "=" or "in" || (Has(end, ",") && IsBound(end + 1)))
            {
                _bound.Add(index);
            }
        }
    }

    /// <summary>Skips fields, indexes and the arguments of calls.</summary>
    private int AfterSuffixes(int index)
    {
        while (this[index] is "." or ":" or "(" or "[" or "{" || KindAt(index) == LuaTokenKind.String)
        {
            index = this[index] is "." or ":" ? index + 2 : After(index);
        }

        return index;
    }
}
