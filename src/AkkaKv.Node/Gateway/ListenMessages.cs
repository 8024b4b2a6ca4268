using System.Net;

namespace AkkaKv.Node.Gateway;

/// <summary>Asks an actor to open its ports; answered with <see cref="Listening"/> or a failure.</summary>
public sealed record Listen
{
    /// <summary>The message.</summary>
    public static Listen Instance { get; } = new();
}

/// <summary>Tells the gateway that the node has loaded its data; answered with itself.</summary>
public sealed record DataLoaded
{
    /// <summary>The message.</summary>
    public static DataLoaded Instance { get; } = new();
}

/// <summary>The port is open.</summary>
/// <param name="EndPoint">The bound address, with the actual port if port 0 was requested; null if there is only a Unix socket.</param>
public sealed record Listening(IPEndPoint? EndPoint);
