using AkkaKv.Commands;
using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Persistence.Files;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>
/// Runs the full resynchronisations of this node's replicas inside the keyspace actor. It drives the <see cref="FullSyncQueue"/>, takes the snapshots, and
/// passes them in chunks to the actor that sends to each replica.
/// </summary>
internal sealed class FullSyncCoordinator(
    ReplicationContext context, AttachedReplicas replicas, ReplicationHistory history, FullSyncSettings settings, Func<int> streamDatabase)
{
    private readonly FullSyncQueue _queue = new(settings);
    private readonly Queue<FullSyncEffect> _due = new();
    private readonly List<FullSyncEffect> _outbox = [];

    private ChunkedRdbSnapshotWriter? _snapshot;
    private bool _isPerforming;
    private long _earnedNanoseconds;

    /// <summary>The settings for full resynchronisations, which may change at any time.</summary>
    public FullSyncSettings Settings
    {
        get => _queue.Settings;
        set => _queue.Settings = value;
    }

    private long Now => context.MonotonicMs;

    /// <summary>
    /// Queues a replica for a full resynchronisation. The replica gets an unshared snapshot if it needs the snapshot's length in advance (it does not support
    /// the EOF marker) or has asked for a filtered snapshot.
    /// </summary>
    public void Ask(SharedReplicaLinkState feed)
    {
        var handshake = feed.Session.Handshake;
        _queue.Enqueue(
            Now, feed.Number, isAlone: !handshake.UnderstandsEndMark || handshake.ExcludesData, _outbox,
            format: (feed.Dialect == ReceiverFormatSupport.Valkey9 ? 1 : 0) + (feed.BackLengths == BackLengthForms.Compact ? 2 : 0));
        Perform();
    }

    /// <summary>Called when a replica is ready to receive the next chunk of its snapshot.</summary>
    public void Ready(SharedReplicaLinkState feed, long earnedNanoseconds)
    {
        _earnedNanoseconds = earnedNanoseconds;
        _queue.Ready(Now, feed.Number, _outbox);
        Perform();
    }

    /// <summary>Removes a disconnected replica from the queue of full resynchronisations.</summary>
    public void Leave(long number)
    {
        _queue.Leave(Now, number, _outbox);
        Perform();
    }

    /// <summary>Advances the queue of full resynchronisations; call several times a second.</summary>
    public void Cron()
    {
        if (_queue.WaitingCount == 0 && _queue.ReceiverCount == 0)
        {
            return;
        }

        _queue.Tick(Now, context.Engine.Store.SnapshotMemory, _outbox);
        Perform();
    }

    /// <summary>
    /// Runs one slice of the cleanup of a snapshot that is no longer needed. The next slice is posted from another thread, so that requests go first.
    /// </summary>
    public void Clear(ChunkedRdbSnapshotWriter snapshot, long earnedNanoseconds = 0)
    {
        if (!snapshot.Clear(earnedNanoseconds))
        {
            context.Machine.Workers.Run(() => context.Reserved.Post(new ReplicaKeyspaceWork.CleanUpAbandonedSnapshot(replicas, snapshot)));
        }
    }

    /// <summary>
    /// Carries out, in order, the actions that the scheduler of full resynchronisations has asked for. Actions that these cause in turn run after those already
    /// waiting.
    /// </summary>
    private void Perform()
    {
        foreach (var effect in _outbox)
        {
            _due.Enqueue(effect);
        }

        _outbox.Clear();
        if (_isPerforming)
        {
            return;
        }

        _isPerforming = true;
        while (_due.TryDequeue(out var effect))
        {
            Perform(effect);
        }

        _isPerforming = false;
    }

    private void Perform(FullSyncEffect effect)
    {
        switch (effect)
        {
            case FullSyncEffect.BeginFullSyncSnapshot begin:
                Begin(begin.Replicas);
                break;
            case FullSyncEffect.WriteSnapshotPiece write:
                WritePiece(write.Replicas);
                break;
            case FullSyncEffect.DisconnectReplica drop when replicas.Find(drop.Replica)?.Feed is { } feed:
                context.Log.Warning("Connection with {0} closed: {1}", feed.LogName, drop.Reason);
                feed.Connection.Close();
                break;
            case FullSyncEffect.AbandonSnapshot when _snapshot is { } unwanted:
                _snapshot = null;
                unwanted.Abandon();
                Clear(unwanted);
                break;
        }
    }

    /// <summary>
    /// Takes a snapshot of the whole keyspace at the current replication offset, for a full resynchronisation. The replication stream after that offset starts
    /// with a SELECT.
    /// </summary>
    private void Begin(IReadOnlyList<long> numbers)
    {
        var engine = context.Engine;
        if (engine.Store.TryBeginSnapshot(inParts: true) is not { } snapshot)
        {
            _queue.BeginFailed(Now);
            return;
        }

        // Check only the first replica's handshake for a snapshot filter (REPLCONF rdb-filter-only), because a filtered snapshot is never shared with other
        // replicas.
        var handshake = replicas.Find(numbers[0])?.Feed.Session.Handshake;
        var isForValkey = numbers.Any(number => replicas.Find(number)?.Feed.Dialect == ReceiverFormatSupport.Valkey9);
        if (handshake is { ExcludesData: true })
        {
            snapshot.Abandon();
        }

        engine.Propagation.ForgetSelectedDatabase();
        var preamble = new RdbPreamble(
            RdbPreamble.CompatibleVersion,
            engine.Server.UnixTimeMicroseconds / 1_000_000,
            engine.Store.UsedMemory,
            new RdbReplicationPosition(streamDatabase(), history.Id.ToString(), history.Offset))
        {
            FunctionLibraries = handshake is { ExcludesFunctions: true } ? [] : engine.Definitions.GetFunctionLibraries(),
            IndexDefinitions = handshake is { ExcludesData: true } ? [] : engine.Indexes.GetDefinitionRequests(),
            QuorumMembers = replicas.QuorumMembers,
            Records = handshake is { ExcludesData: true } ? [] : engine.Definitions.GetRecords(),
            LostWrites = [.. engine.LostWrites.Lines],
        };
        var format = RdbFormat.Stream with
        {
            Use = engine.KeyUseAt(engine.Server.UnixTimeMicroseconds / 1000),
            IsForValkey = isForValkey,
            HasCompactBackLengths = numbers.Any(number => replicas.Find(number)?.Feed.BackLengths == BackLengthForms.Compact),
        };
        _snapshot = new ChunkedRdbSnapshotWriter(snapshot, preamble, format, context.Machine.Clock, context.Machine.Workers);
        context.Log.Info("Taking a snapshot to send to {0}", Plural.Of(numbers.Count, this == replicas.ObserverSyncs ? "backup or copy job" : "replica"));
        var decided = new ReplicaSessionInput.PsyncDecided(PsyncDecision.Full(FullSyncReason.NothingInCommon), history.Id, history.Offset);
        foreach (var number in numbers)
        {
            if (replicas.Find(number) is not { } replica)
            {
                continue;
            }

            replicas.Refusals.SnapshotBegins(replica.Feed);
            replicas.BeginFeed(replica, decided, history.Offset);
        }
    }

    private void WritePiece(IReadOnlyList<long> numbers)
    {
        var snapshot = _snapshot!;
        var piece = snapshot.WritePiece(earnedNanoseconds: _earnedNanoseconds);
        var readers = snapshot.NewerKeys.Count == 0 ? numbers : [.. numbers.Where(number => !DropIfUnable(number, snapshot))];
        for (var index = 0; index < readers.Count; index++)
        {
            var isLastReader = index == readers.Count - 1;
            replicas.Find(readers[index])?.Actor.Post(new ReplicaActorMessage.SnapshotChunk(isLastReader ? piece : Copy(piece), snapshot.IsComplete));
        }

        if (readers.Count == 0)
        {
            piece.Clear();
        }

        if (snapshot.IsComplete)
        {
            _snapshot = null;
            Clear(snapshot);
        }

        _queue.Written(Now, snapshot.IsComplete, _outbox);
        Perform();
    }

    /// <summary>
    /// Disconnects a replica that does not support some key in the snapshot, before that key is sent to it. The snapshot continues for the other replicas once
    /// the connection has closed.
    /// </summary>
    private bool DropIfUnable(long number, ChunkedRdbSnapshotWriter snapshot)
    {
        if (replicas.Find(number)?.Feed is not { } feed || snapshot.NewerKeys.FirstOrDefault(key => !CanRead(feed, key.Feature)) is not { } obstacle)
        {
            return false;
        }

        replicas.Refusals.Disconnected(feed, obstacle, streamEnd: null);
        feed.Connection.Close();
        return true;
    }

    private static bool CanRead(SharedReplicaLinkState feed, PostRedis70ValueFeature feature) =>
        feature == PostRedis70ValueFeature.BoundaryEntry ? feed.BackLengths != BackLengthForms.None : feed.Dialect.Supports(feature);

    private static OutputBuffer Copy(OutputBuffer piece)
    {
        var copy = new OutputBuffer();
        foreach (var segment in piece)
        {
            copy.Write(segment.Span);
        }

        return copy;
    }
}
