using AkkaKv.Protocol;
using AkkaKv.Sentinel;
using AkkaKv.Sentinel.Fencing;
using AkkaKv.Sentinel.State;

namespace AkkaKv.Tests.Sentinel;

/// <summary>One sentinel dissolves an empty shard, the others give it slots, and the first one watches it again.</summary>
public sealed class DissolvedShardTests
{
    private static readonly HostPort First = new("10.0.0.1", 6380);
    private static readonly HostPort Second = new("10.0.0.2", 6380);
    private static readonly MasterSettings Settings = new() { Name = "shard1", Address = First, Quorum = 2, AuthPassword = "secret" };
    private static readonly PersistedMasterState Shard = new("shard1", First, 2, 9, "b", 9, [Second], [], Settings) { MasterEpoch = new(3, "x:3", true) };
    private static readonly SentinelState Watching = SentinelState.New("a").With(Shard);

    [Fact]
    public void The_vote_and_the_epochs_outlive_the_shard_and_a_restart()
    {
        var restarted = SentinelStateCodec.Decode(SentinelStateCodec.Encode(Watching.WithDissolved("shard1")));
        Assert.Empty(restarted.Masters);
        var resumed = restarted.StateForJoiningShard(Settings);
        Assert.Equal((2, 9, "b", 9), (resumed.ConfigEpoch, resumed.CurrentEpoch, resumed.Leader, resumed.LeaderEpoch));
        Assert.Equal(new MasterEpoch(3, "x:3", true), resumed.MasterEpoch);
        Assert.Empty(restarted.With(resumed).Dissolved);
    }

    [Fact]
    public void Another_node_that_claims_to_be_the_master_waits_for_the_former_lease()
    {
        var resumed = Watching.WithDissolved("shard1").StateForJoiningShard(Settings with { Address = Second });
        Assert.Equal(First, resumed.Address);
        Assert.Equal([Second], resumed.Replicas);
        Assert.True(resumed.HasPromisedElsewhere);
    }

    [Fact]
    public void Only_an_operator_gives_up_the_data_of_a_shard()
    {
        Assert.False(Watching.WithDissolved("shard1").IsRemovedByOperator("shard1"));
        Assert.True(Watching.Without("shard1").IsRemovedByOperator("shard1"));
    }

    [Fact]
    public void A_shard_that_an_operator_removed_returns_as_after_a_lost_disk()
    {
        Assert.True(Watching.Without("shard1").StateForJoiningShard(Settings).MayHaveForgotten);
        Assert.False(SentinelState.New("a").StateForJoiningShard(Settings).MayHaveForgotten);
    }

    [Fact]
    public void No_password_is_kept() => Assert.Null(Assert.Single(Watching.WithDissolved("shard1").Dissolved).RunTimeSettings);
}
