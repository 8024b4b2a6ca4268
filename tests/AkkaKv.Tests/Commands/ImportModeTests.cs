using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Tests the <c>import-mode</c> setting and the CLIENT IMPORT-SOURCE command.</summary>
public sealed class ImportModeTests : IDisposable
{
    private readonly TestNode _node = new();
    private readonly TestClient _source;

    public ImportModeTests()
    {
        _source = _node.Connect();
        _node.Line("CONFIG SET import-mode yes");
        _source.Line("CLIENT IMPORT-SOURCE ON");
        _source.Line("SET k 1 PX 10");
        _node.Replication.TakePropagated();
        _node.Advance(100);
    }

    public void Dispose() => _node.Dispose();

    [Fact]
    public void An_expired_key_is_hidden_from_others_and_stays_for_the_source()
    {
        Assert.True(_node.Do("GET", "k").IsNull);
        Assert.Equal(2, _source.Do("INCR", "k").Integer);
        Assert.Equal("2", _source.Do("EVAL", "return redis.call('get', 'k')", "0").Text);
        Assert.Equal(["INCR k"], _node.Propagated);
    }

    [Theory]
    [InlineData("SORT k")]
    [InlineData("GEORADIUS k 0 0 1 m")]
    [InlineData("BITFIELD k GET u8 0")]
    [InlineData("GETEX k")]
    [InlineData("HGETEX k FIELDS 1 f")]
    public void The_read_only_form_of_a_write_command_does_not_delete_an_expired_key(string line)
    {
        Assert.Equal(_node.Line(line.Replace(" k", " missing", StringComparison.Ordinal)), _node.Line(line));
        Assert.Empty(_node.Propagated);
    }

    [Fact]
    public void A_plain_HGETEX_hides_an_expired_field_and_leaves_it()
    {
        _source.Line("HSET h f old other 1");
        _source.Line("HPEXPIRE h 10 FIELDS 1 f");
        _node.Advance(100);

        Assert.True(_node.Do("HGETEX", "h", "FIELDS", "1", "f")[0].IsNull);
        Assert.Equal("old", _source.Do("HGET", "h", "f").Text);
    }

    [Fact]
    public void Only_a_replicated_payload_may_lack_its_checksum()
    {
        const string payload = "\0\u0001v\n\0\0\0\0\0\0\0\0\0";
        Assert.True(_source.Do("RESTORE", "new", "0", payload).IsError);

        _source.Line("CLIENT CAPA replay");
        Assert.Equal("OK", _source.Do("RESTORE", "new", "0", payload).Text);
    }

    [Fact]
    public void A_write_of_another_client_removes_the_expired_key_at_the_replicas_too()
    {
        Assert.Equal(1, _node.Do("INCR", "k").Integer);
        Assert.Contains("DEL k", _node.Propagated);
    }

    [Fact]
    public void An_idempotent_XADD_from_the_source_is_deduplicated_as_for_any_client()
    {
        string id = _source.Line("XADD s IDMP producer one * f v");

        Assert.Equal(id, _source.Line("XADD s IDMP producer one * f v"));
        Assert.Equal(1, _node.Do("XLEN", "s").Integer);
        Assert.Single(_node.Propagated, command => command.StartsWith("XADD s ", StringComparison.Ordinal));
    }

    [Fact]
    public void Expiry_goes_on_when_the_mode_ends()
    {
        _node.Line("CONFIG SET import-mode no");
        _node.Advance(100);

        Assert.Equal(["DEL k"], _node.Propagated);
    }

    [Fact]
    public void A_full_server_refuses_writes_instead_of_evicting()
    {
        _node.Line("CONFIG SET maxmemory-policy allkeys-random maxmemory 1");

        Assert.StartsWith("(error) OOM", _source.Line("SET other 1"), StringComparison.Ordinal);
        Assert.Equal(1, _node.Do("DBSIZE").Integer);
    }
}
