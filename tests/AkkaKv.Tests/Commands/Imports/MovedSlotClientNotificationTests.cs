using AkkaKv.Tests.Commands.Harness;
using static AkkaKv.Tests.Commands.Imports.SlotMoveFixture;

namespace AkkaKv.Tests.Commands.Imports;

/// <summary>The notifications that clients get when their shard has given slots away.</summary>
public sealed class MovedSlotClientNotificationTests
{
    [Theory]
    [InlineData("a", "CLIENT TRACKING ON", true)]
    [InlineData("a", "CLIENT TRACKING ON BCAST", true)]
    [InlineData("b", "CLIENT TRACKING ON", false)]
    public void Tracking_clients_drop_their_caches_when_slots_have_left(string shard, string tracking, bool isTold)
    {
        using TestNode node = NodeOf(shard, First);
        TestClient client = node.Connect();
        client.Line("HELLO 3");
        client.Line(tracking);
        node.Learn(Begun);
        Assert.Empty(client.ReceivedText());

        node.Learn(Completed);

        Assert.Equal(isTold ? [">[\"invalidate\", (nil)]"] : [], client.ReceivedText());
    }

    [Fact]
    public void A_client_that_waits_at_a_replica_is_redirected_when_its_slot_has_left()
    {
        using TestNode node = NodeOf("a", First, Begun);
        node.Follow();
        node.Settle();
        (TestClient moved, TestClient staying) = (node.Connect(), node.Connect());
        moved.Line("READONLY");
        staying.Line("READONLY");
        Assert.Empty(moved.DoMany("XREAD", "BLOCK", "0", "STREAMS", "hello", "$"));
        Assert.Empty(staying.DoMany("XREAD", "BLOCK", "0", "STREAMS", "bar", "$"));

        node.Learn(Completed);

        Assert.Equal(["(error) MOVED 866 10.0.0.1:7098"], moved.ReceivedText());
        Assert.Empty(staying.ReceivedText());
    }
}
