using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Sentinel.Requests;

/// <summary>Builds the reply to SENTINEL HELP from the table of subcommands.</summary>
internal static class SentinelHelp
{
    public static void Write(ReplyWriter reply)
    {
        var lines = new List<string> { "SENTINEL <subcommand> [<arg> [value] [opt] ...]. Subcommands are:" };
        foreach (var row in SentinelSubcommand.All)
        {
            if (row.Syntax is null)
            {
                continue;
            }

            lines.Add(row.Syntax);
            foreach (var line in row.Summary)
            {
                lines.Add(IsSyntax(line) ? line : "    " + line);
            }
        }
        reply.Array(lines.Count);
        foreach (var line in lines)
        {
            reply.SimpleString(Encoding.UTF8.GetBytes(line));
        }
    }

    // Whether a help line shows a command's syntax rather than its description. SENTINEL CONFIG and SENTINEL FAILOVER each have two forms but one table entry,
    // so the second form is stored among the description lines.
    private static bool IsSyntax(string line) =>
        line.StartsWith("CONFIG GET", StringComparison.Ordinal) || line.StartsWith("FAILOVER ", StringComparison.Ordinal);
}
