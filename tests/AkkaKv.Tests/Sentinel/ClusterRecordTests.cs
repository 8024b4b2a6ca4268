using System.Text;
using AkkaKv.Cluster;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Sentinel;

/// <summary>Tests the cluster id and slot map that a data node stores, and which slot maps may replace the stored one.</summary>
public sealed class ClusterRecordTests
{
    private static readonly SlotMap First = SlotMap.Even(["a", "b"]);
    private static readonly SlotMap Moved = First.Begin(new SlotMove("m1", "a", "b", [new SlotRange(0, 99)]))!.Complete("m1")!;

    [Fact]
    public void A_record_is_read_as_it_was_written()
    {
        var record = new ClusterRecord(new string('a', ClusterIds.Length), Moved.Begin(new SlotMove("m2", "b", "c", [new SlotRange(5, 9)])));
        Assert.Equal(record, ClusterRecord.Decode(record.Encode()));
        Assert.Equal(ClusterRecord.Blank, ClusterRecord.Decode(ClusterRecord.Blank.Encode()));
    }

    [Theory]
    [InlineData("")]
    [InlineData("""{"format": 0, "cluster-id": "pending"}""")]
    [InlineData("""{"format": 1, "cluster-id": "abc"}""")]
    [InlineData("""{"format": 1, "cluster-id": "pending", "slots": {"version": 3}}""")]
    public void A_damaged_record_is_an_error(string text) => Assert.Throws<FormatException>(() => ClusterRecord.Decode(Encoding.UTF8.GetBytes(text)));

    [Fact]
    public void The_feature_level_is_the_format_and_a_higher_one_is_refused()
    {
        var record = ClusterRecord.Blank with { FeatureLevel = 2 };
        Assert.Contains("\"format\": 2", Encoding.UTF8.GetString(record.Encode()));
        Assert.Equal(record, ClusterRecord.Decode(record.Encode()));
        Assert.Throws<NotSupportedException>(() => ClusterRecord.Decode((record with { FeatureLevel = 99 }).Encode()));
    }

    [Fact]
    public void Every_later_map_follows_an_earlier_one()
    {
        var back = Moved.Begin(new SlotMove("m2", "b", "a", [new SlotRange(50, 59)]))!.Complete("m2")!;
        Assert.True(Moved.Follows(Moved) && Moved.Follows(First) && back.Follows(Moved) && back.Follows(First));
    }

    [Fact]
    public void Neither_an_older_map_nor_a_higher_one_from_another_bootstrap_follows()
    {
        var refounded = First;
        for (var slot = 200; refounded.Version <= Moved.Version + 1; slot++)
        {
            Assert.False(refounded.Follows(Moved));
            refounded = refounded.With([new SlotRange(slot, slot)], "b");
        }
    }
}
