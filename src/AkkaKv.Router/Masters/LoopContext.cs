using AkkaKv.Network.Channels;
using AkkaKv.Node.Operations;
using AkkaKv.Platform;

namespace AkkaKv.Router.Masters;

/// <summary>What the connections to masters know of their <see cref="RouterLoop"/>: its time, its shards, and how to wake its clients.</summary>
internal abstract class LoopContext
{
    /// <summary>A request waits this long for a connection to its master even if the router is configured not to wait at all.</summary>
    private const long ConnectMinMs = 100;

    private readonly IClock _clock;
    private readonly List<MasterConnection> _dueConnections = [];

    protected LoopContext(IRouterHost host, RouterSharedState common, IClock clock, bool hasShards)
    {
        (Host, Common, _clock) = (host, common, clock);
        Shards = new ShardRoutingTable(this, hasShards);
    }

    public IRouterHost Host { get; }

    public RouterSharedState Common { get; }

    public RouterLimits Limits => Common.Limits;

    public ShardRoutingTable Shards { get; }

    public RouterStatistics Statistics { get; } = new();

    public MasterReportedSettings Settings { get; set; } = MasterReportedSettings.Default;

    public long NowNanoseconds { get; private set; }

    public long NowMs { get; private set; }

    /// <inheritdoc cref="RouterLoop.ClientCount"/>
    public abstract int ClientCount { get; }

    protected bool HasDueConnections => _dueConnections.Count > 0;

    /// <summary>The time now, whereas <see cref="NowNanoseconds"/> may be from before an input has arrived.</summary>
    public long ReadClock() => _clock.Nanoseconds;

    /// <inheritdoc cref="RouterLoop.Begin"/>
    public void Begin()
    {
        NowNanoseconds = _clock.Nanoseconds;
        NowMs = NowNanoseconds / 1_000_000;
    }

    /// <summary>Whether a wait for a master has lasted for <c>park-timeout</c>.</summary>
    public bool HasWaitedTooLong(long sinceMs) => NowMs - sinceMs >= Math.Max(Limits.ParkTimeoutMs, ConnectMinMs);

    public void Schedule(MasterConnection connection) => _dueConnections.Add(connection);

    /// <summary>Rechecks all clients after a change of the masters.</summary>
    public abstract void WakeAll();

    /// <summary>Schedules a waiting client to be processed again at the loop's next tick.</summary>
    public abstract void ReviewAtTick(IWaitingClient client);

    protected void FlushConnections()
    {
        using (ChannelSendBatch.Begin(keepsOrder: false))
        {
            foreach (var connection in _dueConnections)
            {
                connection.Flush();
            }
        }

        _dueConnections.Clear();
    }
}
