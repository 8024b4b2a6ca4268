using AkkaKv.Cluster.Consensus;
using AkkaKv.Sentinel.Requests;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.State;

/// <summary>Everything a sentinel keeps on disk: its id and one entry per watched master.</summary>
/// <param name="MyId">The sentinel's id, 40 hexadecimal digits.</param>
/// <param name="Masters">The persisted state of each watched master.</param>
/// <param name="Removed">The masters that are no longer watched. They stay removed after a restart, even if they are configured.</param>
public sealed record SentinelState(string MyId, IReadOnlyList<PersistedMasterState> Masters, IReadOnlyList<string> Removed)
{
    /// <summary>
    /// The epochs and votes of the removed shards that were dissolved for lack of slots. Each sentinel dissolves a shard on its own, so the others may still
    /// give it slots, and the sentinel then watches it again.
    /// </summary>
    public IReadOnlyList<PersistedMasterState> Dissolved { get; init; } = [];

    /// <summary>The sentinel's options as last changed by SENTINEL CONFIG SET; null if the options from its configuration apply.</summary>
    public SentinelOptions? Options { get; init; }

    /// <summary>A fingerprint of the peer password that was configured when <see cref="Options"/> were written; null: unknown.</summary>
    public string? PeerPasswordMark { get; init; }

    /// <summary>The sentinel's state in the consensus on the slot map; null without shards.</summary>
    public ConsensusState<SlotMap>? Slots { get; init; }

    /// <summary>
    /// Whether the cluster was created to be restored from a backup, and that restore has not finished. Startup scripts need this flag, because they cannot
    /// otherwise tell an emptied cluster from a new one.
    /// </summary>
    public bool AwaitsRestore { get; init; }

    /// <inheritdoc cref="FeatureLevelAgreement.OlderProcesses"/>
    public IReadOnlyList<string> OlderProcesses { get; init; } = [];

    /// <summary>The state of a sentinel that starts for the first time.</summary>
    public static SentinelState New(string myId) => new(myId, [], []);

    /// <summary>Returns a copy of the sentinel's state in which the given master's entry is added or replaced.</summary>
    public SentinelState With(PersistedMasterState master)
    {
        var masters = Masters.Where(known => known.Name != master.Name).Append(master).OrderBy(known => known.Name, StringComparer.Ordinal);
        return this with
        {
            Masters = [.. masters],
            Removed = [.. Removed.Where(name => name != master.Name)],
            Dissolved = [.. Dissolved.Where(shard => shard.Name != master.Name)],
        };
    }

    /// <summary>Returns a copy of the sentinel's state in which the named master is dropped and recorded as removed.</summary>
    public SentinelState Without(string masterName) => this with
    {
        Masters = [.. Masters.Where(known => known.Name != masterName)],
        Removed = [.. Removed.Where(name => name != masterName).Append(masterName)],
    };

    /// <summary>Returns a copy of the sentinel's state in which the named shard is removed, but its epochs and its vote are kept.</summary>
    public SentinelState WithDissolved(string shardName) => Without(shardName) with
    {
        Dissolved = Find(shardName) is { } shard ? [.. Dissolved, shard with { Replicas = [], Sentinels = [], RunTimeSettings = null }] : Dissolved,
    };

    /// <summary>Whether an operator has removed the master, as opposed to the sentinel having dissolved an empty shard.</summary>
    public bool IsRemovedByOperator(string masterName) => Removed.Contains(masterName) && FindDissolved(masterName) is null;

    /// <summary>Returns what is kept of a dissolved shard; null if the shard is not dissolved.</summary>
    public PersistedMasterState? FindDissolved(string shardName) => Dissolved.FirstOrDefault(shard => shard.Name == shardName);

    /// <summary>The state with which the sentinel begins to watch a shard whose node has reported itself as the master.</summary>
    /// <param name="settings">The shard's settings, with the address of that node.</param>
    public PersistedMasterState StateForJoiningShard(MasterSettings settings)
    {
        if (FindDissolved(settings.Name) is not { } kept)
        {
            // SENTINEL REMOVE erases the votes as a lost disk does, but the shard may have lived on under the other sentinels.
            return PersistedMasterState.New(settings) with { MayHaveForgotten = Removed.Contains(settings.Name) };
        }

        // As after a restart, a master that a failover chose stays the master. Only a newer epoch replaces it.
        var isElsewhere = kept.Address != settings.Address;
        return kept with
        {
            Replicas = isElsewhere ? [settings.Address] : [],
            RunTimeSettings = settings,
            HasPromisedElsewhere = kept.HasPromisedElsewhere || isElsewhere,
        };
    }

    /// <summary>Returns the saved state of the master with this name; null if there is none.</summary>
    public PersistedMasterState? Find(string masterName) => Masters.FirstOrDefault(known => known.Name == masterName);
}
