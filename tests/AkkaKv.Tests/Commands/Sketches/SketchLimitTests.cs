using System.Text;
using AkkaKv.Modules.TopK;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Protocol;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Commands.Sketches;

/// <summary>Tests memory use, snapshots and key commands for count-min sketches, top-k lists and t-digests.</summary>
[Collection(AllocationTestCollection.Name)]
public sealed class SketchLimitTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("CMS.INITBYDIM k 1000000 2")]
    [InlineData("CMS.INITBYPROB k 0.000002 0.25")]
    [InlineData("TOPK.RESERVE k 10 1000000 1 0.9")]
    public void A_sketch_that_exceeds_maxmemory_is_refused_unless_it_comes_from_the_master(string request)
    {
        _node.Run("CONFIG SET maxmemory 4mb");
        _node.AssertRefused(request, "OOM command not allowed when used memory > 'maxmemory'.");
        _node.ConnectAsMaster().DoMany(request.Split(' '));
        Assert.InRange(_node.Do("MEMORY", "USAGE", "k").Integer, 8_000_000, 12_100_000);
    }

    [Theory]
    [InlineData("CMS.MERGE c 30000", " c", 1024)]
    [InlineData("TDIGEST.MERGE d 30000", " d", 128)]
    public void A_merge_that_would_read_too_much_is_refused(string request, string source, int megabytes)
    {
        _node.Run("CMS.INITBYDIM c 2000 5", "TDIGEST.CREATE d COMPRESSION 1000", "TDIGEST.ADD d " + string.Join(' ', Enumerable.Range(0, 1000)));
        _node.AssertRefused(request + string.Concat(Enumerable.Repeat(source, 30_000)), $"ERR the sources of a merge may have at most {megabytes} MB together");
    }

    [Fact]
    public void A_transaction_is_not_cut_short_by_a_sketch_that_fits_maxmemory_by_itself()
    {
        _node.Run("CONFIG SET maxmemory 12mb", "CMS.INITBYDIM first 1000000 2", "MULTI", "SET a 1", "CMS.INITBYDIM second 1000000 2");
        Assert.Equal("[OK, OK]", _node.Line("EXEC"));
    }

    [Fact]
    public void Items_beyond_the_limit_of_a_list_are_refused_before_any_is_counted()
    {
        _node.Run("TOPK.RESERVE t 3");
        byte[][] request = ["TOPK.ADD"u8.ToArray(), "t"u8.ToArray(), "a"u8.ToArray(), new byte[TopKView.ItemBytesMax]];
        _node.Engine.Execute(_node.Client.Session, new OwnedRequestArguments(request).View, _node.NowMs);
        Assert.Equal(["(error) TopK: the items of a list may have at most 64 MB together"], _node.Client.ReceivedText());
        Assert.Equal("[]", _node.Line("TOPK.LIST t"));
    }

    [Theory]
    [InlineData("CMS.MERGE d 2 a b WEIGHTS 1 2")]
    [InlineData("TDIGEST.MERGE d 2 a b COMPRESSION 10")]
    public void The_sources_of_a_merge_are_keys_that_a_user_must_be_allowed_to_read(string request)
    {
        Assert.Equal("d a b", _node.Flat("COMMAND GETKEYS " + request));
        _node.Run("ACL SETUSER u on nopass +@all ~d ~a", "AUTH u x");
        Assert.StartsWith("(error) NOPERM", _node.Line(request), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("CMS.MERGE c 1 c WEIGHTS 2")]
    [InlineData("TDIGEST.MERGE d 1 d")]
    [InlineData("TDIGEST.RESET d")]
    public void A_snapshot_keeps_a_sketch_that_is_merged_or_reset(string request)
    {
        _node.Run("CMS.INITBYDIM c 10 2", "CMS.INCRBY c a 1", "TDIGEST.CREATE d", "TDIGEST.ADD d 1 2");
        string before = DataDigest.Of(_node.Store);
        var file = new OutputBuffer();
        using var snapshot = _node.Store.TryBeginSnapshot()!;
        var dump = new StoreRdbWriter(snapshot, file, new RdbPreamble(RdbPreamble.CompatibleVersion, 1_700_000_000, 12345, Replication: null));
        _node.Run(request);
        Assert.True(dump.Continue(1 << 20));

        using var loaded = new TestNode();
        var reader = new RdbReader(new RdbKeyspaceLoader(loaded.Store));
        reader.Feed(file.ToArray());
        reader.Complete();
        Assert.Equal(before, DataDigest.Of(loaded.Store));
        Assert.NotEqual(before, DataDigest.Of(_node.Store));
    }

    [Fact]
    public void Commands_on_sketches_take_no_managed_memory()
    {
        _node.Run("CMS.INITBYDIM c 100 3", "TOPK.RESERVE t 2", "TDIGEST.CREATE d");
        string[] lines =
        [
            "CMS.INCRBY c a 1", "CMS.QUERY c a", "CMS.MERGE c 1 c", "CMS.INFO c",
            "TOPK.ADD t a b c d", "TOPK.INCRBY t e 100", "TOPK.QUERY t a", "TOPK.COUNT t a", "TOPK.LIST t WITHCOUNT", "TOPK.INFO t",
            "TDIGEST.ADD d 3 1.5 2", "TDIGEST.MERGE e 1 d OVERRIDE", "TDIGEST.QUANTILE d 0.3", "TDIGEST.CDF d 2.5", "TDIGEST.RANK d 2",
            "TDIGEST.BYRANK d 1", "TDIGEST.TRIMMED_MEAN d 0.1 0.9", "TDIGEST.INFO d", "TDIGEST.RESET e",
        ];
        OwnedRequestArguments[] requests = [.. lines.Select(line => new OwnedRequestArguments([.. line.Split(' ').Select(Encoding.ASCII.GetBytes)]))];
        Assert.Equal(0, ManagedAllocationMeter.TakenBy(() =>
        {
            for (int number = 0; number < 2000; number++)
            {
                _node.Engine.Execute(_node.Client.Session, requests[number % requests.Length].View, _node.NowMs);
                _node.Client.Session.Output.Consume(_node.Client.Session.Output.Length);
                _node.Replication.DropPropagated();
            }
        }));
        Assert.Equal(0, _node.Client.Session.Reply.ErrorCount);
    }
}
