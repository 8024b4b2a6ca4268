using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.State;

/// <summary>One sentinel's part in raising the cluster to the feature level that this program supports.</summary>
/// <remarks>
/// A sentinel is ready when every process that it knows supports the level. The level rises when all sentinels are ready, because any one of them may be
/// held, or be the only one that knows an older process. The level never falls, so every node adopts the highest that it hears or finds in a catalog.
/// A replaced router cannot be told from a stopped one, so a silent router or spare is forgotten after an hour; otherwise the level would never rise.
/// A new cluster begins at the highest level, unless the level is held, an older program has joined, or a voter is more than 6 s late.
/// Level 1 cannot be held, because no program that lacks the next one can join. The cluster leaves it when all voters run, which its first catalog needs.
/// Time is monotonic milliseconds.
/// </remarks>
/// <param name="otherVoters">The names of the other declared voters, by id, without Redis Sentinels.</param>
/// <param name="remembered">The <see cref="OlderProcesses"/> from before this sentinel's start.</param>
/// <param name="isHeld">Whether an operator holds the level at this sentinel.</param>
/// <param name="startedAt">When this sentinel started.</param>
public sealed class FeatureLevelAgreement(IReadOnlyDictionary<string, string> otherVoters, IEnumerable<string> remembered, bool isHeld, long startedAt)
{
    /// <summary>
    /// How long an older process may be silent before it counts as removed. A replaced router usually has a new address, and nothing reports that the old one
    /// is gone. Voters and the data nodes of watched masters are waited for without a limit.
    /// </summary>
    public const long ForgetAfterMs = 3_600_000;

    /// <summary>The time within which every running process announces itself.</summary>
    private const long AnnouncedWithinMs = 3_000;

    /// <summary>How long a new cluster waits for its last voters. A waiting change must still have time to be made without them.</summary>
    private const long VotersWaitMs = 6_000;

    private readonly Dictionary<string, long> _olderHeardAt = remembered.Distinct().ToDictionary(address => address, _ => startedAt);
    private readonly Dictionary<string, (int ReadyLevel, long At)> _sentinels = new(StringComparer.Ordinal);

    /// <summary>Since when a majority of the voters has been heard, but not all; otherwise null.</summary>
    private long? _incompleteSince;

    /// <summary>The cluster addresses of the processes whose last announcement came from an older program.</summary>
    public IReadOnlyList<string> OlderProcesses => [.. _olderHeardAt.Keys.Order(StringComparer.Ordinal)];

    /// <summary>Records the level that the process at a cluster address supports.</summary>
    public void RecordProcess(string address, int supportedLevel, long now)
    {
        if (supportedLevel < FeatureLevels.Supported)
        {
            _olderHeardAt[address] = now;
        }
        else
        {
            _olderHeardAt.Remove(address);
        }
    }

    /// <summary>Records the level for which another sentinel is ready.</summary>
    public void RecordSentinel(string id, int readyLevel, long now) => _sentinels[id] = (readyLevel, now);

    /// <summary>Forgets an older process. Returns false if there is none at the address, or it still runs.</summary>
    public bool Forget(string address, long now) =>
        _olderHeardAt.TryGetValue(address, out var heardAt) && now - heardAt >= AnnouncedWithinMs && _olderHeardAt.Remove(address);

    /// <summary>Forgets the older processes that have been silent for <see cref="ForgetAfterMs"/>.</summary>
    public void Expire(long now)
    {
        foreach (var (address, heardAt) in _olderHeardAt)
        {
            if (now - heardAt >= ForgetAfterMs)
            {
                _olderHeardAt.Remove(address);
            }
        }
    }

    /// <summary>Why this sentinel is not ready, worded for an operator; null if it is.</summary>
    /// <param name="masters">The watched masters.</param>
    /// <param name="knowsCluster">Whether the sentinel has the cluster's id, and watches all its shards.</param>
    /// <param name="now">The current time.</param>
    public string? FindObstacle(IEnumerable<MasterSummary> masters, bool knowsCluster, long now) =>
        isHeld ? "held by sentinel.hold-feature-level"
        : masters.FirstOrDefault(master => master.OlderNode is not null) is { } shard ? $"waits for the data node {shard.OlderNode} to run this release"
        : OlderProcesses is [var older, ..]
            ? $"waits for the process with the cluster address {older} to run this release; if it was replaced, see SENTINEL FORGET-PROCESS"
        : FindCatalogObstacle(knowsCluster, now);

    /// <summary>The part of <see cref="FindObstacle"/> that also keeps a cluster from its first catalog.</summary>
    public string? FindCatalogObstacle(bool knowsCluster, long now) =>
        otherVoters.FirstOrDefault(voter => !IsHeard(voter.Key, now)).Value is { } silent ? $"waits for the sentinel {silent}"
        : !knowsCluster || now - startedAt < AnnouncedWithinMs ? "waits for the cluster to form"
        : null;

    /// <summary>
    /// Whether an obstacle to the first catalog is here to stay. One that outlasts the start is, unless the cluster is so new that it has no id.
    /// Such a cluster gets one only with all its voters, so a majority does not wait long for the rest. Call it at least every second.
    /// </summary>
    public bool IsLasting(bool hasClusterId, long now)
    {
        var silent = otherVoters.Keys.Count(id => !IsHeard(id, now));
        _incompleteSince = silent > 0 && silent * 2 <= otherVoters.Count ? _incompleteSince ?? now : null;
        return hasClusterId ? now - startedAt >= AnnouncedWithinMs : now - _incompleteSince >= VotersWaitMs;
    }

    /// <summary>The highest level for which this sentinel and all others that run are ready.</summary>
    public int FindAgreedLevel(int readyLevel, long now) =>
        _sentinels.Where(other => IsHeard(other.Key, now)).Select(other => other.Value.ReadyLevel).Append(readyLevel).Min();

    private bool IsHeard(string id, long now) => _sentinels.TryGetValue(id, out var heard) && now - heard.At < AnnouncedWithinMs;
}
