namespace AkkaKv.Protocol;

/// <summary>
/// The ports by which a cluster knows the shard copies of one machine. Copy 0 has the machine's own port, such as 6380, and copy 2 is called 206380.
/// </summary>
/// <remarks>
/// No socket has such a port, so the name cannot be mistaken for another server's, and any program can reach a copy without knowing its cluster.
/// </remarks>
public static class CopyPorts
{
    /// <summary>How many copies one machine can have.</summary>
    public const int CopiesMax = 32;

    private const int Step = 100_000;

    /// <summary>The port of a copy behind a machine's port.</summary>
    public static int Of(int machinePort, int copy) => machinePort + (copy * Step);

    /// <summary>The number of the copy that a port names.</summary>
    public static int CopyOf(int port) => port / Step;

    /// <summary>The port of the socket behind which a copy is.</summary>
    public static int MachinePortOf(int port) => port % Step;

    /// <summary>Whether a number is a TCP port, or that of a copy.</summary>
    public static bool IsValid(long port) => port is > 0 and < CopiesMax * Step && MachinePortOf((int)port) is > 0 and <= ushort.MaxValue;

    /// <summary>The address of copy 0 of the machine that has the copy with this <c>host:port</c>.</summary>
    public static string MachineOf(string address) => HostPort.TryParse(address, out var copy) ? copy.WithCopy(0).ToString() : address;
}
