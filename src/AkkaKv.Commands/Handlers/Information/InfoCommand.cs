using System.Text;
using AkkaKv.Definitions;

namespace AkkaKv.Commands.Handlers.Information;

/// <summary>Implements INFO: writes the requested sections in the same order as Redis.</summary>
internal sealed class InfoCommand(
    Func<IClusterStatusSource?> getStatus, ReplicationInfoSection replicationInfoSection, PortAndTlsInfoFields portAndTlsInfoFields,
    ServerInfoSections serverInfoSections, StatisticsInfoSections statisticsInfoSections, MemoryInfoSection memoryInfoSection)
{
    private readonly (string Name, bool IsDefault, Action<CommandContext, InfoText> Write)[] _sections =
    [
        ("server", true, serverInfoSections.WriteServer),
        ("tls", true, portAndTlsInfoFields.WriteCertificates),
        ("clients", true, serverInfoSections.WriteClients),
        ("memory", true, memoryInfoSection.Write),
        ("persistence", true, serverInfoSections.WritePersistence),
        ("stats", true, statisticsInfoSections.WriteStatistics),
        ("replication", true, replicationInfoSection.Write),
        ("cpu", true, serverInfoSections.WriteProcessor),
        ("modules", true, ServerInfoSections.WriteModules),
        ("commandstats", false, StatisticsInfoSections.WriteCommands),
        ("errorstats", true, StatisticsInfoSections.WriteErrors),
        ("latencystats", false, StatisticsInfoSections.WriteLatencies),
        ("cluster", true, serverInfoSections.WriteCluster),
        ("keyspace", true, serverInfoSections.WriteKeyspace),
        (SearchInfoSections.Name, false, SearchInfoSections.Write),
    ];

    public void Run(CommandContext context)
    {
        if (context.Args.Count == 2 && Ascii.EqualsIgnoreCase(context.Args[1], IClusterStatusSource.Section) && getStatus() is { } status)
        {
            context.Reply.Verbatim(Encoding.UTF8.GetBytes(status.Describe(isRedacted: false)), "txt"u8);
            return;
        }

        var chosen = new bool[_sections.Length];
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
    public string Everything(CommandContext context)
    {
        var chosen = new bool[_sections.Length];
        Array.Fill(chosen, true);
        return Write(context, chosen);
    }

    private string Write(CommandContext context, bool[] chosen)
    {
        var text = new InfoText();
        for (int i = 0; i < _sections.Length; i++)
        {
            if (chosen[i])
            {
                _sections[i].Write(context, text);
            }
        }

        return text.ToString();
    }

    private void Choose(bool[] chosen, Func<(string Name, bool IsDefault, Action<CommandContext, InfoText> Write), bool> condition)
    {
        for (int i = 0; i < _sections.Length; i++)
        {
            chosen[i] |= condition(_sections[i]);
        }
    }
}
