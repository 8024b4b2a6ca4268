using AkkaKv.Protocol;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Commands.Imports;

namespace AkkaKv.Tests.Commands;

/// <summary>CLUSTERSCAN over the shards a, b and c, by a client that sends each cursor to the owner of its slot.</summary>
public sealed class ClusterScanTests : IDisposable
{
    private static readonly string[] Keys = [.. Enumerable.Range(0, 200).Select(number => $"key:{number}")];

    private readonly Dictionary<string, TestNode> _nodes;
    private SlotMap _map = SlotMap.Even(["a", "b", "c"]);

    public ClusterScanTests()
    {
        _nodes = _map.Shards.ToDictionary(shard => shard, shard => SlotMoveFixture.NodeOf(shard, _map));
        Array.ForEach(Keys, key => OwnerOf(key).Line($"SET {key} 1"));
    }

    public void Dispose()
    {
        foreach (TestNode node in _nodes.Values)
        {
            node.Dispose();
        }
    }

    [Fact]
    public void Each_key_is_returned_once_and_each_shard_is_visited_once_even_with_scattered_slots()
    {
        Move(new SlotRange(100, 900), "c");
        Move(new SlotRange(7000, 8000), "a");
        Move(new SlotRange(15000, 16000), "b");
        int calls = 0;

        Assert.Equal(Keys.Order(), Scan("COUNT 1000", () => calls++).Order());
        Assert.Equal(1 + _nodes.Count, calls);
    }

    [Fact]
    public void No_key_is_missed_while_slots_move()
    {
        var random = new Random(1);
        for (int round = 0; round < 6; round++)
        {
            int movesLeft = 5;
            List<string> found = Scan("COUNT 10", () =>
            {
                if (random.Next(4) == 0 && movesLeft-- > 0)
                {
                    int first = random.Next(KeySlot.Count);
                    SlotRange owned = _map.RangesOf(_map.OwnerOf(first)!).First(range => range.Last >= first);
                    Move(random.Next(2) == 0 ? owned : owned with { First = first },
                        _map.Shards.Where(shard => shard != _map.OwnerOf(first)).ElementAt(random.Next(2)));
                }
            });

            Assert.Empty(Keys.Except(found));
        }
    }

    [Fact]
    public void Options_choose_keys_by_name_type_and_slot()
    {
        OwnerOf("foo").Line("RPUSH foo 1");
        OwnerOf("foo").Line("SET {foo}bar 1");

        Assert.Equal(["key:199"], Scan("MATCH *199"));
        Assert.Equal(["foo"], Scan("TYPE list"));
        Assert.Equal(["foo", "{foo}bar"], Scan("SLOT 12182").Order(StringComparer.Ordinal));
    }

    [Fact]
    public void The_cursor_is_redirected_like_a_key_but_needs_no_permission()
    {
        Assert.StartsWith("(error) MOVED 866 ", _nodes["b"].Line("CLUSTERSCAN 0-{hello}-0"));
        _nodes["a"].Line("ACL SETUSER default resetkeys resetchannels");
        Assert.False(_nodes["a"].Do("CLUSTERSCAN", "0-{hello}-0").IsError);
    }

    private TestNode OwnerOf(string key) => _nodes[_map.OwnerOf(KeySlot.Of(System.Text.Encoding.ASCII.GetBytes(key)))!];

    private List<string> Scan(string options, Action? betweenCalls = null)
    {
        var found = new List<string>();
        string cursor = "0";
        do
        {
            RespValue reply = OwnerOf(cursor).Do(["CLUSTERSCAN", cursor, .. options.Split(' ')]);
            cursor = reply[0].Text;
            found.AddRange(reply[1].Items.Select(key => key.Text));
            betweenCalls?.Invoke();
        }
        while (cursor != "0");
        return found;
    }

    /// <summary>The source shard keeps its copies of the moved keys, as it does for a while after a real slot move.</summary>
    private void Move(SlotRange slots, string target)
    {
        _map = _map.Begin(new SlotMove("m", _map.OwnerOf(slots.First)!, target, [slots]))!.Complete("m")!;
        foreach (TestNode node in _nodes.Values)
        {
            node.Learn(_map);
        }

        Array.ForEach(Keys, key => OwnerOf(key).Line($"SET {key} 1"));
    }
}
