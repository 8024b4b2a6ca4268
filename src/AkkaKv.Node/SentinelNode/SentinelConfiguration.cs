using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel;
using AkkaKv.Settings;

namespace AkkaKv.Node.SentinelNode;

/// <summary>From a node's settings to what the core of the sentinel knows.</summary>
internal static class SentinelConfiguration
{
    /// <summary>Those who may vote, by their ids; a sentinel for which none are declared votes alone. Null: whoever watches the same master.</summary>
    public static DeclaredVoters? Voters(NodeSettings settings) => settings.FindsVoters ? null
        : settings.Sentinel.Voters.Count == 0 ? DeclaredVoters.Of(SentinelIds.Of(settings.Cluster.Name, settings.Name))
        : DeclaredVoters.Of(
            [.. settings.Sentinel.Voters.Where(name => !SentinelIds.Is(name)).Select(name => SentinelIds.Of(settings.Cluster.Name, name))],
            [.. settings.Sentinel.Voters.Where(SentinelIds.Is)]);

    /// <summary>What this sentinel remembers, with the id that it has now: by its name, or, where sentinels find each other, the one that it began with.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="remembered">What was written down; null at the very first start.</param>
    /// <param name="random">The source of a new id.</param>
    public static SentinelState Identify(NodeSettings settings, SentinelState? remembered, IRandomSource random)
    {
        var declared = settings.Sentinel.Id;
        var id = !settings.FindsVoters ? SentinelIds.Of(settings.Cluster.Name, settings.Name)
            : remembered?.MyId ?? (declared.Length > 0 ? declared : SentinelIds.Random(random));
        return (remembered ?? SentinelState.New(id)) with { MyId = id, AwaitsRestore = remembered?.AwaitsRestore ?? settings.Sentinel.AwaitsRestore };
    }

    /// <summary>This sentinel's part in the agreement on the slot map; null if there are no shards.</summary>
    public static SlotAgreement? Agreement(NodeSettings settings, SentinelProfile profile, SentinelState state, Machine machine)
    {
        if (!settings.HasShards || profile.Voters is not { } voters)
            return null;
        var seed = (ulong)machine.Random.Next(int.MaxValue);
        return new SlotAgreement(profile.MyId, voters, state.Slots ?? SlotMemory.Empty, [.. settings.Shards.Select(shard => shard.Name)], machine.Clock.SentinelMs(), seed)
        {
            Witnesses = new DataWitnesses(),
        };
    }

    /// <summary>What is declared to be known of a master, for as long as nothing was learned of it; null for nothing.</summary>
    public static MasterState? Known(SentinelSettings settings, string masterName)
    {
        if (settings.Masters.FirstOrDefault(declared => declared.Name == masterName) is not { } master || (!master.Known.IsAny && settings.CurrentEpoch == 0))
            return null;
        var known = master.Known;
        return new MasterState(
            masterName,
            new HostPort(master.Host, master.Port),
            known.ConfigEpoch,
            Math.Max(settings.CurrentEpoch, Math.Max(known.ConfigEpoch, known.LeaderEpoch)),
            "",
            known.LeaderEpoch,
            [.. known.Replicas.Select(Address)],
            [.. known.Sentinels.Select(sentinel => new KnownSentinel(sentinel.Id, Address(sentinel.Address)))],
            null)
        {
            // The declaration stays where it is: after the loss of the disk it would be long out of date.
            MayHaveForgotten = true,
            IsConfirmed = known.Sentinels.Count > 0,
        };
    }

    /// <summary>The settings of a master. <see cref="ConfiguredLogin"/> adds the password.</summary>
    public static MasterSettings Master(WatchedMasterSettings master) => new()
    {
        Name = master.Name,
        Address = new HostPort(master.Host, master.Port),
        Quorum = master.Quorum,
        DownAfterMs = (long)master.DownAfter.TotalMilliseconds,
        FailoverTimeoutMs = (long)master.FailoverTimeout.TotalMilliseconds,
        ParallelSyncs = master.ParallelSyncs,
        MasterRebootDownAfterMs = (long)master.MasterRebootDownAfterPeriod.TotalMilliseconds,
        StuckAfterMs = (long)master.StuckAfter.TotalMilliseconds,
        NotificationScript = master.NotificationScript.Length > 0 ? master.NotificationScript : null,
        ClientReconfigScript = master.ClientReconfigScript.Length > 0 ? master.ClientReconfigScript : null,
        CommandNames = master.RenameCommands
            .Select(item => item.Split('=', 2))
            .Aggregate(CommandNames.Usual, (names, parts) => names.With(parts[0], parts[1])),
        TrustHardEvidence = master.TrustHardEvidence,
        AuthUser = master.User.Length > 0 ? master.User : null,
        ConfiguredPasswordMark = "",
    };

    private static HostPort Address(HostPort address) => new(address.Host, address.Port);

    /// <summary>The options of the whole sentinel: those that SENTINEL CONFIG SET changed, or as declared.</summary>
    public static SentinelOptions Options(SentinelSettings settings, SentinelState state, bool hasShards, string peerPassword) => (state.Options ?? new SentinelOptions
    {
        ResolveHostnames = settings.ResolveHostnames,
        AnnounceHostnames = settings.AnnounceHostnames,
        AnnounceIp = settings.AnnounceHost,
        AnnouncePort = settings.AnnouncePort,
        SentinelUser = settings.PeerUser,
        SentinelPassword = peerPassword,
    })
    with
    {
        DenyScriptsReconfig = settings.DenyScriptsReconfig,
        Balance = hasShards ? state.Options?.Balance ?? settings.Balances : null,
        BalanceExcept = state.Options?.BalanceExcept ?? string.Join(' ', settings.BalanceExcept),
        AwaitsRestore = state.AwaitsRestore,
    };

    /// <summary>
    /// What is watched from the start: the declared masters without those that SENTINEL REMOVE took away, and those that SENTINEL MONITOR added.
    /// </summary>
    public static IEnumerable<MasterSettings> WatchedAtStart(NodeSettings settings, SentinelState state)
    {
        var declared = settings.Sentinel.Masters.Select(Master).ToList();
        foreach (var master in declared.Where(master => !state.Removed.Contains(master.Name)))
            yield return master;
        foreach (var remembered in state.Masters)
        {
            if (remembered.RunTimeSettings is { } added && declared.TrueForAll(master => master.Name != remembered.Name))
                yield return added;
        }
    }
}
