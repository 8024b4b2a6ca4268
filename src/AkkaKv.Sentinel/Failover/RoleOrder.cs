using AkkaKv.Protocol;

namespace AkkaKv.Sentinel;

/// <summary>
/// The command sequence by which Redis Sentinel changes an instance's role: in one transaction the new role, an attempt to write it into
/// the instance's configuration, and the end of all client connections, so that clients look again for who is master. INFO follows on
/// the same link, so that the effect is known one round trip later instead of at the next poll.
/// </summary>
internal static class RoleOrder
{
    public static void BecomeMaster(InstanceLink link) => Send(link, "NO", "ONE", disconnects: true);

    /// <summary>To one that has become the master before anybody ordered it: the clients that it has found by now may stay.</summary>
    public static void RemainMaster(InstanceLink link) => Send(link, "NO", "ONE", disconnects: false);

    public static void Follow(InstanceLink link, HostPort master) =>
        Send(link, master.Host, master.Port.ToString(System.Globalization.CultureInfo.InvariantCulture), disconnects: true);

    /// <summary>The master waits until that replica has everything, and lets it take over; if that takes too long it goes on itself.</summary>
    public static void HandOver(InstanceLink master, HostPort replica, long pauseMaxMs) => master.Send(
        CommandTag.Handover,
        "FAILOVER",
        "TO",
        replica.Host,
        replica.Port.ToString(System.Globalization.CultureInfo.InvariantCulture),
        "TIMEOUT",
        pauseMaxMs.ToString(System.Globalization.CultureInfo.InvariantCulture));

    /// <summary>Clients look for the master when their connection ends. Whoever gave its role away itself still has them.</summary>
    public static void DisconnectClients(InstanceLink link)
    {
        link.Send(CommandTag.Discard, "CLIENT", "KILL", "TYPE", "normal");
        link.Send(CommandTag.Discard, "CLIENT", "KILL", "TYPE", "pubsub");
    }

    // SLAVEOF and not REPLICAOF: servers older than Redis 5 know no other name.
    private static void Send(InstanceLink link, string host, string port, bool disconnects)
    {
        link.Send(CommandTag.Discard, "MULTI");
        link.Send(CommandTag.Discard, "SLAVEOF", host, port);
        // Fails inside the transaction on an instance without a configuration file; that is expected and harmless.
        link.Send(CommandTag.Discard, "CONFIG", "REWRITE");
        if (disconnects)
            DisconnectClients(link);
        link.Send(CommandTag.RoleChange, "EXEC");
        link.RequestInfo();
    }
}
