using AkkaKv.Definitions;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.DataNode;

/// <summary>The settings and services that all parts of a data node share.</summary>
/// <param name="Settings">The settings that the node was started with.</param>
/// <param name="Machine">The node's clock, disk and network.</param>
/// <param name="Log">The keyspace's log.</param>
/// <param name="Traffic">Counts the bytes on the node's sockets.</param>
/// <param name="Shell">The actor that runs the node.</param>
internal sealed record DataNodeContext(NodeSettings Settings, MachineServices Machine, ILog Log, TrafficCounters Traffic, IDataNodeHost Shell)
{
    /// <summary>Provides the cluster's status for operators.</summary>
    public IClusterStatusSource? Status { get; init; }

    /// <summary>The mailbox for keyspace work that has a reserved share of the time.</summary>
    public ReservedWorkQueue Reserved { get; } = new(Shell.Keyspace, Machine.Clock);

    /// <summary>Monotonic milliseconds, for timeouts.</summary>
    public long MonotonicMs => Machine.Clock.MonotonicMs;

    /// <summary>The name of the node's shard, by which the sentinels know its master.</summary>
    public string ShardName => Settings.Replication.MasterName;

    /// <summary>Runs an action inside the keyspace actor, as a separate message, after a delay, which may be 0.</summary>
    public void Later(long delayMs, Action action)
    {
        var keyspace = Shell.Keyspace;
        if (delayMs == 0)
        {
            Machine.Workers.Run(Post);
        }
        else
        {
            Machine.Workers.RunAfter(TimeSpan.FromMilliseconds(delayMs), Post);
        }

        void Post() => keyspace.Post(new ScheduledAction(action));
    }

    private sealed record ScheduledAction(Action Action) : IKeyspaceWorkItem
    {
        public void Execute(KeyspaceWorkContext turn) => Action();
    }
}
