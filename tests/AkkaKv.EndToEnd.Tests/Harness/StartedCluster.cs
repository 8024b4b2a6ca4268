using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using AkkaKv.Node.Health;

namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>The product as it ships: members of a real <c>akkakv start</c>, with the configuration that it writes itself. It needs Linux.</summary>
/// <remarks>
/// A healthy cluster is quiet. Unless the test has caused a fault, <see cref="Dispose"/> fails if a member has lost a link, held an election or logged any
/// other warning since the cluster formed. Tests therefore belong to <see cref="WholeMachineCollection"/>.
/// </remarks>
public sealed class StartedCluster : IDisposable
{
    /// <summary>The deadline for a start, a stop or a recovery. Only a failing test waits that long.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private const int MembersPerShard = 3;

    /// <summary>Longer than the pauses between the last steps of forming, such as the rise of the feature level.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(2);

    /// <summary>Each poll costs the members a login.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private static readonly JsonSerializerOptions StatusFormat = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        Converters = { new JsonStringEnumConverter() },
    };

    private static int _clusters;

    private readonly TestDirectory _directory = new();
    private readonly string _network;

    /// <summary>How many lines of each member's log need no check. It is empty while the cluster forms, and after a fault.</summary>
    private readonly Dictionary<ClusterMember, int> _checkedLines = [];

    private int _clients;

    private StartedCluster(StartedClusterOptions options)
    {
        Options = options;
        _network = options.Network ?? $"127.{100 + (Interlocked.Increment(ref _clusters) % 150)}.{Environment.ProcessId % 250}";
    }

    /// <summary>The options with which the cluster was formed.</summary>
    public StartedClusterOptions Options { get; }

    /// <summary>All members, running or not. The first is the founder.</summary>
    public IReadOnlyList<ClusterMember> Members { get; private set; } = [];

    /// <summary>The members that the test has neither ended nor frozen.</summary>
    public ClusterMember[] Running => [.. Members.Where(member => member.IsRunning)];

    /// <summary>The password that the founder has generated.</summary>
    public string Password => File.ReadAllText(Members[0].PathOf("password")).Trim();

    /// <summary>The user with which clients log in; null for the default user with <see cref="Password"/>.</summary>
    public (string Name, string Password)? User { get; set; }

    /// <summary>The request with which clients log in.</summary>
    public string[] LoginRequest => User is { } user ? ["AUTH", user.Name, user.Password] : ["AUTH", Password];

    /// <summary>Founds a cluster, joins the other members, and waits until it has formed. Every three members are a shard, unless the options differ.</summary>
    public static Task<StartedCluster> StartAsync(int members = MembersPerShard, StartedClusterOptions? options = null) =>
        FormAsync(options ?? new(), async cluster =>
        {
            ClusterMember founder = cluster.AddMember();
            int shards = cluster.Options.MinShards ?? members / MembersPerShard;

            // The last release has no such option, and needs none.
            string[] minShards = shards > 1 && cluster.Options.Program == TestProcess.Program ? ["--min-shards", $"{shards}"] : [];
            await founder.StartAsync(["--advertise", founder.Host, .. minShards], []);
            await Task.WhenAll(Enumerable.Range(1, members - 1).Select(_ => cluster.JoinAsync()));
        });

    /// <summary>Starts a cluster from existing directories, and waits until it has formed.</summary>
    public static Task<StartedCluster> OpenAsync(IEnumerable<(string Host, string Directory)> members) => FormAsync(new(), cluster =>
    {
        cluster.Members = [.. members.Select(member => new ClusterMember(cluster, member.Host, member.Directory))];
        return Task.WhenAll(cluster.Members.Select(member => member.RestartAsync()));
    });

    /// <summary>Starts one more member, with further values of <c>--set</c>, and waits until it takes clients.</summary>
    public Task<ClusterMember> JoinAsync(params string[] settings) => JoinAtAsync(host: null, settings);

    /// <summary>As <see cref="JoinAsync"/>, at a chosen address.</summary>
    public async Task<ClusterMember> JoinAtAsync(string? host, params string[] settings)
    {
        ExpectFaults();
        ClusterMember seed = Running[0];
        ClusterMember member = AddMember(host);
        await member.StartAsync(["--advertise", member.Host, "--join", seed.Host, "--token-file", seed.PathOf("join-token")], settings);
        return member;
    }

    /// <summary>Connects a client, each time to the next running member.</summary>
    public Task<RespConnection> ConnectAsync()
    {
        ClusterMember[] running = Running;
        return running[Interlocked.Increment(ref _clients) % running.Length].ConnectAsync();
    }

    /// <summary>The status as a member reports it; by default the first that runs.</summary>
    public async Task<ClusterStatus> StatusAsync(ClusterMember? member = null)
    {
        string text = await Eventually.ResultAsync("the status", async () =>
        {
            string reply = (await (member ?? Running[0]).CallAsync("INFO", "akkakv_status")).Text;
            return reply.Contains('{') ? reply[reply.IndexOf('{')..] : throw new IOException(reply);
        }, Patience, PollInterval);
        return JsonSerializer.Deserialize<ClusterStatus>(text, StatusFormat)!;
    }

    /// <summary>Waits for a status that meets a condition, and returns it. A failure shows the last status and the ends of the logs.</summary>
    public async Task<ClusterStatus> AwaitStatusAsync(string what, Func<ClusterStatus, bool> condition, ClusterMember? member = null)
    {
        ClusterStatus? last = null;
        try
        {
            await Eventually.ResultAsync(what, async () => condition(last = await StatusAsync(member)) ? last : null, Patience, PollInterval);
            return last!;
        }
        catch (TimeoutException e)
        {
            throw new TimeoutException($"{e.Message}\n{JsonSerializer.Serialize(last, StatusFormat)}\n{DescribeLogs()}");
        }
    }

    /// <summary>Waits until each running member says that the cluster would survive the loss of any one, and the masters agree.</summary>
    public async Task AwaitHealthyAsync()
    {
        await Task.WhenAll(
            Running.Select(member => AwaitStatusAsync($"a healthy cluster at {member}", status => status.Health == HealthLevel.Healthy, member)));

        // A status may be older than the last fault.
        await Eventually.ResultAsync("a master with three members in each shard", async () =>
        {
            ClusterStatus status = await StatusAsync();
            return status.Shards.Length > 0 && (await Task.WhenAll(status.Shards.Select(IsWholeAsync))).All(isWhole => isWhole) ? status : null;
        }, Patience, PollInterval);
    }

    /// <summary>Waits until a running member is the master of a shard, and returns it. Shards count from 0.</summary>
    public async Task<ClusterMember> MasterAsync(int shard = 0)
    {
        ClusterMember? MasterIn(ClusterStatus status) =>
            Running.FirstOrDefault(member => status.Shards[shard].Nodes.Any(node => node.Role == "master" && node.Address == member.DataAddress));

        return await Eventually.ResultAsync($"the master of shard {shard}", async () =>
        {
            ClusterMember? named = MasterIn(await AwaitStatusAsync($"a running master of shard {shard}", status => MasterIn(status) is not null));
            return named is not null && await named.InfoAsync("replication", "role") == "master" ? named : null;
        }, Patience, PollInterval);
    }

    /// <summary>Makes a member the master of its shard by a planned handover, unless it is the master already.</summary>
    public async Task PromoteAsync(ClusterMember member)
    {
        ExpectFaults();
        await Eventually.ResultAsync($"{member} as master", async () =>
        {
            if (await member.InfoAsync("replication", "role") == "master")
            {
                return member;
            }

            // A master keeps its role if the successor does not catch up in time, so the request may have to be repeated.
            var reply = await member.CallAsync(ClusterMember.DataPort, "CLUSTER", "FAILOVER");
            return reply.IsError ? throw new IOException(reply.Text) : null;
        }, Patience, interval: TimeSpan.FromSeconds(1));
    }

    /// <summary>Ends the check that the cluster is quiet. Kills, stops, joins and handovers through this fixture do so themselves.</summary>
    public void ExpectFaults() => _checkedLines.Clear();

    /// <summary>Fails if a member has ended, lost a link or logged a warning since the last check. Each step of an election is a warning.</summary>
    public void AssertQuiet()
    {
        List<string> complaints = [];
        foreach ((ClusterMember member, int checkedLines) in _checkedLines.ToArray())
        {
            string[] log = member.Log;
            _checkedLines[member] = log.Length;
            complaints.AddRange(log.Skip(checkedLines).Where(IsComplaint).Take(200).Select(line => $"{member}: {line}"));
            if (member.Process.HasEnded)
            {
                complaints.Add($"{member} has ended with exit code {member.Process.ExitCode}");
            }
        }

        Assert.True(complaints.Count == 0, $"The cluster had no fault, but was not quiet:\n{string.Join('\n', complaints)}");
    }

    /// <summary>The end of each member's log, for the message of a failure.</summary>
    public string DescribeLogs() => string.Join('\n', Members.Select(member => $"-- {member}\n{string.Join('\n', member.Log.TakeLast(25))}"));

    /// <inheritdoc/>
    public void Dispose()
    {
        try
        {
            AssertQuiet();
        }
        finally
        {
            foreach (ClusterMember member in Members)
            {
                member.Dispose();
            }

            _directory.Dispose();
        }
    }

    /// <summary>In Redis's format, a # after the time marks a warning or an error.</summary>
    private static bool IsComplaint(string line) => Regex.IsMatch(line, @"\d\d:\d\d\.\d{3} # |Lost the link to");

    private static async Task<StartedCluster> FormAsync(StartedClusterOptions options, Func<StartedCluster, Task> start)
    {
        var cluster = new StartedCluster(options);
        try
        {
            await start(cluster);
            await cluster.AwaitFormedAsync();
            return cluster;
        }
        catch
        {
            cluster.Dispose();
            throw;
        }
    }

    private async Task<bool> IsWholeAsync(ShardStatus shard)
    {
        ShardStatus masters = shard with { Nodes = [.. shard.Nodes.Where(node => node.Role == "master")] };
        foreach (ClusterMember member in Running)
        {
            if (member.PortsIn([masters]) is [var port] && await member.InfoAsync("replication", "role", port) == "master")
            {
                return await member.InfoAsync("replication", "quorum_nodes_present", port) == "3/3";
            }
        }

        return false;
    }

    private ClusterMember AddMember(string? host = null)
    {
        string next = $"{_network}.{Members.Count + 1}";
        Members = [.. Members, new ClusterMember(this, host ?? next, Path.Combine(_directory.FullName, next))];
        return Members[^1];
    }

    private async Task AwaitFormedAsync()
    {
        int lines = 0;
        var silence = Stopwatch.StartNew();
        await AwaitStatusAsync("a formed cluster whose logs are silent", status =>
        {
            int written = Members.Sum(member => member.Log.Length);
            if (written != lines || !HasFinalShape(status))
            {
                lines = written;
                silence.Restart();
            }

            return silence.Elapsed > Silence;
        });
        if (Members.Count >= MembersPerShard)
        {
            await AwaitHealthyAsync();
        }

        foreach (ClusterMember member in Members)
        {
            _checkedLines[member] = member.Log.Length;
        }
    }

    private bool HasFinalShape(ClusterStatus status)
    {
        if (Members.Count < MembersPerShard)
        {
            return status.Health != HealthLevel.Down;
        }

        int shards = Math.Min(Options.MinShards ?? int.MaxValue, Members.Count / MembersPerShard);
        int voters = Members.Count < 5 ? 3 : 5;
        int slotsMin = 16_000 / shards;
        return status is { Health: HealthLevel.Healthy, Moves: [], CatalogLaggingNodes: 0 } && status.Sentinels.Length >= voters
            && status.Shards.Count(shard => shard.Slots.Sum(range => range[1] - range[0] + 1) >= slotsMin) == shards;
    }
}
