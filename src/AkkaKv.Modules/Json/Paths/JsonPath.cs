using System.Runtime.CompilerServices;
using System.Text;

namespace AkkaKv.Modules.Json.Paths;

/// <summary>
/// A compiled JSON path in either of RedisJSON's dialects, JSONPath or legacy. It copies the path text, so it can outlive the request. An instance can be
/// reused to compile other paths, without allocating once its buffers are large enough.
/// </summary>
/// <remarks>
/// A path that is <c>$</c> or begins with <c>$.</c> or <c>$[</c> is JSONPath. Any other is a legacy path, which means the same as with <c>$</c> or
/// <c>$.</c> in front; only the replies of commands differ.
/// </remarks>
public sealed class JsonPath
{
    private const int RetainedNodesMax = 256;
    private const int RetainedTextLength = 4096;

    // How many bytes of the path an error message quotes on each side of the position.
    private const int ErrorContextBytesMax = 128;

    private CompiledJsonPathNode[] _nodes = new CompiledJsonPathNode[16];
    private byte[] _text = new byte[128];
    private int _nodeCount;
    private int _errorPosition;
    private string _errorReason = "";

    /// <summary>Whether the JSON path is in the legacy dialect. Also valid after parsing has failed.</summary>
    public bool IsLegacy { get; private set; }

    /// <summary>Whether the JSON path selects the document's root.</summary>
    public bool IsRoot => FirstStep == CompiledJsonPathNode.None;

    /// <summary>Whether the JSON path consists only of single names and indexes, and so selects at most one value.</summary>
    public bool IsDefinite { get; private set; }

    internal int FirstStep { get; private set; } = CompiledJsonPathNode.None;

    internal CompiledJsonPathNode[] Nodes => _nodes;

    /// <summary>Whether a filter of the JSON path reads from the document's root.</summary>
    internal bool RefersToRoot => !IsDefinite && Array.FindIndex(_nodes, 0, _nodeCount, static node => node.Kind == PathNodeKind.FromRoot) >= 0;

    /// <summary>
    /// Compiles <paramref name="text"/>, replacing the previous path. After a failure, <see cref="DescribeError"/> says why, and the path must not be
    /// evaluated.
    /// </summary>
    public bool TryParse(ReadOnlySpan<byte> text)
    {
        IsLegacy = IsLegacyText(text);
        _nodeCount = 0;
        if (text.Length > JsonPathLimits.LengthMax)
        {
            return Fail(JsonPathLimits.LengthMax, "the path is too long");
        }

        ReadOnlySpan<byte> prefix = PrefixOf(text);
        int length = prefix.Length + text.Length;
        if (length > _text.Length)
        {
            _text = new byte[Math.Max(length, RetainedTextLength)];
        }

        (_text[0], _text[1]) = ((byte)'$', (byte)'.');
        text.CopyTo(_text.AsSpan(prefix.Length));
        var parser = new PathParser(this, _text.AsSpan(0, text is [(byte)'.'] ? 1 : length));
        if (!parser.TryReadPath(out int first))
        {
            return false;
        }

        FirstStep = first;
        IsDefinite = parser.IsDefinite;
        return true;
    }

    /// <summary>Whether <paramref name="text"/> is in the legacy dialect.</summary>
    public static bool IsLegacyText(ReadOnlySpan<byte> text) => text is not ([(byte)'$'] or [(byte)'$', (byte)'.' or (byte)'[', ..]);

    /// <summary>
    /// The syntax error message for the JSON path <paramref name="text"/>, in RedisJSON's format, with one character per byte. The reported position refers to
    /// the path with its leading <c>$</c>, which is added to a legacy path.
    /// </summary>
    public string DescribeError(ReadOnlySpan<byte> text)
    {
        string path = Encoding.Latin1.GetString(PrefixOf(text)) + Encoding.Latin1.GetString(
            text[..Math.Min(text.Length, _errorPosition + ErrorContextBytesMax)]);
        string before = path[Math.Max(0, _errorPosition - ErrorContextBytesMax).._errorPosition];
        string shown = _errorPosition == path.Length ? $"{before} <<<<----" : $"{before} ---->>>> {path[_errorPosition..]}";
        return $"Error occurred on position {_errorPosition}, \"{shown}\", {_errorReason}.";
    }

    /// <summary>Gets the member name that a definite JSON path ends with. False if the path is the root or ends with an index.</summary>
    public bool TryGetLastName(out ReadOnlySpan<byte> name)
    {
        bool endsWithName = _nodeCount > 0 && _nodes[_nodeCount - 1].Kind == PathNodeKind.Member;
        name = endsWithName ? TextOf(_nodes[_nodeCount - 1]) : default;
        return endsWithName;
    }

    /// <summary>Clears the compiled JSON path and releases oversized buffers.</summary>
    public void Trim()
    {
        (FirstStep, _nodeCount) = (CompiledJsonPathNode.None, 0);
        if (_nodes.Length > RetainedNodesMax)
        {
            _nodes = new CompiledJsonPathNode[RetainedNodesMax];
        }

        if (_text.Length > RetainedTextLength)
        {
            _text = new byte[RetainedTextLength];
        }
    }

    internal ReadOnlySpan<byte> TextOf(scoped in CompiledJsonPathNode node) => _text.AsSpan(node.First, node.Second);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal int Add(PathNodeKind kind, int first = 0, int second = 0, long number = 0)
    {
        if (_nodeCount == _nodes.Length)
        {
            Array.Resize(ref _nodes, _nodeCount * 2);
        }

        _nodes[_nodeCount] = new CompiledJsonPathNode { Kind = kind, Next = CompiledJsonPathNode.None, First = first, Second = second, Number = number };
        return _nodeCount++;
    }

    /// <summary>Records a syntax error in the JSON path, and returns false.</summary>
    internal bool Fail(int position, string reason)
    {
        (_errorPosition, _errorReason) = (position, reason);
        return false;
    }

    private static ReadOnlySpan<byte> PrefixOf(ReadOnlySpan<byte> text) => !IsLegacyText(text) ? default : text is [(byte)'.', ..] ? "$"u8 : "$."u8;
}
