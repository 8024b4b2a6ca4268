using System.Text;

namespace AkkaKv.Scripting.Compatibility;

/// <summary>A set of edits to Lua source code, which can be added in any order and are applied together.</summary>
internal sealed class LuaSourceEdits
{
    private readonly List<SourceTextEdit> _edits = [];

    /// <summary>Puts <paramref name="text"/> before the byte at <paramref name="position"/>.</summary>
    public void Insert(int position, string text) => _edits.Add(new SourceTextEdit(position, position, () => text, _edits.Count));

    /// <summary>
    /// Like <see cref="Insert"/>, but the new text goes in front of any text already inserted at the same position. Used to put an outer wrapper around code
    /// that may already have one.
    /// </summary>
    public void InsertOutside(int position, string text) => InsertOutside(position, () => text);

    /// <summary>The same for a text that depends on source code which is yet to be parsed.</summary>
    public void InsertOutside(int position, Func<string> text) => _edits.Add(new SourceTextEdit(position, position, text, -_edits.Count));

    /// <summary>Replaces the source bytes from <paramref name="start"/> up to, but excluding, <paramref name="end"/>.</summary>
    public void Replace(int start, int end, string text) => _edits.Add(new SourceTextEdit(start, end, () => text, _edits.Count));

    /// <summary>Applies all edits to the source and returns the resulting text.</summary>
    public byte[] Apply(ReadOnlySpan<byte> source, string before, string after)
    {
        // Of two edits at the same position, the insertion comes first.
        _edits.Sort((left, right) => left.Start != right.Start ? left.Start.CompareTo(right.Start)
            : left.End != right.End ? left.End.CompareTo(right.End) : left.Order.CompareTo(right.Order));
        var result = new MemoryStream(source.Length + source.Length / 4 + before.Length + after.Length);
        result.Write(Encoding.Latin1.GetBytes(before));
        int position = 0;
        foreach (SourceTextEdit edit in _edits)
        {
            result.Write(source[position..edit.Start]);
            result.Write(Encoding.Latin1.GetBytes(edit.Text()));
            position = edit.End;
        }

        result.Write(source[position..]);
        result.Write(Encoding.Latin1.GetBytes(after));
        return result.ToArray();
    }

    private readonly record struct SourceTextEdit(int Start, int End, Func<string> Text, int Order);
}
