using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.SentinelNode;
using AkkaKv.Cluster;
using AkkaKv.Configuration;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Settings;

namespace AkkaKv.EndToEnd.Tests.Sentinel;

/// <summary>
/// Sentinels of both kinds that watch one master: ours, as actors of one system, and real redis-sentinel processes. All of them are each
/// other's voters.
/// </summary>
internal sealed class SentinelGroup : IAsyncDisposable
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(20);

    private readonly TestDirectory _directory = new();
    private readonly ActorSystem _system = ActorSystem.Create(
        "group", ConfigurationFactory.ParseString("akka.loglevel = WARNING").WithFallback(ActorSystemConfiguration.Defaults));
    private readonly List<IActorRef> _ours = [];
    private readonly List<TestProcess> _redis = [];
    private readonly int _masterPort;

    private SentinelGroup(int masterPort, int ours, int redis)
    {
        _masterPort = masterPort;
        var first = FreePorts.Block(ours + redis);
        OurPorts = [.. Enumerable.Range(first, ours)];
        RedisPorts = [.. Enumerable.Range(first + ours, redis)];
    }

    /// <summary>The RESP ports of our sentinels.</summary>
    public IReadOnlyList<int> OurPorts { get; }

    /// <summary>The ports of the redis-sentinels.</summary>
    public IReadOnlyList<int> RedisPorts { get; }

    /// <summary>The ports of all sentinels of both kinds.</summary>
    public IEnumerable<int> Ports => OurPorts.Concat(RedisPorts);

    /// <summary>Starts the sentinels, and waits until they know each other and the replicas.</summary>
    /// <param name="masterPort">The port of the master, which must already be running.</param>
    /// <param name="replicas">The number of replicas that the master has.</param>
    /// <param name="ours">The number of AkkaKv sentinels.</param>
    /// <param name="redis">The number of redis-sentinel processes.</param>
    /// <param name="quorum">How many sentinels must see the master down.</param>
    /// <param name="masterSettings">Extra HOCON settings for the monitored master.</param>
    /// <param name="password">The password that all sentinels require of clients and of each other; empty for none.</param>
    public static async Task<SentinelGroup> StartAsync(
        int masterPort, int replicas, int ours, int redis, int quorum = 2, string masterSettings = "", string password = "")
    {
        var group = new SentinelGroup(masterPort, ours, redis);
        try
        {
            for (var index = 0; index < redis; index++)
            {
                group.StartRedis(index, quorum, password);
            }

            for (var index = 0; index < ours; index++)
            {
                await group.StartOursAsync(index, quorum, masterSettings, password);
            }

            group.Introduce();
            foreach (var port in group.Ports)
            {
                await Eventually.TrueAsync($"sentinel {port} knows everybody", async () => await SummaryAsync(port, password) is { } line
                    && line.Contains($"slaves={replicas},sentinels={ours + redis}", StringComparison.Ordinal));
            }

            return group;
        }
        catch
        {
            await group.DisposeAsync();
            throw;
        }
    }

    /// <summary>The master port that a sentinel reports to clients.</summary>
    public static async Task<int> MasterPortAsync(int sentinelPort) => int.Parse(
        (await RespConnection.OnceAsync(sentinelPort, "SENTINEL", "get-master-addr-by-name", "mymaster"))[1].Text, CultureInfo.InvariantCulture);

    /// <summary>The master's summary line in a sentinel's INFO.</summary>
    public static async Task<string?> SummaryAsync(int sentinelPort, string password = "")
    {
        using var connection = await RespConnection.OpenAsync(sentinelPort);
        if (password.Length > 0)
        {
            await connection.CallAsync("AUTH", password);
        }

        return (await connection.CallAsync("INFO", "sentinel")).Text.Split("\r\n")
            .FirstOrDefault(line => line.StartsWith("master0:", StringComparison.Ordinal));
    }

    /// <summary>Waits until all sentinels of the group name the same master, other than <paramref name="old"/>, and returns its port.</summary>
    public Task<int> AgreedMasterAsync(int old) => AgreedMasterAsync(Ports, old);

    /// <summary>Waits until the given sentinels name the same master, other than <paramref name="old"/>, and returns its port.</summary>
    public static async Task<int> AgreedMasterAsync(IEnumerable<int> sentinels, int old)
    {
        var agreed = 0;
        await Eventually.TrueAsync("all sentinels name the same new master", async () =>
        {
            var named = new HashSet<int>();
            foreach (var port in sentinels)
            {
                named.Add(await MasterPortAsync(port));
            }

            agreed = named.First();
            return named.Count == 1 && agreed != old;
        });
        return agreed;
    }

    /// <summary>
    /// Waits until all sentinels name the same new master and the other servers follow it; returns its port. On a busy machine the first new master may itself
    /// have been considered down and replaced.
    /// </summary>
    public Task<int> SettledAsync(IReadOnlyCollection<int> servers, int old) => SettledAsync(Ports, servers, old);

    /// <summary>Waits until the given sentinels name the same new master and the other servers follow it; returns its port.</summary>
    public static async Task<int> SettledAsync(IEnumerable<int> sentinels, IReadOnlyCollection<int> servers, int old)
    {
        var master = 0;
        await Eventually.TrueAsync("one master, and the others follow it", async () =>
        {
            master = await AgreedMasterAsync(sentinels, old);
            foreach (var port in servers)
            {
                if (port == master ? await RespConnection.InfoAsync(port, "replication", "role") != "master"
                    : await RespConnection.InfoAsync(port, "replication", "master_port") != $"{master}"
                    || await RespConnection.InfoAsync(port, "replication", "master_link_status") != "up")
                {
                    return false;
                }
            }
            return true;
        });
        return master;
    }

    /// <summary>Restarts one of our sentinels with its saved state.</summary>
    public async Task RestartOursAsync(int index)
    {
        await _ours[index].GracefulStop(Deadline);
        await CreateAsync(index);
    }

    public async ValueTask DisposeAsync()
    {
        await _system.Terminate();
        foreach (var process in _redis)
        {
            process.Dispose();
        }

        _directory.Dispose();
    }

    private static string RedisId(int index) => new((char)('a' + index), 40);

    private void StartRedis(int index, int quorum, string password)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_directory.FullName, $"redis-{index}")).FullName;
        var file = Path.Combine(folder, "sentinel.conf");
        File.WriteAllText(file, $"""
            port {RedisPorts[index]}
            bind 127.0.0.1
            dir "{folder}"
            sentinel myid {RedisId(index)}
            sentinel monitor mymaster 127.0.0.1 {_masterPort} {quorum}
            sentinel down-after-milliseconds mymaster 1000
            sentinel failover-timeout mymaster 10000
            {(password.Length > 0 ? "requirepass " + password : "")}

            """);
        _redis.Add(TestProcess.Start("redis-sentinel", file));
    }

    private async Task StartOursAsync(int index, int quorum, string masterSettings, string password)
    {
        _ours.Add(ActorRefs.Nobody);
        var voters = Enumerable.Range(0, OurPorts.Count).Select(number => $"sentinel-{number}")
            .Concat(Enumerable.Range(0, RedisPorts.Count).Select(RedisId));
        _directory.Write($"sentinel-{index}.conf", $$"""
            akkakv {
              roles = [sentinel]
              name = "sentinel-{{index}}"
              data-dir = "{{_directory.FullName}}"
              cluster { name = "group", port = 1, secret = "not-a-secret" }
              sentinel {
                port = {{OurPorts[index]}}
                voters = [{{string.Join(", ", voters)}}]
                masters.mymaster { host = "127.0.0.1", port = {{_masterPort}}, quorum = {{quorum}}, down-after = 1s }
                masters.mymaster { {{masterSettings}} }
                password = "{{password}}"
              }
            }
            """);
        await CreateAsync(index);
    }

    private async Task CreateAsync(int index)
    {
        var file = Path.Combine(_directory.FullName, $"sentinel-{index}.conf");
        var loaded = ConfigurationLoader.Load(SystemDisk.Instance, [file], [], new Dictionary<string, string>());
        Assert.Empty(loaded.Problems);
        NodeSettings settings = loaded.Settings!;
        _ours[index] = _system.ActorOf(SentinelActor.Props(MachineServices.Real, settings, new TlsContext(settings.Tls), new TrafficCounters(), () => { }),
            $"sentinel-{index}-{Guid.NewGuid():N}");
        await _ours[index].Ask<PortsOpened>(OpenPortsRequest.Instance, Deadline);
    }

    /// <summary>Introduces the AkkaKv sentinels to each other by sending each a hello message from every other one, as gossip would in a cluster.</summary>
    public void Introduce()
    {
        for (var from = 0; from < _ours.Count; from++)
        {
            for (var to = 0; to < _ours.Count; to++)
            {
                if (from == to)
                {
                    continue;
                }

                var hello = new SentinelHello(
                    "mymaster", SentinelIds.Of("group", $"sentinel-{from}"), new HostPort("127.0.0.1", OurPorts[from]), 0,
                    new HostPort("127.0.0.1", _masterPort), 0, false, "", 0, FailoverPhase.None, 0);
                _ours[to].Tell(hello, _ours[from]);
            }
        }
    }
}
