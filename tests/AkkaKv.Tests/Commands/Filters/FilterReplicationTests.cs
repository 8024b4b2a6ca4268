using AkkaKv.Persistence;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;
using static AkkaKv.Tests.Commands.Filters.FilterTestHelpers;

namespace AkkaKv.Tests.Commands.Filters;

public sealed class FilterReplicationTests : IDisposable
{
    private readonly TestNode _master = new();
    private readonly TestNode _replica = new();

    public void Dispose()
    {
        _master.Dispose();
        _replica.Dispose();
    }

    [Fact]
    public void A_replica_with_other_settings_gets_the_same_filters()
    {
        _replica.Line("CONFIG SET bf-error-rate 0.2 bf-initial-size 3 bf-expansion-factor 0 cf-bucket-size 9 cf-max-iterations 1 cf-expansion-factor 4 "
            + "cf-max-expansions 1");
        string[] creations =
        [
            "BF.ADD b0 x", "BF.MADD b1 x y", "BF.INSERT b2 NONSCALING ITEMS x", "BF.RESERVE b3 0.01 10",
            "CF.ADD c0 x", "CF.ADDNX c1 x", "CF.INSERTNX c2 CAPACITY 64 ITEMS x x", "CF.RESERVE c3 64",
        ];
        Assert.All(creations, line => Assert.DoesNotContain("(error)", _master.Line(line), StringComparison.Ordinal));
        for (int key = 0; key < 4; key++)
        {
            _master.Sum($"BF.MADD b{key}", Numbers(0, 300));
            _master.Sum($"CF.INSERT c{key} CAPACITY 4 ITEMS", Numbers(0, 300));
            Assert.All(Numbers(0, 50), item => _master.Line($"CF.DEL c{key} {item}"));
            _master.Line($"CF.COMPACT c{key}");
        }

        AssertReplicaFollows();
    }

    [Theory]
    [InlineData("BF.RESERVE f 0.01 100 EXPANSION 32768", "BF.MADD f", "BF.ADD f other")]
    [InlineData("CF.RESERVE f 128 EXPANSION 32768", "CF.INSERT f ITEMS", "CF.ADD f 0")]
    public void Items_that_maxmemory_refuses_do_not_reach_a_replica(string creation, string insertion, string addition)
    {
        _master.Line(creation);
        _master.Line($"CONFIG SET maxmemory {_master.Engine.MemoryLimit.CountedBytes + 1_000_000}");
        RespValue last = _master.Do([.. insertion.Split(' '), .. Numbers(0, 200)]).Items[^1];
        Assert.True(last.IsError || last.Integer == -1);
        Assert.StartsWith("(error) OOM", Enumerable.Range(0, 5).Select(_ => _master.Line(addition)).ToList()[^1], StringComparison.Ordinal);
        Assert.InRange(_master.Do("MEMORY", "USAGE", "f").Integer, 100, 1000);
        AssertReplicaFollows();
    }

    [Theory]
    [InlineData("BF.RESERVE f 0.01 2000000", "noeviction")]
    [InlineData("CF.RESERVE f 4000000", "allkeys-lru")]
    public void A_filter_that_exceeds_maxmemory_is_refused_unless_the_master_has_it(string creation, string policy)
    {
        _replica.Line($"CONFIG SET maxmemory-policy {policy} maxmemory 2000000");
        Assert.StartsWith("(error) OOM", _replica.Line(creation), StringComparison.Ordinal);
        Assert.Equal("(integer) 0", _replica.Line("DBSIZE"));
        _replica.Replication.IsReplica = true;
        _master.Line(creation);
        AssertReplicaFollows();
    }

    [Theory]
    [InlineData("BF.RESERVE f 0.01 2000000", "BF.ADD f a")]
    [InlineData("CF.RESERVE f 2000000", "CF.ADD f a")]
    public void A_large_filter_is_moved_in_chunks_without_its_empty_ones(string creation, string addition)
    {
        _master.Line(creation);
        _master.Line(addition);
        _master.Line("PEXPIRE f 100000");
        _replica.Line("SET f other");
        OutputBuffer commands = new();
        new KeyCommandWriter(commands).Write(_master.Store[0].Find("f"u8));
        Assert.True(addition.StartsWith('B') || commands.Length < 1_100_000);
        _replica.Replay(commands.ToArray());
        Assert.Equal(DataDigest.Of(_master.Store), DataDigest.Of(_replica.Store));
        Assert.Equal(_master.Line("PEXPIRETIME f"), _replica.Line("PEXPIRETIME f"));
    }

    [Theory]
    [InlineData("BF.ADD f new")]
    [InlineData("BF.LOADCHUNK f 3 ab")]
    [InlineData("CF.ADD f new")]
    [InlineData("CF.DEL f 1")]
    [InlineData("CF.COMPACT f")]
    [InlineData("CF.LOADCHUNK f 3 ab")]
    public void A_snapshot_has_the_filter_from_before_a_change(string change)
    {
        // Fill the filter to capacity, so that BF.ADD must first add a new sub-filter.
        _master.Sum($"{change[..2]}.INSERT f CAPACITY 20 ITEMS", Numbers(0, 20));
        _master.Line("CF.DEL f 0");
        string digest = DataDigest.Of(_master.Store);
        OutputBuffer file = new();
        using (var snapshot = _master.Store.TryBeginSnapshot(false)!)
        {
            StoreRdbWriter dump = new(snapshot, file, new RdbPreamble(RdbPreamble.CompatibleVersion, 1_700_000_000, 0, Replication: null));
            _master.Line(change);
            Assert.True(dump.Continue(int.MaxValue));
        }

        RdbReader reader = new(new RdbKeyspaceLoader(_replica.Store));
        reader.Feed(file.ToArray());
        reader.Complete();
        Assert.NotEqual(digest, DataDigest.Of(_master.Store));
        Assert.Equal(digest, DataDigest.Of(_replica.Store));
    }

    private void AssertReplicaFollows()
    {
        _replica.Replay(_master.Replication.TakeStream());
        Assert.Equal(DataDigest.Of(_master.Store), DataDigest.Of(_replica.Store));
    }
}
