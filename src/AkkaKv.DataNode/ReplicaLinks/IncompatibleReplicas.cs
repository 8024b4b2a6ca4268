using AkkaKv.Commands;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>
/// Remembers the replicas that were disconnected because they cannot store a key, and decides what they get when they reconnect. They never get a partial
/// resynchronisation, which would contain the same command. They get an error while the key exists, and then at most one snapshot per minute. Used only inside
/// the keyspace actor.
/// </summary>
/// <remarks>It is safe to forget that a replica is incompatible: it is then simply disconnected again when it reaches the same replication offset.</remarks>
internal sealed class IncompatibleReplicas(ReplicationContext context, ReplicationHistory history)
{
    private const long SnapshotIntervalMs = 60_000;
    private const long LineIntervalMs = 60_000;
    private const long ForgetAfterMs = 600_000;

    private readonly Dictionary<(string Replica, ReceiverFormatSupport Dialect), IncompatibleReplicaIncident> _incidents = [];

    private long Now => context.MonotonicMs;

    /// <summary>Records that a replica is disconnected because it cannot store a key.</summary>
    /// <param name="feed">The state of the disconnected replica.</param>
    /// <param name="obstacle">The key that the replica cannot store.</param>
    /// <param name="streamEnd">
    /// The replication offset that the replica cannot pass, because it cannot store a key written there; null if that key was in the replica's snapshot.
    /// </param>
    public void Disconnected(SharedReplicaLinkState feed, IncompatibleKey obstacle, long? streamEnd)
    {
        var incident = Note(feed.Name, feed.Dialect, obstacle);
        if (streamEnd is { } end)
        {
            (incident.History, incident.StreamEnd) = (history.Id, end);
        }

        incident.LoggedAtMs = Now;
        context.Log.Warning(
            "Replica {0} is disconnected: {1}. It needs a full resynchronisation, and gets one when it can hold every key", feed.Name, obstacle.Reason);
    }

    /// <summary>
    /// Logs that a Redis replica could not be asked which commands it supports. The warning is rate-limited like the one about refusing a replica, because a
    /// refused replica reconnects every second.
    /// </summary>
    public void LogAssumedDialect(SharedReplicaLinkState feed)
    {
        if (_incidents.TryGetValue((feed.Name, feed.Dialect), out var incident) && Now - incident.LoggedAtMs < LineIntervalMs)
        {
            return;
        }

        context.Log.Warning(
            "Replica {0} cannot be asked on its own port which commands it supports, and is assumed to be Redis {1}. "
                + "It is refused if a key needs a newer server. "
            + "If it is newer, let this node reach its announced port at the address that it connects from, or set repl-assume-newest-redis",
            feed.Name,
            feed.Dialect == ReceiverFormatSupport.Redis70 ? "7.0" : "7.4");
    }

    /// <summary>
    /// Records that a snapshot has begun for a replica. If the replica was recently found unable to store some key, it gets no further snapshot for a minute.
    /// </summary>
    public void SnapshotBegins(SharedReplicaLinkState feed)
    {
        if (_incidents.TryGetValue((feed.Name, feed.Dialect), out var incident) && Now - incident.NotedAtMs <= ForgetAfterMs)
        {
            incident.NoSnapshotBeforeMs = Now + SnapshotIntervalMs;
        }
    }

    /// <summary>
    /// Returns the kind of resynchronisation chosen from the replica's offset (<paramref name="byHistory"/>), unless the backlog holds a command that the
    /// replica does not understand. In that case it returns a full resynchronisation.
    /// </summary>
    public PsyncDecision Decide(string replica, ReceiverFormatSupport dialect, PsyncDecision byHistory) =>
        byHistory.IsContinue && _incidents.TryGetValue((replica, dialect), out var incident) && incident.History == history.Id
            && byHistory.Offset <= incident.StreamEnd
            ? PsyncDecision.Full(FullSyncReason.UnknownCommandInBacklog)
            : byHistory;

    /// <summary>
    /// Returns the error to send a replica that must not resynchronise now, because it cannot store the master's data or has reached its limit of one snapshot
    /// per minute; otherwise null.
    /// </summary>
    /// <remarks>After NOMASTERLINK Redis and Valkey log the text and try again later. After ERR they would fall back to SYNC.</remarks>
    public string? Refusal(string replica, ReceiverFormatSupport dialect, PsyncDecision decision)
    {
        // Check an older AkkaKv replica for search index support even on a partial resync: if it loaded files written by this release, its offset matches but
        // it lacks the indexes. A Redis replica is exempt, because it may be the former master from which the indexes came.
        var lacksIndexes = dialect.Core() == ReceiverFormatSupport.Current && !dialect.Supports(PostRedis70ValueFeature.SearchIndex)
            && context.Engine.Indexes.All.Count > 0;
        if ((decision.IsContinue && !lacksIndexes) || dialect == ReceiverFormatSupport.Current)
        {
            return null;
        }

        _incidents.TryGetValue((replica, dialect), out var incident);
        if (FindIncompatibleKey(dialect, incident?.Cause) is { } obstacle)
        {
            incident = Note(replica, dialect, obstacle);
            if (Now - incident.LoggedAtMs >= LineIntervalMs)
            {
                incident.LoggedAtMs = Now;
                var remedy = obstacle.Feature == PostRedis70ValueFeature.SearchIndex ? "drop all indexes" : "change or delete such keys";
                context.Log.Warning("Replica {0} is refused: {1}. Upgrade the replica, or {2}", replica, obstacle.Reason, remedy);
            }

            return $"NOMASTERLINK This replica cannot hold the master's data: {obstacle.Reason}";
        }

        return incident is not null && Now < incident.NoSnapshotBeforeMs
            ? $"NOMASTERLINK This replica was disconnected because of {NameOf(incident.Cause)}, and gets at most one snapshot in a minute: "
                + $"{incident.Cause.Reason}"
            : null;
    }

    /// <summary>
    /// Finds a key that the replica's server version cannot store. Hashes with expiring fields are looked up in the database's expiry index. Other unsupported
    /// keys, such as streams, are discovered only while a snapshot is written, so this only checks whether the last one discovered still exists.
    /// </summary>
    private IncompatibleKey? FindIncompatibleKey(ReceiverFormatSupport dialect, IncompatibleKey? last)
    {
        if (!dialect.Supports(PostRedis70ValueFeature.SearchIndex)
            && IncompatibleKey.OfIndexes(context.Engine.Indexes.GetDefinitionRequests()) is { } definition)
        {
            return definition;
        }

        if (!dialect.Supports(PostRedis70ValueFeature.ValkeyLibrary)
            && IncompatibleKey.OfLibraries(context.Engine.Definitions.GetFunctionLibraries()) is { } library)
        {
            return library;
        }

        var store = context.Engine.Store;
        for (var index = 0; index < store.DatabaseCount; index++)
        {
            var database = store[index];
            if (!dialect.Supports(PostRedis70ValueFeature.FieldExpiry) && database.ExpiringHashCount > 0)
            {
                return new IncompatibleKey(database.NextExpiringHash.ToArray(), PostRedis70ValueFeature.FieldExpiry);
            }

            if (last is not null && !dialect.Supports(last.Feature) && Has(database, last))
            {
                return last;
            }
        }

        return null;
    }

    private static string NameOf(IncompatibleKey obstacle) =>
        $"the {(obstacle.Feature == PostRedis70ValueFeature.SearchIndex ? "index" : "key")} {IncompatibleKey.Quote(obstacle.Key)}";

    private static bool Has(Database database, IncompatibleKey key)
    {
        var entry = database.Find(key.Key);
        return entry.Exists && ReceiverFormatCapabilities.FeatureOf(entry) == key.Feature;
    }

    private IncompatibleReplicaIncident Note(string replica, ReceiverFormatSupport dialect, IncompatibleKey obstacle)
    {
        if (!_incidents.TryGetValue((replica, dialect), out var incident))
        {
            foreach (var old in _incidents.Where(pair => Now - pair.Value.NotedAtMs > ForgetAfterMs).ToList())
            {
                _incidents.Remove(old.Key);
            }

            _incidents[(replica, dialect)] = incident = new IncompatibleReplicaIncident(obstacle);
        }

        (incident.Cause, incident.NotedAtMs) = (obstacle, Now);
        return incident;
    }

    private sealed class IncompatibleReplicaIncident(IncompatibleKey obstacle)
    {
        public IncompatibleKey Cause { get; set; } = obstacle;

        public ReplicationId History { get; set; }

        public long StreamEnd { get; set; } = -1;

        public long NotedAtMs { get; set; }

        public long LoggedAtMs { get; set; } = long.MinValue / 2;

        public long NoSnapshotBeforeMs { get; set; } = long.MinValue;
    }
}
