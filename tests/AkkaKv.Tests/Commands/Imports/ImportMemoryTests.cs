using AkkaKv.Tests.Commands.Harness;
using static AkkaKv.Tests.Commands.Imports.SlotMoveFixture;

namespace AkkaKv.Tests.Commands.Imports;

/// <summary>Tests moving hash slots to a target node that has a <c>maxmemory</c> limit.</summary>
public sealed class ImportMemoryTests : IDisposable
{
    private static readonly string Kilobyte = new('x', 1000);

    private readonly TestNode _target = NodeOf("b", First, Begun);

    public void Dispose() => _target.Dispose();

    [Theory]
    [InlineData("allkeys-lru")]
    [InlineData("allkeys-lfu")]
    [InlineData("allkeys-random")]
    [InlineData("volatile-lru")]
    [InlineData("volatile-ttl")]
    public void An_import_evicts_keys_of_the_target_and_none_of_its_own(string policy)
    {
        Fill(policy);
        TestClient source = _target.StartImport();
        for (int i = 0; i < 1000; i++)
        {
            Assert.Equal("OK", source.Line($"SET {{hello}}{i} {Kilobyte} PXAT {_target.NowMs + 50_000}"));
        }

        Assert.Equal("OK", source.Line("CLUSTER IMPORTSLOTS END m1"));
        _target.Learn(Completed);
        Assert.Equal(1000, _target.Store[0].CountOfGroup(866));
        Assert.InRange(_target.Engine.Statistics.EvictedKeys, 500, 1500);
    }

    [Theory]
    [InlineData("noeviction")]
    [InlineData("allkeys-lru")]
    [InlineData("volatile-ttl")]
    public void An_import_that_does_not_fit_fails_and_frees_its_memory_at_once(string policy)
    {
        Fill(policy);
        TestClient source = _target.StartImport();
        string? error = Enumerable.Range(0, 5000).Select(i => source.Line($"SET {{hello}}{i} {Kilobyte} PX 50000")).FirstOrDefault(reply => reply != "OK");
        Assert.StartsWith("(error) OOM The slots do not fit", error);
        Assert.Equal("OK", _target.Line("SET foo 1"));
        Assert.Equal(error, source.Line("RPUSH {hello}list rest"));
        Assert.Equal(error, source.Line("CLUSTER IMPORTSLOTS END m1"));
        _target.Settle();
        Assert.Equal(0, _target.Store[0].CountOfGroup(866));

        Assert.Equal(error, _target.Connect().Line("CLUSTER IMPORTSLOTS START m1"));
        _target.Line("CONFIG SET maxmemory 1gb");
        _target.StartImport();
    }

    [Fact]
    public void An_unfinished_import_gives_way_to_the_clients_of_the_target()
    {
        Fill("noeviction");
        TestClient source = _target.StartImport();
        source.Do("SET", "hello", new string('x', 100_000));
        Assert.All(Enumerable.Range(0, 150), i => Assert.Equal("OK", _target.Line($"SET {{foo}}more{i} {Kilobyte}")));
        Assert.StartsWith("(error) OOM", source.Line("CLUSTER IMPORTSLOTS END m1"));
    }

    [Fact]
    public void A_complete_import_is_kept_even_when_memory_is_short()
    {
        Fill("allkeys-lru");
        TestClient source = _target.StartImport();
        source.Line("SET hello 1");
        source.Line("CLUSTER IMPORTSLOTS END m1");
        _target.Line("CONFIG SET maxmemory 1");
        _target.Settle();
        Assert.True(_target.Store[0].Find("hello"u8).Exists);
    }

    /// <summary>Fills the slot move's target node with two megabytes of its own keys, and sets <c>maxmemory</c> to leave room for 200 kB more.</summary>
    private void Fill(string policy)
    {
        for (int i = 0; i < 2000; i++)
        {
            _target.Line($"SET {{foo}}{i} {Kilobyte} PX 100000");
        }

        _target.Line($"CONFIG SET maxmemory-policy {policy} maxmemory {_target.Store.UsedMemory + 200_000}");
    }
}
