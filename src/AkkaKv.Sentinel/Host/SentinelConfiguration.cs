using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Requests;
using AkkaKv.Sentinel.State;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Host;

/// <summary>Converts a node's settings into the inputs of the sentinel core.</summary>
internal static class SentinelConfiguration
{
    /// <summary>
    /// The ids of the sentinels configured as voters, or only this sentinel if none are configured. Null if every sentinel that watches the same master may
    /// vote.
    /// </summary>
    public static DeclaredVoters? Voters(NodeSettings settings) => settings.FindsVoters ? null
        : settings.Sentinel.Voters.Count == 0 ? DeclaredVoters.Of(SentinelIds.Of(settings.Cluster.Name, settings.Name))
        : DeclaredVoters.Of(
            [.. settings.Sentinel.Voters.Where(name => !SentinelIds.Is(name)).Select(name => SentinelIds.Of(settings.Cluster.Name, name))],
            [.. settings.Sentinel.Voters.Where(SentinelIds.Is)]);

    /// <summary>
    /// Returns the sentinel's saved state with its id filled in. The id is derived from the node's name; if sentinels find each other by discovery, the id from
    /// the first start is kept instead.
    /// </summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="remembered">The saved state; null at the very first start.</param>
    /// <param name="random">The random source for a new sentinel id.</param>
    public static SentinelState Identify(NodeSettings settings, SentinelState? remembered, IRandomSource random)
    {
        var declared = settings.Sentinel.Id;
        var id = !settings.FindsVoters ? SentinelIds.Of(settings.Cluster.Name, settings.Name)
            : remembered?.MyId ?? (declared.Length > 0 ? declared : SentinelIds.Random(random));
        return (remembered ?? SentinelState.New(id)) with { MyId = id, AwaitsRestore = remembered?.AwaitsRestore ?? settings.Sentinel.AwaitsRestore };
    }

    /// <summary>Creates this sentinel's participant in the consensus on the slot map; null if the cluster has no shards.</summary>
    public static SlotMapConsensus? CreateConsensus(NodeSettings settings, SentinelIdentityAndSettings profile, SentinelState state, MachineServices machine)
    {
        if (!settings.HasShards || profile.Voters is not { } voters)
        {
            return null;
        }

        var seed = (ulong)machine.Random.Next(int.MaxValue);
        return new SlotMapConsensus(
            profile.MyId, voters, state.Slots ?? ConsensusState<SlotMap>.Empty, [.. settings.Shards.Select(shard => shard.Name)],
            machine.Clock.SentinelMs(), seed)
        {
            DataNodeReports = new ExistingClusterDetector(),
        };
    }

    /// <summary>A master's initial state from the configuration, used until the sentinel has saved its own; null if none is configured.</summary>
    public static PersistedMasterState? InitialMasterState(SentinelSettings settings, string masterName)
    {
        if (settings.Masters.FirstOrDefault(declared => declared.Name == masterName) is not { } master || (!master.Known.IsAny && settings.CurrentEpoch == 0))
        {
            return null;
        }

        var known = master.Known;
        return new PersistedMasterState(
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
            // The sentinel never rewrites its configuration file. So after a disk loss, the master state that it reads from that file may be far out of date.
            MayHaveForgotten = true,
            IsConfirmed = known.Sentinels.Count > 0,
        };
    }

    /// <summary>
    /// Converts a watched master's configuration into the sentinel's settings for that master. <see cref="ConfiguredMasterCredentials"/> adds the password
    /// separately.
    /// </summary>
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
            .Aggregate(RenamedCommandNames.Usual, (names, parts) => names.With(parts[0], parts[1])),
        TrustHardEvidence = master.TrustHardEvidence,
        AuthUser = master.User.Length > 0 ? master.User : null,
        ConfiguredPasswordMark = "",
    };

    private static HostPort Address(HostPort address) => new(address.Host, address.Port);

    /// <summary>Returns the sentinel-wide options: the saved ones if SENTINEL CONFIG SET has changed them, otherwise those from the configuration.</summary>
    public static SentinelOptions Options(SentinelSettings settings, SentinelState state, bool hasShards, string peerPassword) =>
        (state.Options ?? new SentinelOptions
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

    /// <summary>The masters to watch at startup: the declared ones except those removed by SENTINEL REMOVE, plus those added by SENTINEL MONITOR.</summary>
    public static IEnumerable<MasterSettings> WatchedAtStart(NodeSettings settings, SentinelState state)
    {
        var declared = settings.Sentinel.Masters.Select(Master).ToList();
        foreach (var master in declared.Where(master => !state.Removed.Contains(master.Name)))
        {
            yield return master;
        }

        foreach (var remembered in state.Masters)
        {
            if (remembered.RunTimeSettings is { } added && declared.TrueForAll(master => master.Name != remembered.Name))
            {
                yield return added;
            }
        }
    }
}
