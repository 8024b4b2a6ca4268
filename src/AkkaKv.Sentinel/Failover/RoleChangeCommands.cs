using AkkaKv.Protocol;
using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Failover;

/// <summary>
/// The commands with which a sentinel changes an instance's role, as in Redis Sentinel. One transaction sets the role, tries CONFIG REWRITE, and disconnects
/// all clients so that they look up the master again. INFO is sent right after it, so that the sentinel learns the result without waiting for the next poll.
/// </summary>
internal static class RoleChangeCommands
{
    public static void BecomeMaster(InstanceLink link) => Send(link, "NO", "ONE", disconnects: true);

    /// <summary>
    /// Sends SLAVEOF NO ONE to a node that is already the master. Its clients are not disconnected, because they are connected to the right node.
    /// </summary>
    public static void RemainMaster(InstanceLink link) => Send(link, "NO", "ONE", disconnects: false);

    public static void Follow(InstanceLink link, HostPort master) =>
        Send(link, master.Host, master.Port.ToString(System.Globalization.CultureInfo.InvariantCulture), disconnects: true);

    /// <summary>
    /// Sends FAILOVER, so that the master waits until the replica has caught up and hands over its role. After a timeout the master keeps its role.
    /// </summary>
    public static void HandOver(InstanceLink master, HostPort replica, long pauseMaxMs) => master.Send(
        SentCommandPurpose.Handover,
        "FAILOVER",
        "TO",
        replica.Host,
        replica.Port.ToString(System.Globalization.CultureInfo.InvariantCulture),
        "TIMEOUT",
        pauseMaxMs.ToString(System.Globalization.CultureInfo.InvariantCulture));

    /// <summary>
    /// Disconnects an instance's clients, so that they look up the master again. This is also needed after a master has handed over its role with FAILOVER,
    /// which leaves its clients connected.
    /// </summary>
    public static void DisconnectClients(InstanceLink link)
    {
        link.Send(SentCommandPurpose.Discard, "CLIENT", "KILL", "TYPE", "normal");
        link.Send(SentCommandPurpose.Discard, "CLIENT", "KILL", "TYPE", "pubsub");
    }

    /// <summary>Makes a replica close its link to its master.</summary>
    public static void DisconnectMaster(InstanceLink link) => link.Send(SentCommandPurpose.Discard, "CLIENT", "KILL", "TYPE", "master");

    // Sends the transaction that changes an instance's role. It uses SLAVEOF, because servers older than Redis 5 do not know REPLICAOF.
    private static void Send(InstanceLink link, string host, string port, bool disconnects)
    {
        link.Send(SentCommandPurpose.Discard, "MULTI");
        link.Send(SentCommandPurpose.Discard, "SLAVEOF", host, port);
        // CONFIG REWRITE fails inside the transaction on an instance without a configuration file, which is expected and harmless.
        link.Send(SentCommandPurpose.Discard, "CONFIG", "REWRITE");
        if (disconnects)
        {
            DisconnectClients(link);
        }

        link.Send(SentCommandPurpose.RoleChange, "EXEC");
        link.RequestInfo();
    }
}
