using System.Net;

namespace AkkaKv.Node.LifeCycle;

/// <summary>Asks an actor to open its ports; answered with <see cref="PortsOpened"/> or a failure.</summary>
public sealed record OpenPortsRequest
{
    /// <summary>The shared instance of the <see cref="OpenPortsRequest"/> message.</summary>
    public static OpenPortsRequest Instance { get; } = new();
}

/// <summary>
/// Notifies the gateway (the data node's client port) that the node has loaded its data. The gateway acknowledges by sending this message back.
/// </summary>
public sealed record DataLoaded
{
    /// <summary>The shared instance of the <see cref="DataLoaded"/> message.</summary>
    public static DataLoaded Instance { get; } = new();
}

/// <summary>An actor's answer to <see cref="OpenPortsRequest"/>: its ports are open.</summary>
/// <param name="EndPoint">The bound address, with the actual port if port 0 was requested; null if there is only a Unix socket.</param>
public sealed record PortsOpened(IPEndPoint? EndPoint);
