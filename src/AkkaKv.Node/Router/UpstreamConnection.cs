using AkkaKv.Network;

namespace AkkaKv.Node.Router;

/// <summary>The router's connection to the master on behalf of one client.</summary>
internal sealed class UpstreamConnection(ConnectedSocket connected, TrafficCounters traffic, IUpstreamOwner owner) : TcpConnection(connected, traffic)
{
    /// <summary>What has arrived and is not taken yet.</summary>
    public ReadOnlySpan<byte> Unread => Buffer.AsSpan(InputStart, InputEnd - InputStart);

    /// <summary>So many bytes of it are done with.</summary>
    public void Take(int count) => InputStart += count;

    /// <summary>Goes on reading replies after the client has caught up.</summary>
    public void Resume() => ContinueReceiving();

    /// <inheritdoc/>
    protected override bool OnInput() => owner.OnUpstreamInput(this);

    /// <inheritdoc/>
    protected override void OnClosed() => owner.OnUpstreamClosed(this);

    /// <inheritdoc/>
    protected override void OnDrained() => owner.OnUpstreamDrained();
}
