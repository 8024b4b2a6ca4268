using AkkaKv.Engine.Host;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Memory;

public sealed class ClientEvictionTests : IDisposable
{
    private const int Megabyte = 1024 * 1024;

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void The_largest_clients_are_disconnected_until_the_rest_fits()
    {
        TestClient small = Taking(1);
        TestClient large = Taking(9);
        TestClient middle = Taking(3);
        _node.Line("CONFIG SET maxmemory-clients 5mb");
        _node.Advance(100);
        Assert.True(large.IsAborted);
        Assert.False(middle.IsAborted || small.IsAborted);
        Assert.Contains("evicted_clients:1", _node.Do("INFO", "stats").Text);
        _node.Line("CONFIG SET maxmemory-clients 2mb");
        _node.Advance(100);
        Assert.True(middle.IsAborted);
        Assert.False(small.IsAborted);
    }

    [Fact]
    public void Clients_are_evicted_without_waiting_for_a_tick_and_departed_clients_do_not_count()
    {
        _node.Line("CONFIG SET maxmemory-clients 5mb");
        TestClient stays = Taking(3);
        Taking(9).Leave();
        _node.Engine.Housekeeping.EndTurn(_node.NowMs);
        Assert.False(stays.IsAborted);
        TestClient large = Taking(4);
        _node.Engine.Housekeeping.EndTurn(_node.NowMs);
        Assert.True(large.IsAborted);
        Assert.False(stays.IsAborted);
    }

    [Fact]
    public void A_NO_EVICT_client_stays_connected_and_its_memory_counts()
    {
        TestClient precious = Taking(9);
        precious.Line("CLIENT NO-EVICT ON");
        TestClient other = Taking(1);
        _node.Line("CLIENT NO-EVICT ON");
        _node.Line("CONFIG SET maxmemory-clients 5mb");
        _node.Advance(100);
        Assert.False(precious.IsAborted);
        Assert.True(other.IsAborted);
    }

    [Fact]
    public void A_percentage_is_relative_to_maxmemory()
    {
        TestClient client = Taking(3);
        _node.Line("CONFIG SET maxmemory-clients 5%");
        _node.Advance(100);
        Assert.False(client.IsAborted);
        _node.Line("CONFIG SET maxmemory 100mb");
        _node.Advance(100);
        Assert.False(client.IsAborted);
        _node.Line("CONFIG SET maxmemory 50mb");
        _node.Advance(100);
        Assert.True(client.IsAborted);
    }

    [Theory]
    [InlineData("5%", "5%")]
    [InlineData("1mb", "1048576")]
    [InlineData("0", "0")]
    public void CONFIG_GET_shows_the_effective_limit(string value, string shown)
    {
        Assert.Equal("OK", _node.Line("CONFIG SET maxmemory-clients " + value));
        Assert.Equal($"[\"maxmemory-clients\", \"{shown}\"]", _node.Line("CONFIG GET maxmemory-clients"));
    }

    [Theory]
    [InlineData("500%", "percentage argument must be less or equal to 100")]
    [InlineData("x", "argument must be a memory or percent value")]
    [InlineData("-1", "argument must be a memory or percent value")]
    public void An_invalid_limit_is_refused(string value, string why) =>
        Assert.Equal(
            $"(error) ERR CONFIG SET failed (possibly related to argument 'maxmemory-clients') - {why}", _node.Line("CONFIG SET maxmemory-clients " + value));

    private TestClient Taking(int megabytes)
    {
        TestClient client = _node.Connect();
        client.Buffers = new ConnectionBufferSizes(megabytes * Megabyte, 0, 0);
        return client;
    }
}
