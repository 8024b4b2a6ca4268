using System.Net;
using AkkaKv.Engine.Host;
using AkkaKv.Network;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>A dummy replica connection that discards all output.</summary>
internal sealed class NullReplicaConnection : IReplicaConnection, ISessionHost
{
    /// <inheritdoc/>
    public IPEndPoint RemoteEndPoint { get; } = new(IPAddress.Loopback, 0);

    /// <inheritdoc/>
    public bool IsUnix => false;

    /// <inheritdoc/>
    public bool IsTls => false;

    /// <inheritdoc/>
    public long UnsentBytes => 0;

    /// <inheritdoc/>
    public event Action? Drained
    {
        add { }
        remove { }
    }

    /// <inheritdoc/>
    public ConnectionBufferSizes Buffers => default;

    /// <inheritdoc/>
    public void CountMemoryIn(TrafficCounters other)
    {
    }

    /// <inheritdoc/>
    public void Send(OutputBuffer output) => output.Clear();

    /// <inheritdoc/>
    public void OutputReady()
    {
    }

    /// <inheritdoc/>
    public void CloseWhenSent()
    {
    }

    /// <inheritdoc/>
    public void Close()
    {
    }

    /// <inheritdoc/>
    public void Close(string reason)
    {
    }
}
