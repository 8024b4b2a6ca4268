using System.Globalization;
using AkkaKv.Protocol;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.DataNode.Durability;

/// <summary>The quorum members that the configuration names. The master changes the actual member list step by step until it matches.</summary>
internal sealed class ConfiguredQuorumMembers(QuorumSettings settings)
{
    /// <summary>The declared quorum members' addresses, as <c>host:port</c>.</summary>
    public IReadOnlyList<string> Names { get; private set; } = [.. settings.Nodes.Select(node => node.ToString())];

    /// <summary>Replaces the configured list of quorum members. Returns the reason if the new list is refused, otherwise null.</summary>
    /// <param name="nodes">The members as <c>host:port</c>, separated by spaces.</param>
    /// <param name="mayLend">
    /// Whether the quorum may have one member fewer than its configured minimum, because the sentinels are swapping one of its replicas with another shard's.
    /// </param>
    public string? Change(string nodes, bool mayLend)
    {
        var problem = Read(nodes, mayLend, out var declared);
        Names = problem is null ? declared : Names;
        return problem;
    }

    /// <summary>Why an operator's new list would be refused; null if it would not.</summary>
    public string? FindProblem(string nodes) => Read(nodes, mayLend: false, out _);

    private string? Read(string nodes, bool mayLend, out List<string> declared)
    {
        declared = [];
        foreach (var word in nodes.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (!HostPort.TryParse(word, out var node))
            {
                return $"'{word}' is not host:port";
            }

            if (declared.Contains(node.ToString()))
            {
                return $"{node} is listed twice";
            }

            declared.Add(node.ToString());
        }

        if (settings.IsOn != declared.Count > 0)
        {
            return $"a quorum is turned {(settings.IsOn ? "off" : "on")} by akkakv.replication.quorum.nodes and a restart of all data nodes";
        }

        var isLending = mayLend && declared.Count >= Math.Max(Shard.LenderMembersMin, settings.NodesMin - 1);
        if (declared.Count < settings.NodesMin && settings.IsOn && !isLending)
        {
            return string.Create(
                CultureInfo.InvariantCulture, $"the quorum needs at least {settings.NodesMin} data nodes (akkakv.replication.quorum.min-nodes)");
        }

        return null;
    }
}
