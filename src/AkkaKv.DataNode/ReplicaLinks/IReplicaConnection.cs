using System.Net;
using AkkaKv.Network;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>A replica's connection, as used by the actor that sends it the replication stream. Thread-safe.</summary>
internal interface IReplicaConnection
{
    /// <summary>The address that the replica connects from.</summary>
    IPEndPoint RemoteEndPoint { get; }

    /// <summary>Whether the replica connects by a Unix socket, as <c>redis-cli --rdb</c> may, and so has no address.</summary>
    bool IsUnix { get; }

    /// <summary>Whether the replica is connected over TLS. If so, the listening port that a Redis replica announces is its TLS port.</summary>
    bool IsTls { get; }

    /// <summary>The replica's address as it appears in log messages.</summary>
    string PeerName => IsUnix ? UnixName : RemoteEndPoint.ToString();

    /// <summary>What Redis shows as the address of a replica that comes by a Unix socket.</summary>
    const string UnixName = "/unixsocket";

    /// <summary>The bytes queued for the replica but not yet sent.</summary>
    long UnsentBytes { get; }

    /// <summary>Raised on the sending thread whenever all queued bytes have been sent.</summary>
    event Action? Drained;

    /// <summary>From now on, counts the replica connection's buffer memory in <paramref name="other"/> instead of as client memory.</summary>
    void CountMemoryIn(TrafficCounters other);

    /// <summary>Queues everything in <paramref name="output"/> for the replica, and empties that buffer.</summary>
    void Send(OutputBuffer output);

    /// <summary>Closes the replica's connection once all queued bytes have been sent.</summary>
    void CloseWhenSent();

    /// <summary>Closes the replica's connection without sending the queued bytes.</summary>
    void Close();
}
