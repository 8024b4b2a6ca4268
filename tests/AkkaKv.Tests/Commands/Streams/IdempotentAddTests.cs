using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Sessions;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Streams;

public sealed class IdempotentAddTests : IDisposable
{
    private readonly TestNode _node = new(new ServerSettings { RedisVersion = RedisVersion.Redis88 });

    public void Dispose() => _node.Dispose();

    [Fact]
    public void An_entry_and_its_id_are_propagated_in_one_transaction_and_a_retry_is_not()
    {
        string id = $"{_node.NowMs}-0";
        Assert.Equal($"\"{id}\"", _node.Line("XADD s IDMP p a MAXLEN 0 * f v"));
        Assert.Equal($"\"{id}\"", _node.Line("XADD s IDMP p a * f other"));
        Assert.Equal(
            ["MULTI", $"XADD s {id} f v", "XCFGSET s IDMP-DURATION 100 IDMP-MAXSIZE 100", $"XIDMPRECORD s p a {id}", "XTRIM s MAXLEN 0", "EXEC"],
            _node.Propagated);
    }

    [Fact]
    public void A_retry_after_a_failover_adds_nothing_whatever_the_settings_of_the_replica()
    {
        using TestNode replica = new();
        replica.Line("CONFIG SET stream-idmp-maxsize 1 stream-idmp-duration 1");
        string first = _node.Line("XADD s IDMP p a * f v");
        _node.Line("XADD s IDMP p b * f v");
        TestClient master = MasterOf(replica);
        Array.ForEach(_node.Propagated, command => master.DoMany(command.Split(' ')));
        replica.Advance(5000);
        Assert.Equal(first, replica.Line("XADD s IDMP p a * f v"));
        Assert.Equal("(integer) 2", replica.Line("XLEN s"));
    }

    [Theory]
    [InlineData("XADD s IDMP p a 2-0 f v")]
    [InlineData("XIDMPRECORD s p a 2-0")]
    public void A_replica_accepts_a_reused_id_that_expired_earlier_on_its_master(string command)
    {
        TestClient master = MasterOf(_node);
        master.DoMany("XADD s IDMP p a 1-0 f v".Split(' '));
        master.DoMany(command.Split(' '));
        Assert.Equal("\"2-0\"", _node.Line("XADD s IDMP p a * f v"));
    }

    [Fact]
    public void A_retry_that_redis_propagates_adds_nothing_even_if_its_id_has_expired_here()
    {
        TestClient master = MasterOf(_node);
        master.DoMany("XADD s IDMP p a 1-0 f v".Split(' '));
        _node.Advance(1);
        Assert.Equal(0, IdsTracked("s"));
        master.DoMany("XADD s IDMP p a * f v".Split(' '));
        Assert.Equal("(integer) 1", _node.Line("XLEN s"));
    }

    [Fact]
    public void The_id_that_follows_from_the_fields_is_the_one_that_redis_derives()
    {
        string added = _node.Line("XADD s * f v");
        _node.Ask("XIDMPRECORD", "s", "p", Encoding.Latin1.GetString(Convert.FromHexString("b83475fd9025a5f78deb50986b4e3fa2")), added.Trim('"'));
        Assert.Equal(added, _node.Line("XADD s IDMPAUTO p * a b f v"));
    }

    [Fact]
    public void Ids_expire_and_free_their_memory_even_after_the_stream_is_copied_renamed_moved_or_restored()
    {
        _node.Line("XADD s * f v");
        _node.Line("XCFGSET s IDMP-DURATION 10");
        long plain = _node.Do("MEMORY", "USAGE", "s").Integer;
        for (int i = 0; i < 300; i++)
        {
            _node.Line($"XIDMPRECORD s p{i % 7} {i} {_node.NowMs}-0");
        }

        Assert.True(_node.Do("MEMORY", "USAGE", "s").Integer > plain + (300 * 24));
        Array.ForEach(["COPY s t", "COPY s gone", "RENAME t u", "COPY s v", "MOVE v 1", "SET gone x"], command => _node.Line(command));
        _node.Ask("RESTORE", "w", "0", Encoding.Latin1.GetString(_node.Do("DUMP", "s").Bytes));
        _node.Advance(9999);
        Assert.All((string[])["s", "u", "w"], key => Assert.Equal(300, IdsTracked(key)));
        _node.Advance(1);
        for (int i = 0; i < 100; i++)
        {
            _node.Advance(1);
        }

        Assert.All((string[])["s", "u", "w"], key => Assert.Equal(0, IdsTracked(key)));

        // Allow some slack in MEMORY USAGE: an allocator page's header is attributed to the value that first uses the page or frees its last block.
        Assert.InRange(_node.Do("MEMORY", "USAGE", "s").Integer, 0, plain + 1024);
        _node.Line("SELECT 1");
        Assert.Equal(0, IdsTracked("v"));
    }

    [Fact]
    public void A_stream_is_saved_as_the_oldest_type_that_holds_its_state()
    {
        int TypeAfter(string command)
        {
            Assert.DoesNotContain("(error)", _node.Line(command), StringComparison.Ordinal);
            return _node.Do("DUMP", "s").Bytes[0];
        }

        Assert.Equal(19, TypeAfter("XGROUP CREATE s g 0 MKSTREAM"));
        Assert.Equal(26, TypeAfter("XADD s IDMP p a * f v"));
        string id = $"{_node.NowMs}-0";
        _node.Advance(100_000);
        Assert.Equal(19, TypeAfter("XREADGROUP GROUP g c STREAMS s >"));
        Assert.Equal(27, TypeAfter($"XNACK s g FAIL IDS 1 {id}"));
        Assert.Equal(19, TypeAfter($"XCLAIM s g c 0 {id}"));
        Assert.Equal(27, TypeAfter($"XNACK s g FAIL IDS 1 {id}"));
        Assert.Equal(19, TypeAfter("XGROUP DESTROY s g"));
        Assert.Equal(26, TypeAfter("XCFGSET s IDMP-MAXSIZE 5"));
        Assert.Equal(19, TypeAfter("XCFGSET s IDMP-MAXSIZE 100"));
    }

    private static TestClient MasterOf(TestNode replica)
    {
        TestClient master = replica.Connect();
        master.Session.Kind = SessionKind.Master;
        return master;
    }

    private long IdsTracked(string key) => _node.Do("XINFO", "STREAM", key).Items.Chunk(2).Single(pair => pair[0].Text == "iids-tracked")[1].Integer;
}
