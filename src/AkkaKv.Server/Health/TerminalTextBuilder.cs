using System.Text;

namespace AkkaKv.Server.Health;

/// <summary>Lines for a terminal: wrapped paragraphs and aligned tables.</summary>
internal sealed class TerminalTextBuilder(int width)
{
    private readonly List<string> _lines = [];

    public int LineCount => _lines.Count;

    /// <summary>
    /// Adds a line of terminal output. Control characters are replaced by spaces, so that names received from other processes cannot inject terminal escape
    /// sequences.
    /// </summary>
    public void Line(string text = "") => _lines.Add(string.Concat(text.Select(letter => char.IsControl(letter) ? ' ' : letter)).TrimEnd());

    /// <summary>Adds a label followed by word-wrapped text. Continuation lines are indented by the label's length.</summary>
    public void Paragraph(string label, string text)
    {
        var line = new StringBuilder(label);
        foreach (var word in text.Split(' '))
        {
            if (line.Length > label.Length && line.Length + word.Length > width)
            {
                Line(line.ToString());
                line.Clear().Append(' ', label.Length);
            }

            line.Append(word).Append(' ');
        }

        Line(line.ToString());
    }

    public void Table(List<string[]> rows)
    {
        int[] widths = [.. rows[0].Select((_, column) => rows.Max(row => row[column].Length))];
        foreach (var row in rows)
        {
            Line(string.Join("  ", row.Select((cell, column) => cell.PadRight(widths[column]))));
        }
    }

    public override string ToString() => string.Join(Environment.NewLine, _lines).TrimEnd();
}
