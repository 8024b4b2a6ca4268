using System.Globalization;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Server.Administration;

/// <summary>A line of CLUSTER NODES.</summary>
/// <param name="Id">The node's id.</param>
/// <param name="Address">The node's announced address.</param>
/// <param name="Flags">The node's flags in CLUSTER NODES.</param>
/// <param name="MasterId">The id of the master of the node's shard, which may be the node itself.</param>
/// <param name="Slots">The slots that the node serves as a master.</param>
internal sealed record ClusterNodesEntry(string Id, HostPort Address, string[] Flags, string MasterId, IReadOnlyList<SlotRange> Slots)
{
    /// <summary>Whether this line of CLUSTER NODES describes the node that answered the command (the <c>myself</c> flag).</summary>
    public bool IsMyself => Flags.Contains("myself");

    /// <summary>Whether the node is its shard's master.</summary>
    public bool IsMaster => MasterId == Id;

    /// <summary>Whether the sentinels see the node as down.</summary>
    public bool IsDown => Flags.Contains("fail");

    /// <summary>The number of slots that the node serves.</summary>
    public int SlotCount => Slots.Sum(range => range.Count);

    /// <summary>Asks a node for its list of all nodes.</summary>
    /// <exception cref="AdminException">The node cannot be asked, or its reply is no such list.</exception>
    public static async Task<List<ClusterNodesEntry>> AskAsync(AdminSession session, HostPort node)
    {
        string text = (await session.CallAsync(node, "CLUSTER", "NODES").ConfigureAwait(false)).Text;
        var unexpected = new AdminException($"{node}: its reply to CLUSTER NODES is not a list of nodes. Check the address");
        try
        {
            List<ClusterNodesEntry> nodes = [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Parse)];
            if (nodes.Count == 1)
            {
                // A router shows itself as the only node, but refuses this.
                await session.CallAsync(node, "CLUSTER", "MYID").ConfigureAwait(false);
            }

            return nodes.Count > 0 ? nodes : throw unexpected;
        }
        catch (Exception e) when (e is IndexOutOfRangeException or ArgumentException or FormatException or OverflowException)
        {
            throw unexpected;
        }
    }

    /// <summary>Asks a node for its own line of CLUSTER NODES.</summary>
    public static async Task<ClusterNodesEntry> AskItselfAsync(AdminSession session, HostPort node) =>
        (await AskAsync(session, node).ConfigureAwait(false)).First(one => one.IsMyself);

    /// <summary>Returns those of the given slots that this node owns.</summary>
    public List<SlotRange> Owned(IEnumerable<SlotRange> slots) => SlotRange.Join(
        slots.SelectMany(_ => Slots, (some, own) => new SlotRange(Math.Max(some.First, own.First), Math.Min(some.Last, own.Last)))
            .Where(both => both.Count > 0));

    private static ClusterNodesEntry Parse(string line)
    {
        string[] words = line.Split(' ');

        // In CLUSTER NODES an IPv6 address has no brackets.
        string address = words[1].Split('@')[0];
        int colon = address.LastIndexOf(':');
        return new ClusterNodesEntry(
            words[0], new HostPort(address[..colon], int.Parse(address[(colon + 1)..], CultureInfo.InvariantCulture)), words[2].Split(','),
            words[3] == "-" ? words[0] : words[3],
            [.. words[8..].Where(word => !word.StartsWith('[')).Select(SlotRange.Parse)]);
    }
}
