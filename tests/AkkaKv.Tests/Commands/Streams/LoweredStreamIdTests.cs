using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Streams;

/// <summary>XSETID can set a stream's last id below the ids of deleted entries, so the ids stored in one stream node may no longer be ascending.</summary>
public sealed class LoweredStreamIdTests : IDisposable
{
    private const int IdMax = 12;

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("XADD s 1 f v;XADD s 3 f v;XDEL s 3;XSETID s 1;XADD s 2 f v", "1-0 2-0")]
    [InlineData("XADD s 1 f v;XADD s 3 f v;XDEL s 3;XSETID s 1;XADD s 3 f v", "1-0 3-0")]
    [InlineData("XADD s 5 f v;XADD s 7 f v;XDEL s 7;XTRIM s MINID 6;XSETID s 1;XADD s 2 f v", "2-0")]
    public void An_entry_below_a_deleted_one_is_found_and_saved(string requests, string ids)
    {
        foreach (string request in requests.Split(';'))
        {
            _node.Line(request);
        }

        Assert.Equal(ids, Ids("XRANGE", "s", "-", "+"));
        AssertWhole();
    }

    /// <summary>
    /// The payload was made by Redis 7.0: a stream's last id was lowered with XSETID, then <c>XADD s 3 g w</c> was run, and the stream was dumped with DUMP.
    /// </summary>
    [Fact]
    public void A_node_of_Redis_with_entries_below_its_own_id_is_loaded()
    {
        byte[] payload = Convert.FromHexString(
            "13011000000000000000050000000000000000c33d404513450000001b00020102010101816602000103010020010381760204200a0002c00a030201"
            + "dffd201c6016030001dffe200b202f0767028177020601ff0203000200070004000a00a58f94b057526630");
        Assert.Equal("OK", _node.Do("RESTORE", "s", "0", Encoding.Latin1.GetString(payload)).Text);
        _node.Line("XADD s 4 f v");

        Assert.Equal("2-0 3-0 4-0", Ids("XRANGE", "s", "-", "+"));
        Assert.Equal(["g", "w"], _node.Do("XRANGE", "s", "3", "3")[0][1].Items.Select(item => item.Text));
        AssertWhole();
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(100)]
    [Trait("Suite", "Slow")]
    public void Every_stream_that_random_commands_make_can_be_searched_and_loaded(int entriesPerNode)
    {
        var random = new Random(entriesPerNode);
        _node.Line($"CONFIG SET stream-node-max-entries {entriesPerNode}");
        _node.Line("XGROUP CREATE s g 0 MKSTREAM");
        for (int step = 0; step < 5000; step++)
        {
            int id = random.Next(1, IdMax);
            string[] requests =
            [
                $"XADD s {id} f v", $"XADD s {id} g v", $"XDEL s {id}", $"XDEL s {id} {id + 1}", $"XSETID s {id}",
                $"XSETID s {id} ENTRIESADDED {id} MAXDELETEDID 1", $"XTRIM s MINID {id}",
                $"XTRIM s MINID {id} ACKED", $"XTRIM s MAXLEN {id / 4} DELREF", $"XREADGROUP GROUP g c{id % 2} STREAMS s >", $"XGROUP SETID s g {id}",
                $"XACK s g {id}",
                $"XNACK s g FAIL IDS 1 {id} FORCE", $"XCLAIM s g c0 0 {id} FORCE", $"XIDMPRECORD s p i{step % 3} {id}", $"XGROUP DELCONSUMER s g c{id % 2}",
            ];
            _node.Line(requests[random.Next(requests.Length)]);
            AssertWhole();
        }
    }

    private void AssertWhole()
    {
        Assert.Equal("OK", _node.Do("EVAL", "return redis.call('RESTORE', 'copy', 0, redis.call('DUMP', 's'), 'REPLACE')", "0").Text);
        Assert.Equal(_node.Line("XRANGE s - +"), _node.Line("XRANGE copy - +"));
        IReadOnlyList<RespValue> entries = _node.Do("XRANGE", "s", "-", "+").Items;
        Assert.Equal(entries.Count, _node.Do("XLEN", "s").Integer);
        foreach (string id in entries.Select(entry => entry[0].Text))
        {
            Assert.Equal(id, Ids("XRANGE", "s", id, id));
            Assert.Equal(id, Ids("XREVRANGE", "s", id, id));
        }
    }

    private string Ids(params string[] request) => string.Join(' ', _node.Do(request).Items.Select(entry => entry[0].Text));
}
