using System.Collections.Concurrent;
using AkkaKv.Client;
using AkkaKv.Cluster;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Host;

/// <summary>A sentinel's RESP connection to a data node. Each command has a tag, which is passed to the monitor with its reply.</summary>
internal sealed class MonitoredNodeConnection : RespClientConnection
{
    /// <summary>
    /// The most bytes of unparsed input that a sentinel buffers from a data node. No valid reply comes close, so a peer that exceeds the limit is not a data
    /// node.
    /// </summary>
    private const int UnreadMax = 4 * 1024 * 1024;

    private readonly int _link;
    private readonly IMailbox _monitor;
    private readonly ConcurrentQueue<SentCommandPurpose> _awaited = new();
    private volatile bool _isDropped;

    public MonitoredNodeConnection(ConnectedSocket connected, TrafficCounters traffic, int link, IMailbox monitor)
        : base(connected, traffic, UnreadMax)
    {
        _link = link;
        _monitor = monitor;
    }

    /// <summary>Sends one command to the data node.</summary>
    public void SendCommand(SentCommandPurpose tag, IReadOnlyList<string> arguments)
    {
        _awaited.Enqueue(tag);
        SendCommands(arguments.ToArray());
    }

    /// <summary>Closes the connection to the data node without notifying the sentinel's monitor, which has already discarded the connection.</summary>
    public void Drop()
    {
        _isDropped = true;
        Close();
    }

    /// <inheritdoc/>
    protected override bool OnInput()
    {
        while (TryReadReply(out var value))
        {
            if (IsMessage(value))
            {
                if (!_isDropped)
                {
                    _monitor.Post(new RedisHelloArrived(value[2].Text));
                }

                continue;
            }
            // An unsolicited reply would misalign all later ones, so it closes the link like any other protocol error.
            if (!_awaited.TryDequeue(out var tag))
            {
                Close();
                return false;
            }
            if (!_isDropped)
            {
                _monitor.Post(new MonitorLinkReply(_link, tag, value));
            }
        }

        return !IsClosed;
    }

    /// <summary>Whether the value is a message on the hello channel, the only one that a sentinel subscribes to.</summary>
    private static bool IsMessage(RespValue value) =>
        value is { Kind: RespKind.Array, Items.Count: 3 } && value[0].Text == "message" && value[1].Text == RedisSentinelHello.Channel;

    /// <inheritdoc/>
    protected override void OnClosed()
    {
        if (!_isDropped)
        {
            _monitor.Post(new MonitorLinkClosed(_link));
        }
    }
}
