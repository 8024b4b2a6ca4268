using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Information;

/// <summary>Implements INFO: writes the requested sections in the same order as Redis.</summary>
/// <remarks>
/// Fields about forks, copy-on-write, the main thread, single I/O threads, prefetching and Valkey's scripting engines are left out, because they have no
/// meaning here. So are those that are not measured, such as active_clients, slowlog_commands_*, expired_*_active, rdb_saves_consecutive_failures,
/// replicas_waiting_psync and eventloop_duration_cmd_sum.
/// </remarks>
internal sealed class InfoCommand(
    Func<IClusterStatusSource?> getStatus, ReplicationInfoSection replicationInfoSection, PortAndTlsInfoFields portAndTlsInfoFields,
    ServerInfoSections serverInfoSections, StatisticsInfoSections statisticsInfoSections, MemoryInfoSection memoryInfoSection, FeedInfoSection feedInfoSection)
{
    private readonly (string Name, bool IsDefault, Action<CommandContext, InfoText> Write)[] _sections =
    [
        ("server", true, serverInfoSections.WriteServer),
        ("tls", true, portAndTlsInfoFields.WriteCertificates),
        ("clients", true, serverInfoSections.WriteClients),
        ("memory", true, memoryInfoSection.Write),
        ("persistence", true, serverInfoSections.WritePersistence),
        ("stats", true, statisticsInfoSections.WriteStatistics),
        ("feeds", true, feedInfoSection.Write),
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

        using var text = new ReplyText();
        var info = new InfoText(text);
        foreach ((string name, bool isDefault, Action<CommandContext, InfoText> write) in _sections)
        {
            if (IsAskedFor(context, name, isDefault))
            {
                write(context, info);
            }
        }

        context.Reply.Verbatim(text.Written, "txt"u8);
    }

    /// <summary>The text of INFO EVERYTHING. Needs neither a request nor a session.</summary>
    public string Everything(CommandContext context)
    {
        using var text = new ReplyText();
        var info = new InfoText(text);
        Array.ForEach(_sections, section => section.Write(context, info));
        return text.ToString();
    }

    private static bool IsAskedFor(CommandContext context, string section, bool isDefault)
    {
        for (int i = 1; i < context.Args.Count; i++)
        {
            if (Ascii.EqualsIgnoreCase(context.Args[i], section) || context.IsWord(i, "EVERYTHING"u8) || (isDefault && context.IsWord(i, "DEFAULT"u8))
                || (context.IsWord(i, "ALL"u8) && section != SearchInfoSections.Name))
            {
                return true;
            }
        }

        return isDefault && context.Args.Count == 1;
    }
}
