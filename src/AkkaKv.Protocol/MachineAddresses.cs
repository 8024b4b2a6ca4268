namespace AkkaKv.Protocol;

/// <summary>The ports of one machine of <c>akkakv start</c> that speak RESP.</summary>
/// <param name="DataNode">The data node, which takes only the cluster's certificates.</param>
/// <param name="Sentinel">The sentinel.</param>
/// <param name="Router">The port for applications.</param>
public sealed record MachineAddresses(HostPort DataNode, HostPort Sentinel, HostPort Router)
{
    /// <summary>Writes the reply that accepts an <see cref="OperatorRequest"/>.</summary>
    public static void Write(ReplyWriter reply, IReadOnlyList<MachineAddresses> machines)
    {
        reply.Array(machines.Count);
        foreach (var machine in machines)
        {
            reply.Array(3);
            reply.Bulk(machine.DataNode.ToString());
            reply.Bulk(machine.Sentinel.ToString());
            reply.Bulk(machine.Router.ToString());
        }
    }

    /// <summary>Reads the reply of <see cref="Write"/>, and leaves out what is no machine.</summary>
    public static List<MachineAddresses> Read(RespValue reply) => [.. reply.Items.Select(ReadOne).OfType<MachineAddresses>()];

    private static MachineAddresses? ReadOne(RespValue row) => row.Items.Count >= 3 && HostPort.TryParse(row[0].Text, out var dataNode)
        && HostPort.TryParse(row[1].Text, out var sentinel) && HostPort.TryParse(row[2].Text, out var router)
        ? new MachineAddresses(dataNode, sentinel, router)
        : null;
}
