using AkkaKv.Protocol;
using AkkaKv.Replication;
using AkkaKv.Sentinel.State;

namespace AkkaKv.Tests.Sentinel;

public sealed class FeatureLevelAgreementTests
{
    private const string Router = "10.0.0.9:7100";

    private readonly FeatureLevelAgreement _agreement = Start([]);

    public FeatureLevelAgreementTests() => _agreement.RecordProcess(Router, FeatureLevels.Initial, now: 0);

    [Fact]
    public void A_stopped_older_process_is_remembered_across_a_restart_until_it_is_upgraded()
    {
        var saved = SentinelStateCodec.Encode(SentinelState.New(new string('a', 40)) with { OlderProcesses = _agreement.OlderProcesses });
        var restarted = Start(SentinelStateCodec.Decode(saved).OlderProcesses);
        Assert.Contains(Router, restarted.FindObstacle([], knowsCluster: true, now: 60_000));

        restarted.RecordProcess(Router, FeatureLevels.Supported, now: 60_000);
        Assert.Null(restarted.FindObstacle([], knowsCluster: true, now: 60_000));
    }

    [Fact]
    public void Only_a_stopped_process_can_be_forgotten()
    {
        Assert.False(_agreement.Forget(Router, now: 1_000));
        Assert.True(_agreement.Forget(Router, now: 5_000));
        Assert.Empty(_agreement.OlderProcesses);
    }

    [Fact]
    public void A_process_that_stays_away_is_forgotten()
    {
        _agreement.Expire(FeatureLevelAgreement.ForgetAfterMs - 1);
        Assert.Single(_agreement.OlderProcesses);
        _agreement.Expire(FeatureLevelAgreement.ForgetAfterMs);
        Assert.Empty(_agreement.OlderProcesses);
    }

    [Fact]
    public void A_sentinel_that_has_just_started_listens_first() => Assert.NotNull(Start([]).FindObstacle([], knowsCluster: true, now: 1_000));

    [Fact]
    public void A_master_refuses_an_older_replica_only_if_that_belongs_to_the_cluster()
    {
        var replica = new ReplicaHandshake();
        Assert.Null(replica.LevelRefusal(2));
        replica.Apply("capa"u8, "cluster:pending"u8);
        Assert.Null(replica.LevelRefusal(1));
        Assert.NotNull(replica.LevelRefusal(2));
        replica.Apply("capa"u8, "feature-level:2"u8);
        Assert.Null(replica.LevelRefusal(2));
    }

    private static FeatureLevelAgreement Start(IEnumerable<string> remembered) =>
        new(new Dictionary<string, string>(), remembered, isHeld: false, startedAt: 0);
}
