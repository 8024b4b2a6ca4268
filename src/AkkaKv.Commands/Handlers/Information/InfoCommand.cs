using System.Text;
using AkkaKv.Definitions;

namespace AkkaKv.Commands.Handlers.Information;

/// <summary>Implements INFO: writes the requested sections in the same order as Redis.</summary>
internal static class InfoCommand
{
    private static readonly (string Name, bool IsDefault, Action<CommandContext, InfoText> Write)[] Sections =
    [
        ("server", true, ServerInfoSections.WriteServer),
        ("tls", true, PortAndTlsInfoFields.WriteCertificates),
        ("clients", true, ServerInfoSections.WriteClients),
        ("memory", true, MemoryInfoSection.Write),
        ("persistence", true, ServerInfoSections.WritePersistence),
        ("stats", true, StatisticsInfoSections.WriteStatistics),
        ("replication", true, ReplicationInfoSection.Write),
        ("cpu", true, ServerInfoSections.WriteProcessor),
        ("modules", true, ServerInfoSections.WriteModules),
        ("commandstats", false, StatisticsInfoSections.WriteCommands),
        ("errorstats", true, StatisticsInfoSections.WriteErrors),
        ("latencystats", false, StatisticsInfoSections.WriteLatencies),
        ("cluster", true, ServerInfoSections.WriteCluster),
        ("keyspace", true, ServerInfoSections.WriteKeyspace),
        (SearchInfoSections.Name, false, SearchInfoSections.Write),
    ];

    public static void Run(CommandContext context)
    {
        if (context.Args.Count == 2 && Ascii.EqualsIgnoreCase(context.Args[1], IClusterStatusSource.Section) && context.Engine.Status is { } status)
        {
            context.Reply.Verbatim(Encoding.UTF8.GetBytes(status.Describe(isRedacted: false)), "txt"u8);
            return;
        }

        var chosen = new bool[Sections.Length];
        if (context.Args.Count == 1)
        {
            Choose(chosen, section => section.IsDefault);
        }

        for (int i = 1; i < context.Args.Count; i++)
        {
            string asked = Encoding.Latin1.GetString(context.Args[i]).ToLowerInvariant();
            switch (asked)
            {
                case "default":
                    Choose(chosen, section => section.IsDefault);
                    break;
                case "all" or "everything":
                    Choose(chosen, section => asked == "everything" || section.Name != SearchInfoSections.Name);
                    break;
                default:
                    Choose(chosen, section => section.Name == asked);
                    break;
            }
        }

        context.Reply.Verbatim(Encoding.UTF8.GetBytes(Write(context, chosen)), "txt"u8);
    }

    /// <summary>The text of INFO EVERYTHING. Needs neither a request nor a session.</summary>
    public static string Everything(CommandContext context)
    {
        var chosen = new bool[Sections.Length];
        Array.Fill(chosen, true);
        return Write(context, chosen);
    }

    private static string Write(CommandContext context, bool[] chosen)
    {
        var text = new InfoText();
        for (int i = 0; i < Sections.Length; i++)
        {
            if (chosen[i])
            {
                Sections[i].Write(context, text);
            }
        }

        return text.ToString();
    }

    private static void Choose(bool[] chosen, Func<(string Name, bool IsDefault, Action<CommandContext, InfoText> Write), bool> condition)
    {
        for (int i = 0; i < Sections.Length; i++)
        {
            chosen[i] |= condition(Sections[i]);
        }
    }
}
