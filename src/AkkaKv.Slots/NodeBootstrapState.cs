using System.Globalization;

namespace AkkaKv.Slots;

/// <summary>A data node's own state during a manual cluster bootstrap. Nodes exchange it as one line of text.</summary>
/// <param name="Node">The node's address.</param>
/// <param name="BusPort">The cluster port, on which the nodes will talk to each other.</param>
/// <param name="Stamp">The version of the node's bootstrap state; a larger stamp is newer.</param>
/// <param name="Slots">The slots assigned to the node.</param>
/// <param name="MasterId">The id of the master that the node will replicate; empty for none.</param>
/// <param name="ShardName">The node's shard in an existing cluster; empty if it has none yet.</param>
public sealed record NodeBootstrapState(ShardNode Node, int BusPort, long Stamp, IReadOnlyList<SlotRange> Slots, string MasterId, string ShardName = "")
{
    private const string None = "-";

    /// <summary>Parses a node's bootstrap state from the line that <see cref="ToString"/> wrote.</summary>
    /// <exception cref="FormatException">The line is not a valid bootstrap state of a node.</exception>
    public static NodeBootstrapState Parse(string line)
    {
        var parts = line.Split(' ');
        if (parts.Length != 7 || parts[0].Length == 0)
        {
            throw new FormatException($"'{line}' is not a valid node line.");
        }

        try
        {
            var port = int.Parse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture);
            var busPort = int.Parse(parts[2], NumberStyles.None, CultureInfo.InvariantCulture);
            var slots = parts[4] == None ? [] : parts[4].Split(',').Select(SlotRange.Parse).ToList();
            if (port is < 1 or > ushort.MaxValue || busPort > ushort.MaxValue || slots.Exists(range => range.First > range.Last || range.Last >= KeySlot.Count))
            {
                throw new FormatException($"'{line}' is not a valid node line.");
            }

            return new NodeBootstrapState(
                new ShardNode(parts[0], port), busPort, long.Parse(parts[3], NumberStyles.None, CultureInfo.InvariantCulture), slots,
                parts[5] == None ? "" : parts[5], parts[6] == None ? "" : parts[6]);
        }
        catch (OverflowException problem)
        {
            throw new FormatException($"'{line}' is not a valid node line.", problem);
        }
    }

    /// <inheritdoc/>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Node.Host} {Node.Port} {BusPort} {Stamp} {(Slots.Count == 0 ? None : string.Join(',', Slots))} {(MasterId.Length == 0 ? None : MasterId)} "
            + $"{(ShardName.Length == 0 ? None : ShardName)}");
}
