using System.Text;
using AkkaKv.Commands;
using AkkaKv.Keyspace;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Memory;

/// <summary>Background work that must keep pace with clients: how much time it gets, and that every task gets a share.</summary>
public sealed class BackgroundWorkTests : IDisposable
{
    private const long NanosecondsPerLook = 50_000;

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    private void AddExpiring(int count, int database = 0, int valueLength = 1)
    {
        for (int i = 0; i < count; i++)
        {
            _node.Store[database].SetString(Encoding.ASCII.GetBytes($"expires:{i}"), new byte[valueLength], _node.NowMs + 1);
        }
    }

    [Fact]
    public void An_idle_server_removes_all_expired_keys_and_fields_without_waiting_for_the_next_tick()
    {
        AddExpiring(50_000);
        AddExpiring(50_000, database: 3);
        for (int i = 0; i < 1000; i++)
        {
            _node.Line($"HSET hash:{i} expires 1 stays 2");
            _node.Line($"HPEXPIRE hash:{i} 1 FIELDS 1 expires");
        }

        _node.Server.NanosecondsPerLook = NanosecondsPerLook;
        _node.Advance(2);
        Assert.True(_node.Store[0].Count > 1000);
        for (int turns = 0; _node.Store[0].Count > 1000 || _node.Store[3].Count > 0 || _node.Engine.Statistics.ExpiredFields < 1000; turns++)
        {
            Assert.Equal(turns + 1, _node.Server.TurnsRequested);
            Assert.True(turns < 5000);
            _node.Engine.Housekeeping.ContinueWork(_node.NowMs);
        }
    }

    [Theory]
    [InlineData(1, 1, 0.40, 0.60)]
    [InlineData(10, 1, 0.65, 0.85)]
    [InlineData(1, 5000, 0.65, 0.85)]
    public void Under_load_the_time_share_of_expiry_grows_with_active_expire_effort_and_with_the_backlog(
        int effort, int lateMs, double least, double most)
    {
        Assert.Equal("OK", _node.Line($"CONFIG SET active-expire-effort {effort}"));
        AddExpiring(200_000);
        _node.Server.NanosecondsPerLook = 10_000;
        _node.Advance(1 + lateMs);
        long upkeep = 0;
        long longest = 0;
        long started = _node.Server.TimestampNanoseconds;
        for (int i = 0; i < 200; i++)
        {
            _node.Line("PING");
            _node.Server.TimestampNanoseconds += 40_000;
            long before = _node.Server.TimestampNanoseconds;
            _node.Engine.Housekeeping.EndTurn(_node.NowMs);
            long taken = _node.Server.TimestampNanoseconds - before;

            // Ignore very short durations: even a check that finds no background work reads the fake clock, which advances it.
            upkeep += taken > 100_000 ? taken : 0;
            longest = Math.Max(longest, taken);
        }

        Assert.True(_node.Store[0].Count > 0);
        Assert.InRange((double)upkeep / (_node.Server.TimestampNanoseconds - started), least, most);
        Assert.InRange(longest, 400_000, 600_000);
    }

    [Fact]
    public void An_index_build_gets_a_third_of_the_time_behind_slow_commands()
    {
        for (int i = 0; i < 5_000; i++)
        {
            _node.Line($"HSET doc:{i} n {i}");
        }

        _node.Server.NanosecondsPerLook = NanosecondsPerLook;
        _node.Line("FT.CREATE index SCHEMA n NUMERIC");
        long started = _node.Server.TimestampNanoseconds;
        while (!_node.Engine.Indexes.Find("index")!.IsBuilt)
        {
            _node.Server.TimestampNanoseconds += 20_000_000;
            _node.Engine.Housekeeping.EndTurn(_node.NowMs);
        }

        Assert.InRange((_node.Server.TimestampNanoseconds - started) / (5_000.0 * NanosecondsPerLook), 2, 4);
    }

    [Fact]
    public void Large_values_that_were_removed_are_freed_as_fast_as_they_come()
    {
        _node.Server.NanosecondsPerLook = 1000;
        string[] request = ["SADD", "set", .. Enumerable.Range(0, 20_000).Select(i => $"member:{i}")];
        for (int round = 0; round < 20; round++)
        {
            _node.Do(request);
            _node.Line("DEL set");
            _node.Engine.Housekeeping.EndTurn(_node.NowMs);
        }

        for (int turns = 0; _node.Store.ReclaimCount > 0; turns++)
        {
            Assert.True(turns < 100);
            _node.Engine.Housekeeping.ContinueWork(_node.NowMs);
        }

        Assert.True(_node.Store.UsedMemory < 200_000);
    }

    [Fact]
    public void The_tracking_table_is_trimmed_to_its_limit_regardless_of_how_many_keys_were_read()
    {
        TestClient client = _node.Connect();
        client.Line("HELLO 3");
        client.Line("CLIENT TRACKING ON");
        for (int i = 0; i < 20_000; i++)
        {
            client.Line($"GET key:{i}");
        }

        _node.Line("CONFIG SET tracking-table-max-keys 100");
        _node.Advance(100);
        Assert.Equal(100, _node.Engine.Tracking.KeyCount);
        Assert.Equal(19_900, client.Received().Length);
    }

    [Theory]
    [InlineData("noeviction")]
    [InlineData("allkeys-lru")]
    [InlineData("allkeys-random")]
    [InlineData("volatile-ttl")]
    public void Expired_keys_are_removed_before_live_ones_are_evicted_or_writes_are_refused(string policy)
    {
        for (int i = 0; i < 500; i++)
        {
            _node.Ask("SET", $"live:{i}", new string('x', 500), "EX", "100");
        }

        AddExpiring(1000, database: 2, valueLength: 500);
        _node.Line($"CONFIG SET maxmemory-policy {policy} maxmemory {_node.Engine.MemoryLimit.CountedBytes}");
        _node.NowMs += 2;
        for (int i = 0; i < 700; i++)
        {
            Assert.Equal("OK", _node.Ask("SET", $"new:{i}", new string('x', 500)));
        }

        Assert.Equal(0, _node.Engine.Statistics.EvictedKeys);
        Assert.Equal(1200, _node.Store[0].Count);
        Assert.InRange(_node.Store[2].Count, 1, 400);
    }
}
