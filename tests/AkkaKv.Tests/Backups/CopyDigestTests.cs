using AkkaKv.Backup;
using AkkaKv.Backup.Copying;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Backups;

public sealed class CopyDigestTests
{
    private const string Group = "XADD k 1 f v;XGROUP CREATE k g 0";
    private const string Pending = $"{Group};XREADGROUP GROUP g c STREAMS k >";

    private const string Unpacked =
        "CONFIG SET hash-max-listpack-entries 0 set-max-intset-entries 0 set-max-listpack-entries 0 zset-max-listpack-entries 0 list-max-listpack-size 1 "
            + "stream-node-max-entries 1 hll-sparse-max-bytes 0";

    private static readonly string[] DistinctData =
    [
        "PING", "SET k a", "SET k b", "SET j a", "SELECT 1;SET k a", "SET k a EX 100", "SET k a EX 101", "PFADD k a", "PFADD k b",
        "RPUSH k a", "RPUSH k a 1", "RPUSH k 1 a", "RPUSH k a a", "SADD k a", "SADD k a 1", "SADD k 1 2", "SADD k 01 2",
        "HSET k a 1", "HSET k 1 a", "HSET k ab c", "HSET k a bc", "HSET k a 1 b 2", "HSET k a 2 b 1", "HSET k a 1 b 2;HEXPIRE k 100 FIELDS 1 a",
        "HSET k a 1 b 2;HEXPIRE k 101 FIELDS 1 a",
        "ZADD k 1 a", "ZADD k 1 b", "ZADD k 0.1 a inf b", "ZADD k inf a 0.1 b",
        "XADD k 1 f v", "XADD k 2 f v", "XADD k 1 g v", "XADD k 1 f w", "XADD k 1 f v;XDEL k 1", "XADD k 1 f v;XSETID k 2",
        "XADD k 1 f v;XADD k 2 g 1 h 2;XADD k 3 f 3;XDEL k 1",
        Group, $"{Group};XGROUP SETID k g 1", Pending, $"{Pending};XCLAIM k g other 0 1",
        "JSON.SET k $ [1]", "JSON.SET k $ [2]", "JSON.SET j $ [1]", "JSON.SET k $ [1];EXPIRE k 100", "BF.ADD k a", "BF.ADD k b", "CF.ADD k a", "CF.ADD k b",
        "JSON.SET k $ [1.0]", "JSON.SET k $ [0.2]", "JSON.SET k $ [0.2000000001]", "JSON.SET k $ [0.20000002]", "JSON.SET k $ [0.201]",
        "CMS.INITBYDIM k 9 2", "CMS.INITBYDIM k 9 2;CMS.INCRBY k a 1", "TOPK.RESERVE k 1", "TOPK.RESERVE k 2", "TDIGEST.CREATE k",
        "TDIGEST.CREATE k;TDIGEST.ADD k 1",
    ];

    [Fact]
    public void Different_data_have_different_digests() => Assert.Distinct(DistinctData.Select(data => Digest(data)));

    [Fact]
    public void Encodings_do_not_count() => Assert.All(DistinctData, data => Assert.Equal(Digest(data), Digest($"{Unpacked};{data}")));

    [Theory]
    [InlineData("SADD k a b", "SADD k b a")]
    [InlineData("PFADD k a", "PFADD k a;PFCOUNT k")]
    [InlineData("ZADD k 0 a", $"{Unpacked};ZADD k -0 a")]
    [InlineData(Pending, $"{Pending};XREADGROUP GROUP g c STREAMS k 0;XREADGROUP GROUP g idle STREAMS k >")]
    [InlineData("TDIGEST.CREATE k;TDIGEST.ADD k 1 2 4", "TDIGEST.CREATE k;TDIGEST.ADD k 1 3 4")]
    [InlineData("TOPK.RESERVE k 1;TOPK.ADD k a", "TOPK.RESERVE k 1;TOPK.ADD k b")]
    [InlineData("JSON.SET k $ {\"v\":[0.2,0.12345679]}", "JSON.SET k $ {\"v\":[0.20000000298023224,0.12345679104328156]}")]
    [InlineData("PING", "SET k a PX 5")]
    [InlineData("PING", "BF.ADD k a;PEXPIRE k 5")]
    [InlineData("PING", "HSET k a 1;HPEXPIRE k 5 FIELDS 1 a")]
    [InlineData("HSET k b 2", "HSET k a 1 b 2;HPEXPIRE k 5 FIELDS 1 a")]
    public void Allowed_differences_on_a_replica_do_not_change_the_digest(string one, string other) => Assert.Equal(Digest(one), Digest(other));

    [Fact]
    public void Keys_in_the_slots_of_other_masters_do_not_count() =>
        Assert.Equal(Digest("SET bar 1"), Digest("SET bar 1;SET foo 1", new SlotSet([new SlotRange(0, 8191)])));

    private static (string Text, long Keys) Digest(string commands, SlotSet? slots = null)
    {
        using var node = new TestNode();
        Assert.All(commands.Split(';'), command => Assert.False(node.Do(command.Split(' ')).IsError));
        var file = new OutputBuffer();
        using var snapshot = node.Store.TryBeginSnapshot(false)!;
        Assert.True(new StoreRdbWriter(snapshot, file, new RdbPreamble(RdbPreamble.CompatibleVersion, 0, 0, Replication: null)).Continue(1 << 20));
        var digests = new SlotDigests(KeyPlacement.None);
        using var sink = new SnapshotDigestSink(digests, slots ?? SlotSet.All, expiredAtMs: node.NowMs + 10);
        var reader = new RdbReader(sink);
        reader.Feed(file.ToArray());
        reader.Complete();
        return (digests.Text, digests.Keys);
    }
}
