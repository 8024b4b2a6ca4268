using System.Text;
using AkkaKv.Replication;

namespace AkkaKv.Tests.Replication;

public sealed class TakeoverRulesTests
{
    private static readonly ReplicationId Id = ReplicationId.Parse(new string('a', 40));

    private readonly ReplicationHistory _history = new(new ReplicationBuffer(), Id);

    public TakeoverRulesTests() => _history.AdoptFullSync(Id, 100);

    [Theory]
    [InlineData(true, 100, null)]
    [InlineData(true, 101, "ERR PSYNC FAILOVER refused: this replica lacks 1 bytes of the stream.")]
    [InlineData(false, 101, null)] // Redis masters do not ask for a lossless takeover, nor do ours with FORCE.
    public void A_lagging_replica_does_not_take_over_in_a_lossless_failover(bool isLossless, long offset, string? refusal) =>
        Assert.Equal(refusal, Refusal(offset, isLossless));

    [Fact]
    public void A_master_or_a_replica_of_another_history_or_one_never_synchronised_does_not_take_over()
    {
        Assert.Equal("ERR PSYNC FAILOVER can't be sent to a master.", TakeoverRules.Refusal(true, true, _history, Id, 100, new ReplicaHandshake()));
        Assert.Equal(
            "ERR PSYNC FAILOVER replid must match my replid.", TakeoverRules.Refusal(false, true, _history, ReplicationId.None, 100, new ReplicaHandshake()));
        Assert.StartsWith("ERR PSYNC FAILOVER refused: this replica has not yet synchronised",
            TakeoverRules.Refusal(false, false, _history, Id, 100, new ReplicaHandshake()));
    }

    [Fact]
    public void A_lagging_replica_does_not_take_over_in_a_quorum_even_with_FORCE()
    {
        var handshake = new ReplicaHandshake();
        var statement = new QuorumMemberHello("10.0.0.1:7001", new EpochAndOffset(1, 101), IsWhole: true, "t");
        Assert.Null(handshake.Apply("capa"u8, Encoding.ASCII.GetBytes(statement.Encode())));

        Assert.NotNull(TakeoverRules.Refusal(isMaster: false, wasInStep: true, _history, Id, 101, handshake));
        Assert.Null(TakeoverRules.Refusal(isMaster: false, wasInStep: true, _history, Id, 100, handshake));
    }

    private string? Refusal(long offset, bool isLossless)
    {
        var handshake = new ReplicaHandshake();
        if (isLossless)
        {
            Assert.Null(handshake.Apply("capa"u8, "lossless-failover"u8));
        }

        return TakeoverRules.Refusal(isMaster: false, wasInStep: true, _history, Id, offset, handshake);
    }
}
