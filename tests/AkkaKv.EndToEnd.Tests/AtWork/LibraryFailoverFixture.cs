using AkkaKv.EndToEnd.Tests.Failover;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.AtWork;

/// <summary>
/// A cluster whose master in turn hands over, is killed, is stopped and is frozen, while all installed client libraries run jobs against it. LIBRARIES_AT_WORK
/// sets the number of rounds. A separate test checks each library's result.
/// </summary>
/// <remarks>Plain clients use members of <c>akkakv start</c>. Sentinel clients get <c>akkakv local</c>, where they reach the data nodes.</remarks>
public sealed class LibraryFailoverFixture : IAsyncLifetime
{
    private static int Rounds => int.TryParse(Environment.GetEnvironmentVariable("LIBRARIES_AT_WORK"), out int rounds) ? rounds : 0;

    /// <summary>The reason to skip the client library tests; null if they are enabled.</summary>
    public static string? WhyOff { get; } =
        Rounds > 0 ? null : "runs a dozen programs at once, for which the machine must have time; set LIBRARIES_AT_WORK=1";

    /// <summary>The time limit for a library to recover. It is long, because all libraries load the machine at once.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(40);

    private static readonly (string Name, bool IsPlanned)[] Changes =
    [
        .. Enumerable.Repeat<(string, bool)[]>([("asked to hand over", true), ("killed", false), ("stopped", true), ("frozen", false),
            ("told itself to hand over", true)], Rounds).SelectMany(all => all),
    ];

    private readonly Dictionary<(string Library, string Way), TestProcess> _programs = [];
    private readonly Dictionary<(string Library, string Way), string> _failures = [];
    private readonly Dictionary<(string Library, string Way), string> _outputs = [];
    private readonly List<TestProcess> _restarted = [];
    private readonly Dictionary<string, StackExchangeJobQueueClient> _stackExchange = [];
    private LocalCluster _cluster = null!;

    /// <summary>The replies that showed a restricted ACL user being allowed to read a forbidden key. The list must stay empty.</summary>
    public List<string> GrownRights { get; } = [];

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        // xunit initialises the fixture even if all its tests are skipped.
        if (WhyOff is not null)
        {
            return;
        }

        using (StartedCluster members = await StartedCluster.StartAsync())
        {
            MasterKiller killer = await MasterKiller.CreateAsync(members);
            using var balancer = new LoadBalancer(killer.Survivors, members.LoginRequest);
            Assert.Equal("OK", (await RespConnection.OnceAsync(balancer.Port, "ACL", "SETUSER", "app", "on", ">few", "~app:*", "+get")).Text);
            using var end = new CancellationTokenSource();
            Task peeping = PeepAsync(balancer.Port, end.Token);
            try
            {
                await WorkAsync("router", [balancer.Port], change => ChangeMasterAsync(members, killer, change));
            }
            finally
            {
                await end.CancelAsync();
                await peeping;
            }
        }

        _cluster = await LocalCluster.StartAsync();
        await WorkAsync("sentinel", _cluster.SentinelPorts, ChangeLocalMasterAsync);
    }

    /// <summary>
    /// Fails the test if a client library lost jobs or did not recover by itself after a change of master. The failure message includes the end of the
    /// library's test script output.
    /// </summary>
    public void AssertWentOn(string library, string way)
    {
        if (!_failures.TryGetValue((library, way), out string? failure))
        {
            return;
        }

        string output = _outputs.GetValueOrDefault((library, way), "");
        Assert.Fail(
            $"{failure}\n"
                + $"{string.Join('\n', output.Split('\n').Where(line => line.Contains("rror", StringComparison.Ordinal)
                    || line.Contains("missing", StringComparison.Ordinal)).TakeLast(20))}\n{output[Math.Max(0, output.Length - 1500)..]}");
    }

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        await EndClientsAsync();
        _restarted.ForEach(process => process.Dispose());
        _cluster?.Dispose();
    }

    private static async Task ChangeMasterAsync(StartedCluster members, MasterKiller killer, string change)
    {
        ClusterMember master = await killer.PrepareAsync();
        switch (change)
        {
            case "killed":
                await killer.KillAsync();
                break;
            case "stopped":
                await master.RestartAsync();
                break;
            case "frozen":
                master.Freeze();
                await members.MasterAsync();
                master.Resume();
                await Eventually.TrueAsync("the old master as a replica", async () => await master.InfoAsync("replication", "role") == "slave");
                break;
            default:
                await members.PromoteAsync(killer.Survivors[change == "asked to hand over" ? 0 : 1]);
                break;
        }
    }

    private async Task WorkAsync(string way, IReadOnlyList<int> ports, Func<string, Task> changeMaster)
    {
        foreach (ClientLibrary library in ClientLibrary.All.Where(library => library.WhyMissing() is null).ToList())
        {
            _programs[(library.Name, way)] = library.Start(way, ports);
        }

        _stackExchange[way] = await StackExchangeJobQueueClient.StartAsync(way, ports);
        await AskAllAsync(0, "crash");
        for (int change = 0; change < Changes.Length; change++)
        {
            await changeMaster(Changes[change].Name);
            await AskAllAsync(change + 1, Changes[change].IsPlanned ? "planned" : "crash");
        }

        await EndClientsAsync();
    }

    private async Task EndClientsAsync()
    {
        foreach (StackExchangeJobQueueClient client in _stackExchange.Values)
        {
            await client.DisposeAsync();
        }

        foreach (var (name, program) in _programs)
        {
            _outputs[name] = program.Output;
            program.Dispose();
        }

        _stackExchange.Clear();
        _programs.Clear();
    }

    private Task AskAllAsync(int round, string kind) =>
        Task.WhenAll([.. _stackExchange.Keys.Select(way => AskStackExchangeAsync(way, round, kind)), AskProgramsAsync(round, kind)]);

    private async Task AskStackExchangeAsync(string way, int round, string kind)
    {
        try
        {
            string? wrong = await _stackExchange[way].GoesOnAsync(Patience);
            if (kind == "planned" && wrong is not null)
            {
                Fail(("StackExchange.Redis", way), $"after change {round} {wrong}");
            }

            if (kind == "crash")
            {
                _stackExchange[way].Forget();
            }
        }
        catch (TimeoutException e)
        {
            Fail(("StackExchange.Redis", way), $"after change {round} it did not go on: {e.Message}");
        }
    }

    private Task AskProgramsAsync(int round, string kind) =>
        Task.WhenAll(_programs.Where(program => !_failures.ContainsKey(program.Key)).ToList().Select(async program =>
    {
        string after = round == 0 ? "at first" : $"after its master was {Changes[round - 1].Name}";
        if (await ClientLibrary.GoOnAsync(program.Value, round, kind, Patience) is { } failure)
        {
            Fail(program.Key, $"{after} {failure}");
        }
    }));

    private void Fail((string Library, string Way) program, string why)
    {
        lock (_failures)
        {
            _failures.TryAdd(program, why);
        }
    }

    private async Task ChangeLocalMasterAsync(string change)
    {
        int old = 0;
        await Eventually.TrueAsync(
            "two replicas", async () => await RespConnection.InfoAsync(old = await _cluster.MasterPortAsync(), "replication", "connected_slaves") == "2");
        int process = await LocalCluster.ProcessIdAsync(old);
        switch (change)
        {
            case "asked to hand over":
                await PlannedFailover.RunAsync(_cluster.SentinelPorts[0], "mymaster", "COORDINATED");
                break;
            case "told itself to hand over":
                await RespConnection.OnceAsync(old, "FAILOVER");
                break;
            default:
                TestProcess.Signal(process, change switch { "killed" => "KILL", "stopped" => "TERM", _ => "STOP" });
                break;
        }

        await _cluster.MasterOtherThanAsync(old);
        if (change == "frozen")
        {
            TestProcess.Signal(process, "CONT");
        }
        else if (change is "killed" or "stopped")
        {
            await StartAgainAsync(old, process);
        }
    }

    /// <summary>
    /// Restarts the former master and waits until the new process is a replica. The start may need retries, because the old process keeps the data directory
    /// locked until it exits; until then it also answers as a replica.
    /// </summary>
    private async Task StartAgainAsync(int port, int former)
    {
        _restarted.Add(_cluster.StartAgain(port));
        await Eventually.TrueAsync(
            "the old master as a replica",
            async () =>
            {
                if (_restarted[^1].HasEnded)
                {
                    _restarted.Add(_cluster.StartAgain(port));
                }

                return await LocalCluster.ProcessIdAsync(port) != former && await RespConnection.InfoAsync(port, "replication", "role") == "slave";
            },
            Patience);
    }

    /// <summary>A restricted user keeps trying to read a forbidden key through all changes of master.</summary>
    private async Task PeepAsync(int port, CancellationToken end)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (!end.IsCancellationRequested)
        {
            try
            {
                using RespConnection client = await RespConnection.OpenAsync(port);
                if ((await client.CallAsync("AUTH", "app", "few")).Text != "OK")
                {
                    continue;
                }

                while (!end.IsCancellationRequested)
                {
                    AkkaKv.Protocol.RespValue reply = await client.CallAsync("GET", "secret");
                    if (reply.Kind != AkkaKv.Protocol.RespKind.Error)
                    {
                        GrownRights.Add(reply.Text);
                    }

                    await pace.WaitForNextTickAsync(CancellationToken.None);
                }
            }
            catch (Exception e) when (e is IOException or System.Net.Sockets.SocketException or TimeoutException)
            {
                // A failover or handover may close the connection, so reconnect and log in again.
            }
        }
    }
}
