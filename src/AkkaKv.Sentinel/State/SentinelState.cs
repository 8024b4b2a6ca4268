using AkkaKv.Cluster.Consensus;
using AkkaKv.Sentinel.Requests;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.State;

/// <summary>Everything a sentinel keeps on disk: its id and one entry per watched master.</summary>
/// <param name="MyId">The sentinel's id, 40 hexadecimal digits.</param>
/// <param name="Masters">The persisted state of each watched master.</param>
/// <param name="Removed">Configured masters that SENTINEL REMOVE has removed. They stay removed after a restart.</param>
public sealed record SentinelState(string MyId, IReadOnlyList<PersistedMasterState> Masters, IReadOnlyList<string> Removed)
{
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
        return this with { Masters = [.. masters], Removed = [.. Removed.Where(name => name != master.Name)] };
    }

    /// <summary>Returns a copy of the sentinel's state in which the named master is dropped and recorded as removed.</summary>
    public SentinelState Without(string masterName) => this with
    {
        Masters = [.. Masters.Where(known => known.Name != masterName)],
        Removed = [.. Removed.Where(name => name != masterName).Append(masterName)],
    };

    /// <summary>Returns the saved state of the master with this name; null if there is none.</summary>
    public PersistedMasterState? Find(string masterName) => Masters.FirstOrDefault(known => known.Name == masterName);
}
