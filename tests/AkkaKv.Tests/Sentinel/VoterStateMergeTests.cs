using AkkaKv.Cluster.Catalog;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Cluster.Machines;
using AkkaKv.DataNode.Catalog;
using AkkaKv.Protocol;
using AkkaKv.Sentinel;
using AkkaKv.Sentinel.Fencing;
using AkkaKv.Sentinel.Machines;
using AkkaKv.Sentinel.State;
using AkkaKv.Slots;
using Google.Protobuf;

namespace AkkaKv.Tests.Sentinel;

/// <summary>Tests that a generation of voters begins with everything that the previous one may have decided.</summary>
public sealed class VoterStateMergeTests
{
    private static readonly HostPort First = new("10.0.0.1", 6380);
    private static readonly HostPort Second = new("10.0.0.2", 6380);
    private static readonly PersistedMasterState Master = new("shard1", First, 3, 3, "a", 3, [Second], [], null);
    private static readonly Roster Next = new() { Generation = 2, FormerVoters = { "a", "b", "c" }, Voters = { new Machine() } };

    [Fact]
    public void A_minority_of_the_former_voters_hands_nothing_over()
    {
        Assert.Null(VoterStateMerge.TryMerge([Share(catalogBallot: 1)], Next));
        Assert.NotNull(VoterStateMerge.TryMerge([Share(catalogBallot: 1), new VoterHandover()], Next));
    }

    [Fact]
    public void A_voter_that_has_lost_its_catalog_counts_only_with_all_others()
    {
        var damaged = new VoterHandover { SentinelState = Share(catalogBallot: 1).SentinelState };
        Assert.Null(VoterStateMerge.TryMerge([Share(catalogBallot: 1), damaged], Next));
        Assert.NotNull(VoterStateMerge.TryMerge([Share(catalogBallot: 1), damaged, Share(catalogBallot: 2)], Next));
    }

    [Fact]
    public void The_catalog_of_the_highest_ballot_and_the_highest_promise_are_kept()
    {
        var merged = VoterStateMerge.TryMerge([Share(catalogBallot: 4, promised: 9), Share(catalogBallot: 7)], Next)!;
        var catalog = CatalogFileRecord.Parser.ParseFrom(merged.CatalogState);
        Assert.Equal((7, 9), (catalog.AcceptedIn.Number, catalog.Promised.Number));
    }

    [Fact]
    public void The_slot_map_of_the_highest_ballot_and_the_highest_promise_are_kept()
    {
        var older = new ConsensusState<SlotMap>(new Ballot(9, "a"), new Ballot(4, "a"), SlotMap.Even(["x"]));
        var newer = new ConsensusState<SlotMap>(new Ballot(7, "b"), new Ballot(7, "b"), SlotMap.Even(["x", "y"]));
        var merged = VoterStateMerge.Merge([SentinelState.New("a") with { Slots = older }, SentinelState.New("b") with { Slots = newer }], quorum: 2);
        Assert.Equal(newer with { Promised = older.Promised }, merged.Slots);
    }

    [Fact]
    public void New_voters_inherit_the_longest_lease_only_if_every_share_names_one()
    {
        var (shorter, longer) = (Share(catalogBallot: 1), Share(catalogBallot: 1));
        shorter.LeaseRemainingMs = 0;
        Assert.False(VoterStateMerge.TryMerge([shorter, longer], Next)!.HasLeaseRemainingMs);
        longer.LeaseRemainingMs = 700;
        Assert.Equal(700, VoterStateMerge.TryMerge([shorter, longer], Next)!.LeaseRemainingMs);
    }

    [Fact]
    public void Voters_that_agree_on_the_master_let_it_renew_its_lease_at_once() => Assert.False(Merge(Master, Master).HasPromisedElsewhere);

    [Fact]
    public void Any_sign_of_another_lease_holder_makes_the_new_voters_wait()
    {
        PersistedMasterState[] doubtful =
        [
            Master with { HasPromisedElsewhere = true }, Master with { Address = Second, ConfigEpoch = 2, LeaderEpoch = 2 },
            Master with { CurrentEpoch = 4, LeaderEpoch = 4 }, Master with { MayHaveForgotten = true },
        ];
        Assert.All(doubtful, other => Assert.True(Merge(Master, other).HasPromisedElsewhere));
    }

    [Fact]
    public void The_newest_master_and_the_highest_election_epoch_are_kept()
    {
        var merged = Merge(Master with { CurrentEpoch = 8 }, Master with { Address = Second, ConfigEpoch = 5, CurrentEpoch = 5, Replicas = [] });
        Assert.Equal((Second, 5, 8), (merged.Address, merged.ConfigEpoch, merged.CurrentEpoch));
        Assert.Equal([First], merged.Replicas);
    }

    [Fact]
    public void An_epoch_that_was_granted_to_two_masters_goes_to_neither()
    {
        var epoch = Merge(Master with { MasterEpoch = new(5, "x:1", true) }, Master with { MasterEpoch = new(5, "y:1", false) }).MasterEpoch;
        Assert.True(epoch.IsEstablished);
        Assert.All((string[])["x", "y"], run => Assert.False(epoch.Allows(new("shard1", run, 1, 0, First, IsDirect: true) { Epoch = 5 })));
    }

    [Fact]
    public void The_highest_master_epoch_is_kept_with_the_record_of_acknowledged_writes() => Assert.Equal(
        new MasterEpoch(6, "y:1", true),
        Merge(Master with { MasterEpoch = new(6, "y:1", false) }, Master with { MasterEpoch = new(5, "x:1", true) }).MasterEpoch);

    [Fact]
    public void The_epochs_of_a_shard_that_some_or_all_voters_have_dissolved_are_kept()
    {
        var settings = new MasterSettings { Name = Master.Name, Address = First, Quorum = 2 };
        var watching = SentinelState.New("a").With(Master with { RunTimeSettings = settings });
        var dissolving = SentinelState.New("b").With(Master with { Address = Second, ConfigEpoch = 5, CurrentEpoch = 9 }).WithDissolved(Master.Name);

        var mixed = VoterStateMerge.Merge([watching, dissolving], quorum: 2);
        var watched = Assert.Single(mixed.Masters);
        Assert.Equal((Second, 5, 9), (watched.Address, watched.ConfigEpoch, watched.CurrentEpoch));
        Assert.NotNull(watched.RunTimeSettings);
        Assert.Empty(mixed.Dissolved);

        var agreed = VoterStateMerge.Merge([watching.WithDissolved(Master.Name), dissolving], quorum: 2);
        Assert.Equal(9, Assert.Single(agreed.Dissolved).CurrentEpoch);
        Assert.Empty(agreed.Masters);
    }

    [Fact]
    public void Voters_of_two_generations_do_not_confirm_a_catalog_together()
    {
        var check = new CatalogCheck(1);
        foreach (var (sentinel, generation) in new[] { ("a", 1), ("b", 2), ("c", 1) })
        {
            check.Record(new CatalogCheckReply { CheckId = 1, SentinelId = sentinel, Majority = 2, Generation = generation });
            Assert.False(check.Confirms(version: 0));
        }

        check.Record(new CatalogCheckReply { CheckId = 1, SentinelId = "d", Majority = 2, Generation = 2 });
        Assert.True(check.Confirms(version: 0));
    }

    private static PersistedMasterState Merge(params PersistedMasterState[] states) =>
        VoterStateMerge.Merge([.. states.Select(state => SentinelState.New("").With(state))], quorum: 2).Masters.Single();

    private static VoterHandover Share(long catalogBallot, long promised = 0) => new()
    {
        SentinelState = ByteString.CopyFrom(SentinelStateCodec.Encode(SentinelState.New("a").With(Master))),
        CatalogState = new CatalogFileRecord
        {
            AcceptedIn = new() { Number = catalogBallot },
            Promised = new() { Number = Math.Max(promised, catalogBallot) },
        }.ToByteString(),
    };
}
