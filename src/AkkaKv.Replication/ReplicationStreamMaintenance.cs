namespace AkkaKv.Replication;

/// <summary>An action that a <see cref="ReplicationStreamMaintenance"/> asks its host to perform.</summary>
public enum StreamMaintenanceEffect
{
    /// <summary>Append PING to the replication stream, so that replicas see that the link is alive.</summary>
    AppendPing,

    /// <summary>Drop the backlog, because no replica has reconnected in time (<see cref="ReplicationHistory.StopBacklog"/>).</summary>
    StopBacklog,
}

/// <summary>
/// A master's periodic replication tasks: it sends PING every repl-ping-replica-period while it has replicas, and frees the backlog once it has had none for
/// repl-backlog-ttl. Times are monotonic milliseconds.
/// </summary>
/// <param name="pingPeriodMs">repl-ping-replica-period, in milliseconds.</param>
/// <param name="backlogTtlMs">repl-backlog-ttl, in milliseconds; 0 keeps the backlog for ever.</param>
public sealed class ReplicationStreamMaintenance(long pingPeriodMs = 10_000, long backlogTtlMs = 3_600_000)
{
    private long? _pingedAt;
    private long? _noReplicasSince;

    /// <summary>repl-ping-replica-period, in milliseconds.</summary>
    public long PingPeriodMs { get; set; } = pingPeriodMs;

    /// <summary>repl-backlog-ttl, in milliseconds; 0 keeps the backlog for ever.</summary>
    public long BacklogTtlMs { get; set; } = backlogTtlMs;

    /// <summary>Decides whether to ping the replicas or drop the backlog. Call it about once a second.</summary>
    /// <param name="now">The current time in monotonic milliseconds.</param>
    /// <param name="isMaster">Whether this node is a master. A replica only forwards its master's stream, and keeps its backlog for a later promotion.</param>
    /// <param name="replicaCount">How many replicas are attached.</param>
    /// <param name="hasBacklog">Whether a replication backlog is kept.</param>
    /// <param name="outbox">Receives the maintenance actions that the caller must perform.</param>
    public void Step(long now, bool isMaster, int replicaCount, bool hasBacklog, List<StreamMaintenanceEffect> outbox)
    {
        if (!isMaster)
        {
            _pingedAt = _noReplicasSince = null;
            return;
        }

        if (replicaCount > 0)
        {
            _noReplicasSince = null;
            _pingedAt ??= now;
            if (now - _pingedAt < PingPeriodMs)
            {
                return;
            }

            _pingedAt = now;
            outbox.Add(StreamMaintenanceEffect.AppendPing);
            return;
        }

        _pingedAt = null;
        if (!hasBacklog || BacklogTtlMs == 0)
        {
            _noReplicasSince = null;
            return;
        }

        _noReplicasSince ??= now;
        if (now - _noReplicasSince < BacklogTtlMs)
        {
            return;
        }

        _noReplicasSince = null;
        outbox.Add(StreamMaintenanceEffect.StopBacklog);
    }
}

/// <summary>Commands that the master itself puts into the replication stream.</summary>
public static class ReplicationStreamCommands
{
    public static ReadOnlySpan<byte> Ping => "*1\r\n$4\r\nPING\r\n"u8;

    public static ReadOnlySpan<byte> GetAck => "*3\r\n$8\r\nREPLCONF\r\n$6\r\nGETACK\r\n$1\r\n*\r\n"u8;
}
