using AkkaKv.Engine.Cluster;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Tests that clients that turn on CLIENT MAINT_NOTIFICATIONS are notified when their node's slots move.</summary>
public sealed class SlotMoveNotificationTests : IDisposable
{
    private static readonly ShardNode Self = new("10.0.0.1", 7001);
    private static readonly ShardNode Replica = new("10.0.0.1", 7003);
    private static readonly ShardNode Other = new("10.0.0.2", 7002);
    private static readonly SlotMap First = SlotMap.Even(["a", "b"]);
    private static readonly SlotMove Move = new("m1", "a", "b", [new SlotRange(7, 7), new SlotRange(800, 900)]);

    private readonly TestNode _node = new();
    private readonly TestClient _client;

    public SlotMoveNotificationTests()
    {
        _node.Engine.Cluster = new ClusterState("a", Self);
        Learn(First);
        _client = _node.Connect();
        _client.Line("HELLO 3");
    }

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Clients_are_notified_when_a_slot_move_starts_and_of_the_new_owner_when_it_completes()
    {
        Assert.Equal("OK", _client.Line("CLIENT MAINT_NOTIFICATIONS ON moving-endpoint-type internal-ip"));
        Learn(First.Begin(Move)!);
        Assert.Equal([">[SMIGRATING, (integer) 32775, 7,800-900]"], Heard());
        Learn(First.Begin(Move)!.Complete("m1")!);
        Assert.Equal([">[SMIGRATED, (integer) 49159, [[10.0.0.1:7001, 10.0.0.2:7002, 7,800-900]]]"], Heard());
    }

    [Fact]
    public void A_cancelled_move_is_reported_with_the_source_as_the_new_owner()
    {
        _client.Line("CLIENT MAINT_NOTIFICATIONS ON");
        Learn(First.Begin(Move)!);
        _ = Heard();
        Learn(First.Begin(Move)!.Cancel("m1")!);
        Assert.Equal([">[SMIGRATED, (integer) 49159, [[10.0.0.1:7001, 10.0.0.1:7001, 7,800-900]]]"], Heard());
    }

    [Fact]
    public void Slots_that_move_one_by_one_are_batched_into_one_notification()
    {
        _client.Line("CLIENT MAINT_NOTIFICATIONS ON");
        SlotMap map = First;
        for (int slot = 0; slot < 10; slot++)
        {
            map = map.Begin(new SlotMove($"m{slot}", "a", "b", [new SlotRange(slot, slot)]))!;
            Learn(map);
            map = map.Complete($"m{slot}")!;
            Learn(map);
        }

        Assert.Equal([">[SMIGRATING, (integer) 32768, 0]", ">[SMIGRATED, (integer) 49152, [[10.0.0.1:7001, 10.0.0.2:7002, 0]]]"], Heard());
        _node.Advance(1_000);
        Assert.Equal([">[SMIGRATED, (integer) 344065, [[10.0.0.1:7001, 10.0.0.2:7002, 1-9]]]"], Heard());
    }

    [Fact]
    public void A_demoted_master_notifies_its_clients_of_the_new_master()
    {
        _client.Line("CLIENT MAINT_NOTIFICATIONS ON");
        Learn(First, new Shard("a", 4, Replica, [Self]));
        string notice = Assert.Single(Heard());
        Assert.EndsWith("[[10.0.0.1:7001, 10.0.0.1:7003, 0-8191]]]", notice, StringComparison.Ordinal);
    }

    [Fact]
    public void Two_masters_give_their_moves_of_one_map_different_numbers()
    {
        using var second = new TestNode();
        second.Engine.Cluster = new ClusterState("b", Other);
        second.Engine.Slots.Learn(_node.Engine.Cluster!.View, second.NowMs);
        TestClient other = second.Connect();
        other.Line("HELLO 3");
        other.Line("CLIENT MAINT_NOTIFICATIONS ON");
        _client.Line("CLIENT MAINT_NOTIFICATIONS ON");

        Learn(First.Begin(Move)!.Complete("m1")!.Begin(new SlotMove("m2", "b", "a", [new SlotRange(9000, 9000)]))!.Complete("m2")!);
        second.Engine.Slots.Learn(_node.Engine.Cluster.View, second.NowMs);

        Assert.NotEqual(Assert.Single(Heard()).Split(',')[1], Assert.Single(other.ReceivedText()).Split(',')[1]);
    }

    [Fact]
    public void An_IPv6_address_is_written_as_in_MOVED()
    {
        _client.Line("CLIENT MAINT_NOTIFICATIONS ON");
        Learn(First, new Shard("a", 4, new ShardNode("fd00::3", 7003), [Self]));
        Assert.EndsWith("[[10.0.0.1:7001, fd00::3:7003, 0-8191]]]", Assert.Single(Heard()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("CLIENT MAINT_NOTIFICATIONS OFF")]
    [InlineData("RESET")]
    public void Clients_that_have_not_opted_in_get_no_notices(string request)
    {
        _client.Line("CLIENT MAINT_NOTIFICATIONS ON");
        _client.Line(request);
        Learn(First.Begin(Move)!);
        Assert.Empty(Heard());
    }

    [Theory]
    [InlineData("CLIENT MAINT_NOTIFICATIONS MAYBE", "ERR syntax error")]
    [InlineData("CLIENT MAINT_NOTIFICATIONS ON moving-endpoint-type", "ERR syntax error")]
    [InlineData("CLIENT MAINT_NOTIFICATIONS ON moving-endpoint-type nowhere",
        "ERR the endpoint type is one of internal-ip, external-ip, internal-fqdn, external-fqdn and none")]
    public void Invalid_arguments_are_refused(string request, string error) => Assert.Equal($"(error) {error}", _client.Line(request));

    [Fact]
    public void With_RESP2_there_are_no_notices() =>
        Assert.Equal("(error) ERR CLIENT MAINT_NOTIFICATIONS needs RESP3 (HELLO 3)", _node.Connect().Line("CLIENT MAINT_NOTIFICATIONS ON"));

    private string[] Heard() => [.. _client.ReceivedText().Select(text => text.Replace("\"", "", StringComparison.Ordinal))];

    private void Learn(SlotMap map, Shard? own = null) => _node.Engine.Slots.Learn(
        ClusterView.Unknown.With(map).With(own ?? new Shard("a", 0, Self, [Replica])).With(new Shard("b", 0, Other, [])), _node.NowMs);
}
