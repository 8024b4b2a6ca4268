using System.Net;
using System.Text;

namespace AkkaKv.Proof.Soak.Reporting;

/// <summary>Renders the soak test's Markdown report as one HTML page. It supports only the Markdown syntax that <see cref="MarkdownReport"/> writes.</summary>
internal static class HtmlReport
{
    private const string Style =
        "body{font:14px sans-serif;max-width:70em;margin:2em auto}table{border-collapse:collapse}td,th{border:1px solid #bbb;padding:2px 8px;text-align:left}";

    /// <summary>Converts a Markdown soak report into an HTML page.</summary>
    public static string Of(string markdown)
    {
        var html = new StringBuilder($"<!doctype html><meta charset=\"utf-8\"><title>AkkaKv soak</title><style>{Style}</style>\n");
        bool inTable = false;
        foreach (string line in markdown.Split('\n'))
        {
            if (line.StartsWith("|--", StringComparison.Ordinal))
            {
                continue;
            }

            bool isRow = line.StartsWith("| ", StringComparison.Ordinal);
            if (isRow != inTable)
            {
                html.Append(isRow ? "<table>\n" : "</table>\n");
            }

            string cell = isRow && !inTable ? "th" : "td";
            inTable = isRow;
            html.Append(isRow ? Row(line, cell)
                : line.StartsWith("## ", StringComparison.Ordinal) ? $"<h2>{Text(line[3..])}</h2>"
                : line.StartsWith("# ", StringComparison.Ordinal) ? $"<h1>{Text(line[2..])}</h1>"
                : line.StartsWith("- ", StringComparison.Ordinal) ? $"<li>{Text(line[2..])}</li>"
                : line.Length > 0 ? $"<p>{Text(line)}</p>" : "").Append('\n');
        }
        return html.ToString();
    }

    private static string Row(string line, string cell) =>
        $"<tr>{string.Concat(line.Trim('|', ' ').Replace("\\|", "\u0001").Split(" | ")
            .Select(text => $"<{cell}>{Text(text.Replace('\u0001', '|'))}</{cell}>"))}</tr>";

    private static string Text(string text)
    {
        string encoded = WebUtility.HtmlEncode(text);
        return string.Concat(encoded.Split("**").Select((part, i) => i % 2 == 1 ? $"<b>{part}</b>" : part))
            .Replace("`", "", StringComparison.Ordinal);
    }
}
