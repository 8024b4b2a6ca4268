namespace AkkaKv.Scripting.Compatibility;

/// <summary>A <c>redis.call</c> or <c>redis.pcall</c> in a script's source.</summary>
/// <param name="Command">The command's name, as it is written between its quotes.</param>
/// <param name="IsFromKeys">For each argument, the name included, whether it can only yield elements of <c>KEYS</c>.</param>
public sealed record ScriptCall(string Command, IReadOnlyList<bool> IsFromKeys);

/// <summary>Finds the calls in a script's source. It understands only the plain ways of writing them, and gives up at any other.</summary>
public sealed class ScriptCallFinder
{
    private const int SourceBytesMax = 64 * 1024;

    private readonly LuaTokenList _tokens;

    /// <summary>The names that hold an element of <c>KEYS</c> wherever they are bound, so that their scopes do not matter.</summary>
    private readonly HashSet<string> _keyNames;

    private ScriptCallFinder(LuaTokenList tokens)
    {
        _tokens = tokens;
        HashSet<int> keyBindings = [.. tokens.Names.Where(index => tokens.Has(index, "KEYS")).Select(FindBoundName).OfType<int>()];
        _keyNames = [.. keyBindings.Select(index => tokens[index])];
        _keyNames.ExceptWith(tokens.Names.Where(index => tokens.IsBound(index) && !keyBindings.Contains(index)).Select(index => tokens[index]));
    }

    /// <summary>Returns all calls of a script; null if it may make others, or may change <c>KEYS</c>.</summary>
    public static IReadOnlyList<ScriptCall>? Find(ReadOnlySpan<byte> source) =>
        source.Length <= SourceBytesMax && LuaTokenList.Read(source.ToArray()) is { } tokens ? new ScriptCallFinder(tokens).FindCalls() : null;

    private List<ScriptCall>? FindCalls()
    {
        List<ScriptCall> calls = [];
        foreach (int index in _tokens.Names)
        {
            bool isUnderstood = _tokens[index] switch
            {
                "_G" or "getfenv" or "setfenv" or "load" or "loadstring" => false,
                "ipairs" or "pairs" or "unpack" => !_tokens.IsBound(index),
                "KEYS" => OnlyReadsKeys(index),
                "redis" or "server" => _tokens.Has(index + 1, ".") && (_tokens[index + 2] is not ("call" or "pcall") || TryAddCall(index + 3, calls)),
                _ => true,
            };
            if (!isUnderstood)
            {
                return null;
            }
        }

        return calls;
    }

    private bool OnlyReadsKeys(int index) => !_tokens.IsBound(index)
        && (_tokens.Has(index + 1, "[") || _tokens.Has(index - 1, "#") || IsArgumentOf(index, "unpack") || IsLoopOver(index));

    private bool IsLoopOver(int keys) => IsArgumentOf(keys, "ipairs", "pairs") && _tokens.Has(keys - 3, "in") && _tokens.Has(keys + 2, "do");

    private bool IsArgumentOf(int index, params ReadOnlySpan<string> functions) =>
        _tokens.IsName(index - 2) && functions.Contains(_tokens[index - 2]) && _tokens.Has(index - 1, "(", "KEYS", ")");

    /// <summary>The name that a <c>KEYS</c> gives its value in <c>for i, name in ipairs(KEYS)</c> or <c>local name, other = KEYS[1], KEYS[2]</c>.</summary>
    private int? FindBoundName(int keys)
    {
        if (IsLoopOver(keys))
        {
            return _tokens.Has(keys - 7, "for") ? keys - 4 : null;
        }

        if (!_tokens.Has(keys + 1, "[") || !_tokens.EndsExpression(_tokens.After(keys + 1)))
        {
            return null;
        }

        const int EarlierValuesMax = 32, ValueLength = 5;
        (int position, int earlier) = (keys, 0);
        while (earlier < EarlierValuesMax && _tokens.Has(position - ValueLength, "KEYS", "[") && _tokens.Has(position - 2, "]", ","))
        {
            (position, earlier) = (position - ValueLength, earlier + 1);
        }

        if (!_tokens.Has(position - 1, "="))
        {
            return null;
        }

        int first = position - 2;
        while (_tokens.Has(first - 1, ","))
        {
            first -= 2;
        }

        int name = first + (2 * earlier);
        return _tokens.Has(first - 1, "local") && name < position ? name : null;
    }

    private bool TryAddCall(int opening, List<ScriptCall> calls)
    {
        if (!_tokens.Has(opening, "(") || _tokens[opening + 1] is not ['\'' or '"', .. var command, _] || _tokens[opening + 2] is not ("," or ")"))
        {
            return false;
        }

        List<bool> isFromKeys = [];
        int start = opening + 1, closing = _tokens.After(opening) - 1;
        for (int index = start; index <= closing; index = _tokens.After(index))
        {
            if (index == closing || _tokens.Has(index, ","))
            {
                isFromKeys.Add(IsFromKeys(start, index));
                start = index + 1;
            }
            else if (_tokens.Has(index, "function"))
            {
                // The commas in its body would be taken for those between the arguments.
                return false;
            }
        }

        calls.Add(new ScriptCall(command, isFromKeys));
        return true;
    }

    private bool IsFromKeys(int start, int end) => end == start + 1
        ? _keyNames.Contains(_tokens[start])
        : (_tokens.Has(start, "KEYS", "[") || IsArgumentOf(start + 2, "unpack")) && _tokens.After(start + 1) == end;
}
