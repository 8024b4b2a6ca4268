using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Memory;

/// <summary>Tests which memory counts against maxmemory at the moment when eviction is decided. The clock does not advance in these tests.</summary>
public sealed class MaxMemoryAccountingTests : IDisposable
{
    private const int Megabyte = 1024 * 1024;
    private const int KeyCount = 50;

    private readonly TestNode _node = new();

    public MaxMemoryAccountingTests()
    {
        for (int i = 0; i < KeyCount; i++)
        {
            _node.Ask("SET", $"key:{i}", new string('x', 100_000));
        }

        _node.Line("CONFIG SET maxmemory-policy allkeys-lru maxmemory 11mb");
    }

    public void Dispose() => _node.Dispose();

    private long Keys => _node.Store[0].Count;

    private long Counted => _node.Engine.MemoryLimit.CountedBytes;

    [Theory]
    [InlineData(1)]
    [InlineData(0)]
    public void The_replication_buffer_causes_no_eviction_even_just_after_a_replica_has_left(int replicas)
    {
        _node.Replication.Facts = new ReplicationStatusInfo
        {
            ReplicationId = new string('c', 40),
            Replicas = [.. Enumerable.Repeat(new ConnectedReplicaInfo("10.0.0.2", 7002, "online", 0, 1), replicas)],
            BacklogActive = true,
            BacklogSize = 16384,
            BufferBytes = 40 * Megabyte,
        };
        _node.Line("SET more 1");
        Assert.Equal(KeyCount + 1, Keys);
        Assert.InRange(Counted, _node.Store.UsedMemory + 16384, _node.Store.UsedMemory + 20_000);
    }

    [Fact]
    public void Unread_replies_cause_evictions_only_while_their_clients_are_connected()
    {
        TestClient[] slow = [.. Enumerable.Range(0, 20).Select(_ => _node.Connect())];
        Array.ForEach(slow, client => client.Buffers = new ConnectionBufferSizes(0, 0, Megabyte / 5));
        Array.ForEach(slow, client => client.Leave());
        _node.Line("SET more 1");
        Assert.Equal(KeyCount + 1, Keys);

        TestClient reader = _node.Connect();
        reader.Buffers = new ConnectionBufferSizes(0, 0, 8 * Megabyte);
        _node.Line("SET more 1");
        Assert.InRange(Keys, 20, KeyCount - 10);
    }

    [Fact]
    public void Replies_of_the_same_pipeline_count_before_they_are_sent()
    {
        TestClient client = _node.Connect();
        client.Session.Output.Write(new byte[9 * Megabyte]);
        _node.Engine.Execute(client.Session, new OwnedRequestArguments(["PING"u8.ToArray()]).View, _node.NowMs);
        Assert.InRange(Keys, 10, KeyCount - 10);
    }

    [Fact]
    public void The_buffers_of_a_replica_connection_cause_no_eviction()
    {
        TestClient replica = _node.Connect();
        replica.Buffers = new ConnectionBufferSizes(0, 0, 50 * Megabyte);
        replica.Session.Kind = SessionKind.Replica;
        _node.Line("SET more 1");
        Assert.Equal(KeyCount + 1, Keys);
    }

    [Fact]
    public void Client_state_counts_while_the_server_holds_it()
    {
        TestClient client = _node.Connect();
        long before = Counted;
        AssertCounts(client, before, 3000 * 64, 3000, i => $"WATCH watched:{i}", "UNWATCH");
        AssertCounts(client, before, 3000 * 30, 3000, i => i == 0 ? "MULTI" : $"SET queued:{i} some-value", "DISCARD");
        client.Line("CLIENT TRACKING ON BCAST " + string.Join(' ', Enumerable.Range(1000, 1000).Select(i => $"PREFIX prefix:{i}")));
        Assert.InRange(Counted - before, 1000 * 64, 1_000_000);
        client.Line("CLIENT TRACKING OFF");
        Assert.Equal(before, Counted);
        TestClient listener = _node.Connect();
        before = Counted;
        for (int i = 0; i < 10_000; i++)
        {
            listener.DoMany((i % 3) switch { 0 => "SUBSCRIBE", 1 => "PSUBSCRIBE", _ => "SSUBSCRIBE" }, $"channel:{i}");
        }

        Assert.InRange(Counted - before, 10_000 * 100, 10_000 * 400);
        Assert.InRange(TotalMemoryOf(listener), 10_000 * 100, 10_000 * 400);
        listener.Disconnect();
        Assert.True(Counted < before);
    }

    [Fact]
    public void Tracked_keys_and_cached_scripts_count_towards_maxmemory()
    {
        TestClient client = _node.Connect();
        client.Line("HELLO 3");
        client.Line("CLIENT TRACKING ON");
        long before = Counted;
        for (int i = 0; i < 1000; i++)
        {
            client.Line($"GET cached:{i}");
        }

        Assert.InRange(Counted - before, 100_000, 500_000);
        _node.Line("FLUSHALL");
        before = Counted;
        _node.Ask("EVAL", "return '" + new string('x', 10_000) + "'", "0");
        Assert.InRange(Counted - before, 10_000, 20_000);
    }

    [Fact]
    public void A_request_that_waits_counts_until_it_runs()
    {
        TestClient client = _node.Connect();
        _node.Line("CLIENT PAUSE 1000 WRITE");
        long before = Counted;
        client.DoMany("SET", "held", new string('x', 100_000));
        Assert.InRange(Counted - before, 100_000, 110_000);
        _node.Line("CLIENT UNPAUSE");
        _node.Line("DEL held");
        Assert.InRange(Counted - before, -1000, 1000);
    }

    private void AssertCounts(TestClient client, long before, long bytesMin, int count, Func<int, string> request, string end)
    {
        long own = TotalMemoryOf(client);
        for (int i = 0; i < count; i++)
        {
            client.Line(request(i));
        }

        Assert.InRange(Counted - before, bytesMin, bytesMin * 8);
        Assert.InRange(TotalMemoryOf(client) - own, bytesMin, bytesMin * 8);
        client.Line(end);
        Assert.Equal(before, Counted);
    }

    /// <summary>Returns the client's <c>tot-mem</c> value from CLIENT LIST, which is queried over another connection.</summary>
    private long TotalMemoryOf(TestClient client)
    {
        string line = _node.Do("CLIENT", "LIST", "ID", $"{client.Session.Id}").Text;
        return long.Parse(line.Split("tot-mem=")[1].Split(' ')[0], System.Globalization.CultureInfo.InvariantCulture);
    }
}
