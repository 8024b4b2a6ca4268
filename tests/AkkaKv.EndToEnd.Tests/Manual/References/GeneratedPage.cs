using System.Text;
using System.Text.RegularExpressions;

namespace AkkaKv.EndToEnd.Tests.Manual.References;

/// <summary>Builds the Markdown of a generated reference page.</summary>
internal sealed class GeneratedPage
{
    private readonly StringBuilder _text = new();

    public GeneratedPage(string title, string source) =>
        _text.Append($"<!-- Generated from {source} by {nameof(GeneratedReferenceTests)}. Do not edit. -->\n\n# {title}\n");

    /// <summary>Formats text as code; empty text stays empty.</summary>
    public static string Code(string text) => text.Length == 0 ? "" : $"`{text}`";

    /// <summary>Escapes the characters of plain text that Markdown would interpret, except inside code spans.</summary>
    public static string Plain(string text) => Regex.Replace(text, @"`[^`]*`|[*<\[$]", found => found.Length == 1 ? $@"\{found.Value}" : found.Value);

    public void Heading(string title) => Paragraph($"## {title}");

    public void Paragraph(string markdown) => _text.Append('\n').Append(markdown.ReplaceLineEndings("\n")).Append('\n');

    public void Verbatim(string text) => Paragraph($"```text\n{text}\n```");

    /// <summary>Adds a table, unless it has no rows. Columns that are empty in all rows are left out.</summary>
    public void Table(string[] header, IEnumerable<string[]> rows)
    {
        string[][] body = [.. rows];
        int[] columns = [.. Enumerable.Range(0, header.Length).Where(column => body.Any(row => row[column].Length > 0))];
        if (columns.Length == 0)
        {
            return;
        }

        string Line(string[] cells) => $"| {string.Join(" | ", columns.Select(column => cells[column].Replace("|", @"\|")))} |";
        Paragraph(string.Join('\n', [Line(header), "|" + string.Concat(columns.Select(_ => "---|")), .. body.Select(Line)]));
    }

    public override string ToString() => _text.ToString();
}
