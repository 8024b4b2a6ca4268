using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Sentinel;

/// <summary>
/// Sends the same requests to an AkkaKv sentinel and to redis-sentinel 7.0.15, which watch the same master and replica, and compares the replies. Text replies
/// must be identical. Field lists must have the same names in the same order, and the same values except for those that depend on timing.
/// </summary>
public sealed class SentinelDifferentialTests
{
    /// <summary>The fields of SENTINEL replies whose values depend on timing or on the connection's state.</summary>
    private static readonly HashSet<string> OfTheMoment =
    [
        "link-pending-commands", "last-ping-sent", "last-ok-ping-reply", "last-ping-reply", "info-refresh", "role-reported-time", "slave-repl-offset",
        "last-hello-message",
    ];

    private static readonly string[] ExactRequests =
    [
        "SENTINEL", "SENTINEL foo", "SENTINEL masters x", "SENTINEL master", "SENTINEL master foo", "SENTINEL replicas foo", "SENTINEL slaves",
        "SENTINEL sentinels foo", "SENTINEL get-master-addr-by-name mymaster", "SENTINEL get-master-addr-by-name foo", "SENTINEL GET-MASTER-ADDR-BY-NAME a b",
        "SENTINEL ckquorum foo", "SENTINEL ckquorum mymaster", "SENTINEL failover foo", "SENTINEL failover mymaster x", "SENTINEL flushconfig",
        "SENTINEL flushconfig x", "SENTINEL myid x", "SENTINEL pending-scripts", "SENTINEL remove foo", "SENTINEL reset", "SENTINEL reset foo*",
        "SENTINEL monitor m2 127.0.0.1 x 2", "SENTINEL monitor m2 127.0.0.1 6379 x", "SENTINEL monitor m2 127.0.0.1 6379 0",
        "SENTINEL monitor m2 nohost.invalid 6379 1", "SENTINEL monitor mymaster 127.0.0.1 6379 1", "SENTINEL monitor m2 127.0.0.1 99999 1",
        "SENTINEL monitor m2 127.0.0.1 6379", "SENTINEL info-cache", "SENTINEL info-cache foo", "SENTINEL simulate-failure",
        "SENTINEL simulate-failure help", "SENTINEL simulate-failure foo", "SENTINEL simulate-failure crash-after-election crash-after-promotion",
        "SENTINEL is-master-down-by-addr", "SENTINEL is-master-down-by-addr 127.0.0.1 1 0 *", "SENTINEL is-master-down-by-addr 127.0.0.1 x 0 *",
        "SENTINEL is-master-down-by-addr 127.0.0.1 1 x *",
        "SENTINEL set foo quorum 2", "SENTINEL set mymaster", "SENTINEL set mymaster quorum", "SENTINEL set mymaster foo bar",
        "SENTINEL set mymaster quorum 0", "SENTINEL set mymaster quorum x", "SENTINEL set mymaster quorum 1", "SENTINEL set mymaster QUORUM 1",
        "SENTINEL set mymaster down-after-milliseconds 0", "SENTINEL set mymaster down-after-milliseconds 1000", "SENTINEL set mymaster failover-timeout -1",
        "SENTINEL set mymaster parallel-syncs 0", "SENTINEL set mymaster parallel-syncs 1", "SENTINEL set mymaster auth-pass x foo",
        "SENTINEL set mymaster rename-command", "SENTINEL set mymaster rename-command foo", "SENTINEL set mymaster rename-command foo bar",
        "SENTINEL set mymaster rename-command foo foo", "SENTINEL set mymaster master-reboot-down-after-period -1",
        "SENTINEL set mymaster master-reboot-down-after-period 0", "SENTINEL set mymaster notification-script /x", "SENTINEL set mymaster quorum 1 foo 3",
        "SENTINEL config", "SENTINEL config get", "SENTINEL config foo a", "SENTINEL config set a", "SENTINEL config set foo bar",
        "SENTINEL config get *", "SENTINEL config get announce-*", "SENTINEL config get nothing", "SENTINEL config set announce-port x",
        "SENTINEL config set resolve-hostnames maybe", "SENTINEL config set announce-hostnames no", "SENTINEL config set sentinel-user bob",
        "SENTINEL config get sentinel-user", "SENTINEL config set sentinel-user ", "SENTINEL debug foo 3", "SENTINEL debug info-period",
        "SENTINEL debug info-period 0", "SENTINEL debug info-period 10000", "SENTINEL debug info-period x",
        "ROLE", "ROLE x", "PING", "PING a", "PING a b", "PUBLISH a b", "PUBLISH __sentinel__:hello nonsense", "PUBLISH a", "SUBSCRIBE", "UNSUBSCRIBE",
        "PUNSUBSCRIBE",
        "GET a", "SET a b", "MULTI", "CONFIG GET port", "DEBUG sleep 0", "ECHO a", "TIME", "RESET", "SLAVEOF no one", "REPLICAOF no one", "LATENCY latest",
        "AUTH", "AUTH a", "AUTH a b", "AUTH a b c", "AUTH default x", "HELLO 1", "HELLO x", "HELLO 2 foo", "HELLO 2 AUTH a b", "ACL", "ACL foo",
        "ACL WHOAMI", "ACL USERS",
        "ACL LIST", "ACL GETUSER default", "ACL GETUSER nobody", "ACL CAT", "ACL WHOAMI x", "ACL CAT nothing", "CLIENT", "CLIENT foo", "CLIENT GETNAME",
        "CLIENT SETNAME",
        "CLIENT SETNAME me", "CLIENT GETNAME", "CLIENT KILL", "CLIENT KILL 1.2.3.4:5", "CLIENT KILL ID 999999", "CLIENT KILL TYPE foo", "CLIENT KILL foo bar",
        "CLIENT NO-EVICT on", "CLIENT NO-EVICT foo", "CLIENT ID x", "COMMAND COUNT", "COMMAND COUNT x", "COMMAND foo", "COMMAND INFO nothing",
        "COMMAND INFO acl|cat", "COMMAND INFO sentinel|masters", "COMMAND INFO ping info publish role subscribe", "COMMAND GETKEYS get a",
        "CLIENT LIST foo", "CLIENT LIST ID 999", "CLIENT LIST ID x", "CLIENT LIST TYPE pubsub", "CLIENT LIST TYPE foo", "CLIENT KILL USER nobody",
        "CLIENT GETREDIR", "CLIENT TRACKINGINFO", "SHUTDOWN foo", "SHUTDOWN SAVE NOSAVE", "SHUTDOWN ABORT NOW",
        "ACL SETUSER", "ACL SETUSER q on >pw +@all -@admin &+s*", "ACL GETUSER q", "ACL SETUSER q -@all +ping +sentinel|masters +sentinel|foo",
        "ACL SETUSER q +get",
        "ACL SETUSER q -@all +sentinel|masters (+info ~x)", "ACL GETUSER q", "ACL LIST", "ACL DRYRUN q ping", "ACL DRYRUN q sentinel myid",
        "ACL DRYRUN q get x", "ACL DRYRUN nobody ping",
        "ACL LOG RESET", "ACL LOG", "ACL LOG x", "ACL GENPASS x", "ACL GENPASS 0", "ACL SAVE", "ACL LOAD", "ACL DELUSER q nobody", "ACL DELUSER default",
    ];

    [RequiresProgram("redis-server", "redis-sentinel")]
    public async Task Requests_get_the_replies_of_redis()
    {
        using var servers = await MonitoredMasterAndReplicas.StartAsync(areOurs: false, count: 2);
        await using var group = await SentinelGroup.StartAsync(
            servers.MasterPort, replicas: 1, ours: 1, redis: 1, quorum: 1, masterSettings: "failover-timeout = 10s");
        using var ours = await RespConnection.OpenAsync(group.OurPorts[0]);
        using var redis = await RespConnection.OpenAsync(group.RedisPorts[0]);
        var differences = new List<string>();
        foreach (var line in ExactRequests)
        {
            var request = line.Split(' ');
            var (mine, theirs) = (Describe(await ours.CallAsync(request)), Describe(await redis.CallAsync(request)));
            if (mine != theirs)
            {
                differences.Add($"{line}\n  ours:  {mine}\n  redis: {theirs}");
            }
        }
        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    [RequiresProgram("redis-server", "redis-sentinel")]
    public async Task Masters_replicas_and_sentinels_show_the_fields_of_redis_in_both_protocols()
    {
        using var servers = await MonitoredMasterAndReplicas.StartAsync(areOurs: false, count: 2);
        await using var group = await SentinelGroup.StartAsync(
            servers.MasterPort, replicas: 1, ours: 1, redis: 1, quorum: 1, masterSettings: "failover-timeout = 10s");
        using var ours = await RespConnection.OpenAsync(group.OurPorts[0]);
        using var redis = await RespConnection.OpenAsync(group.RedisPorts[0]);
        foreach (var version in new[] { "2", "3" })
        {
            Assert.Equal(Shape(await redis.CallAsync("HELLO", version)), Shape(await ours.CallAsync("HELLO", version)));
            foreach (var list in new[] { "masters", "replicas mymaster", "slaves mymaster" })
            {
                string[] request = ["SENTINEL", .. list.Split(' ')];
                await Eventually.TrueAsync($"the same {list}", async () =>
                {
                    var (mine, theirs) = (await ours.CallAsync(request), await redis.CallAsync(request));
                    Assert.Equal(theirs[0].Kind, mine[0].Kind);
                    Assert.Equal(Fields(theirs[0]).Select(field => field.Name), Fields(mine[0]).Select(field => field.Name));
                    return Fields(theirs[0]).Zip(Fields(mine[0])).All(pair => OfTheMoment.Contains(pair.First.Name) || pair.First == pair.Second);
                });
            }
            Assert.Equal(
                Fields((await redis.CallAsync("SENTINEL", "sentinels", "mymaster"))[0]).Select(field => field.Name),
                Fields((await ours.CallAsync("SENTINEL", "sentinels", "mymaster"))[0]).Select(field => field.Name));
            Assert.Equal(
                Fields(await redis.CallAsync("SENTINEL", "debug")).Select(field => field.Name),
                Fields(await ours.CallAsync("SENTINEL", "debug")).Select(field => field.Name));
            Assert.Equal(await SentinelSectionAsync(redis), await SentinelSectionAsync(ours));
            Assert.Equal(Shape(await redis.CallAsync("SENTINEL", "info-cache", "mymaster")), Shape(await ours.CallAsync("SENTINEL", "info-cache", "mymaster")));
        }
        var help = (await ours.CallAsync("SENTINEL", "HELP")).Items.Select(line => line.Text).ToList();

        // Each subcommand has Redis's syntax. The indented descriptions are in our own words.
        Assert.Empty((await redis.CallAsync("SENTINEL", "HELP")).Items.Select(line => line.Text).Where(line => !line.StartsWith(' ')).Except(help));
    }

    private static async Task<string> SentinelSectionAsync(RespConnection sentinel) => (await sentinel.CallAsync("INFO", "sentinel")).Text;

    private static List<(string Name, string Value)> Fields(RespValue map) => [.. map.Items.Chunk(2).Select(pair => (pair[0].Text, pair[1].Text))];

    /// <summary>Describes a reply by its RESP types and lengths, without the content.</summary>
    private static string Shape(RespValue value) =>
        value.Kind is RespKind.Array or RespKind.Map or RespKind.Set ? $"{value.Kind}[{string.Join(' ', value.Items.Select(Shape))}]" : $"{value.Kind}";

    private static string Describe(RespValue value) => value.Kind switch
    {
        RespKind.Array or RespKind.Map or RespKind.Set or RespKind.Push => $"{value.Kind}[{string.Join(", ", value.Items.Select(Describe))}]",
        RespKind.Null => "(nil)",
        RespKind.Integer => $"{value.Integer}",
        _ => $"{value.Kind} {value.Text}",
    };
}
