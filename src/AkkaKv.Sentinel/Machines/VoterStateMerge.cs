using AkkaKv.Cluster.Catalog;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Cluster.Machines;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Fencing;
using AkkaKv.Sentinel.State;
using AkkaKv.Slots;
using Google.Protobuf;

namespace AkkaKv.Sentinel.Machines;

/// <summary>Merges the files of voters that have stopped voting into the state with which a voter of the next generation begins.</summary>
/// <remarks>
/// Whatever a generation has decided, a majority of its voters has stored: a slot map, a catalog, an election, an epoch, a possible holder of a lease. Any
/// majority of shares therefore has it, and the merge keeps the newest of each. New voters need not merge the same shares.
/// </remarks>
internal static class VoterStateMerge
{
    /// <summary>Stands for the holder of an epoch that former voters have granted to different masters. No master can use that epoch again.</summary>
    private const string Contested = "contested";

    /// <summary>Merges the shares of distinct former voters; null if they are too few.</summary>
    public static VoterHandover? TryMerge(IReadOnlyCollection<VoterHandover> shares, Roster roster)
    {
        // A voter that has lost its catalog may have accepted the newest one, so its share counts only with those of all others.
        var intact = shares.Count(share => share.SentinelState.IsEmpty || !share.CatalogState.IsEmpty);
        var isEnough = intact > roster.FormerVoters.Count / 2 || shares.Count == roster.FormerVoters.Count;
        List<SentinelState> states =
            [.. shares.Where(share => !share.SentinelState.IsEmpty).Select(share => SentinelStateCodec.Decode(share.SentinelState.Memory))];
        if (!isEnough || states.Count == 0)
        {
            return null;
        }

        List<CatalogFileRecord> catalogs = [.. shares.Select(share => CatalogFileRecord.Parser.ParseFrom(share.CatalogState))];
        var catalog = catalogs.MaxBy(record => CatalogEncoding.Decode(record.AcceptedIn))!;
        catalog.Promised = CatalogEncoding.Encode(catalogs.Max(record => CatalogEncoding.Decode(record.Promised)));
        var merged = new VoterHandover
        {
            Generation = roster.Generation,
            IsMerged = true,
            SentinelState = ByteString.CopyFrom(SentinelStateCodec.Encode(Merge(states, quorum: (roster.Voters.Count / 2) + 1))),
            CatalogState = catalog.ToByteString(),
        };
        if (shares.All(share => share.HasLeaseRemainingMs))
        {
            merged.LeaseRemainingMs = shares.Max(share => share.LeaseRemainingMs);
        }

        return merged;
    }

    /// <summary>Merges the states of sentinels.</summary>
    /// <param name="states">The states of the former voters.</param>
    /// <param name="quorum">How many of the new voters must find a master down.</param>
    public static SentinelState Merge(IReadOnlyList<SentinelState> states, int quorum)
    {
        // A voter that has dissolved a shard may be the only one in these shares that took part in the shard's last election.
        HashSet<string> watched = [.. states.SelectMany(state => state.Masters).Select(master => master.Name)];
        var masters = states.SelectMany(state => state.Masters).Concat(states.SelectMany(state => state.Dissolved))
            .GroupBy(master => master.Name).Select(same => Merge([.. same], quorum)).ToLookup(master => watched.Contains(master.Name));
        List<ConsensusState<SlotMap>> maps = [.. states.Select(state => state.Slots ?? ConsensusState<SlotMap>.Empty)];
        var options = states.Select(state => state.Options).FirstOrDefault(changed => changed is not null);
        return new SentinelState("", [.. masters[true]], [.. states.SelectMany(state => state.Removed).Except(watched)])
        {
            Dissolved = [.. masters[false]],
            Slots = maps.MaxBy(map => map.AcceptedIn)! with { Promised = maps.Max(map => map.Promised) },
            Options = options is null ? null : options with { AnnounceIp = "", AnnouncePort = 0 },
        };
    }

    private static PersistedMasterState Merge(List<PersistedMasterState> states, int quorum)
    {
        var newest = states.MaxBy(state => state.ConfigEpoch)!;

        // A new voter grants the master's lease at once only if no former one can have granted it to another node.
        var master = AddressAfterRestart(newest);
        var mayBeHeldElsewhere = states.Exists(state => state.Address != master || AddressAfterRestart(state) != master || state.HasPromisedElsewhere
            || state.MayHaveForgotten || state.LeaderEpoch > state.ConfigEpoch);
        var settings = states.Prepend(newest).Select(state => state.RunTimeSettings).FirstOrDefault(found => found is not null);
        return newest with
        {
            // Sentinels that have never had an election do not wait for an unknown holder.
            CurrentEpoch = Math.Max(states.Max(state => state.CurrentEpoch), mayBeHeldElsewhere ? 1 : 0),
            Leader = "",
            LeaderEpoch = newest.ConfigEpoch,
            Replicas = [.. states.SelectMany(state => state.Replicas.Append(state.Address)).Distinct().Where(address => address != newest.Address)],
            Sentinels = [],
            RunTimeSettings = settings is null ? null : settings with { Quorum = quorum },
            MayHaveForgotten = false,
            HasPromisedElsewhere = mayBeHeldElsewhere,
            MasterEpoch = states.Select(state => state.MasterEpoch).OrderBy(epoch => epoch.Number).Aggregate(Merge),
        };
    }

    private static HostPort AddressAfterRestart(PersistedMasterState state) =>
        state is { ConfigEpoch: 0, RunTimeSettings: { } settings } ? settings.Address : state.Address;

    private static MasterEpoch Merge(MasterEpoch known, MasterEpoch next) => known.Number == next.Number && known.Holder != next.Holder
        ? new MasterEpoch(next.Number, Contested, known.IsEstablished || next.IsEstablished)
        : known.After(next);
}
