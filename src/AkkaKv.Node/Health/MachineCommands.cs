namespace AkkaKv.Node.Health;

/// <summary>The commands that the status suggests in a cluster of <c>akkakv start</c>. No machine knows another's directory, so DIR stands for it.</summary>
internal static class MachineCommands
{
    /// <summary>Starts a machine. If its disk is missing, this fails instead of founding a second cluster.</summary>
    public const string Start = "akkakv start --data-dir DIR --no-new-cluster";

    private const string RedisCli = "redis-cli";

    /// <summary>Joins a new machine through one that runs.</summary>
    public static string Join(ObservedCluster cluster)
    {
        var member = cluster.Machines.FirstOrDefault(machine => !machine.IsDown)?.Outlook.Host ?? "MACHINE";
        return $"akkakv start --data-dir DIR --advertise ADDRESS --join {HealthFinding.Quote(member)} --token-file join-token";
    }

    /// <summary>Makes a finding's commands those of <c>akkakv cli</c>, and says what they need. Only members reach a data node.</summary>
    public static HealthFinding Translate(HealthFinding finding, ObservedCluster cluster)
    {
        string[] commands = [.. finding.Commands.OfType<string>()];
        if (commands.Length == 0 || !commands[0].StartsWith(RedisCli, StringComparison.Ordinal))
        {
            return finding;
        }

        var need = FindDataNode(commands[0]) is null ? "It needs the password in REDISCLI_AUTH." : "Run it on any machine, with its directory for DIR.";
        return finding with
        {
            Advice = $"{finding.Advice} {need}",
            Commands = [.. commands.Select(command => "akkakv cli" + AddDirectory(command)[RedisCli.Length..])],
        };

        string? FindDataNode(string command) => cluster.Roster.Select(machine => machine.DataAddress)
            .Concat(cluster.Shards.SelectMany(shard => shard.Nodes).Select(node => node.Address)).Select(address => HealthFinding.RedisCli(address))
            .FirstOrDefault(start => start is not null && command.StartsWith(start, StringComparison.Ordinal));

        string AddDirectory(string command) => FindDataNode(command) is { } start
            ? command.Insert(start.Length, "--data-dir DIR ")
            : command;
    }
}
