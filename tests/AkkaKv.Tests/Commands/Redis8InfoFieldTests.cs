using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Tests the INFO and MEMORY STATS fields that Redis 8 and Valkey have.</summary>
public sealed class Redis8InfoFieldTests
{
    [Fact]
    public void Clients_are_counted_by_the_kind_of_their_wait()
    {
        using TestNode node = new();
        node.Connect().Line("WATCH a b");
        node.Connect().Line("WATCH b c");
        node.Connect().DoMany("SUBSCRIBE", "news");
        node.Connect().DoMany("BLPOP", "x", "y", "0");
        node.Line("XGROUP CREATE s g $ MKSTREAM");
        node.Connect().DoMany("XREADGROUP", "GROUP", "g", "c", "BLOCK", "0", "STREAMS", "s", ">");
        node.Line("CONFIG SET availability-zone north");
        node.Line("AUTH nobody x");
        node.Line("CLIENT PAUSE 300 WRITE");
        string[] expected =
        [
            "watching_clients:2", "total_watched_keys:3", "pubsub_clients:1", "total_blocking_keys:3", "total_blocking_keys_on_nokey:1",
            "availability_zone:north", "acl_access_denied_auth:1",
            "paused_reason:client_pause", "paused_actions:write", "paused_timeout_milliseconds:300",
        ];
        Assert.Empty(expected.Except(node.Do("INFO").Text.Split("\r\n")));
    }

    [Fact]
    public void Clients_leave_the_counts_when_they_unsubscribe_end_a_transaction_or_become_a_replica()
    {
        using TestNode node = new();
        TestClient watcher = node.Connect(), listener = node.Connect(), replica = node.Connect();
        watcher.Line("WATCH a b");
        listener.DoMany("SUBSCRIBE", "news", "sport");
        listener.DoMany("UNSUBSCRIBE", "news");
        AssertShown("connected_clients:4", "watching_clients:1", "pubsub_clients:1");
        watcher.Line("MULTI");
        watcher.Line("EXEC");
        listener.DoMany("UNSUBSCRIBE");
        replica.Session.Kind = Engine.Sessions.SessionKind.Replica;
        AssertShown("connected_clients:3", "watching_clients:0", "pubsub_clients:0");
        watcher.Line("WATCH a");
        node.Engine.Disconnect(watcher.Session);
        AssertShown("connected_clients:2", "watching_clients:0");

        void AssertShown(params string[] lines) => Assert.Empty(lines.Except(node.Do("INFO", "clients").Text.Split("\r\n")));
    }

    [Theory]
    [InlineData(RedisVersion.Redis70, "", 6)]
    [InlineData(RedisVersion.Redis88, ",subexpiry=0", 4)]
    public void Database_statistics_have_the_format_of_the_selected_Redis_version(RedisVersion version, string more, int items)
    {
        using TestNode node = new(new ServerSettings { RedisVersion = version });
        node.Line("SET a 1");
        Assert.Contains($"db0:keys=1,expires=0,avg_ttl=0{more}\r\n", node.Do("INFO", "keyspace").Text);
        Assert.Equal(items, node.Do("MEMORY", "STATS").Items.Chunk(2).Single(pair => pair[0].Text == "db.0")[1].Items.Count);
    }
}
