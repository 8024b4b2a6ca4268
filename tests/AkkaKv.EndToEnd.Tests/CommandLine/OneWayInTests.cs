using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.CommandLine;

/// <summary>
/// Every command works with port 6379 of any machine, or with a machine's directory. The user of these tests has no certificate and is unknown to the
/// sentinels, so no other port would let it in.
/// </summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class OneWayInTests : IDisposable
{
    private const string Password = "open sesame";

    private readonly TestDirectory _directory = new();

    private string Archive => Path.Combine(_directory.FullName, "archive");

    public void Dispose() => _directory.Dispose();

    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task The_commands_need_one_port_and_a_user_or_a_directory_and_outlive_the_machine_that_they_were_given()
    {
        using StartedCluster cluster = await StartedCluster.StartAsync();
        cluster.ExpectFaults();
        await ReplaceDefaultUserAsync(cluster);
        ClusterMember master = await cluster.MasterAsync();
        ClusterMember[] others = [.. cluster.Members.Where(member => member != master)];

        await SaysAsync(1, "NOPERM User app has no permissions", "cluster", "pause", master.Host, "--user", "app");
        await SaysAsync(4, "NOPERM User app has no permissions", "backup", "create", Archive, "--from", master.Host, "--from-user", "app");
        await SaysAsync(1, "NOPERM User reader has no permissions to run the 'cluster|leave'", "cluster", "pause", master.Host, "--user", "reader");
        await SaysAsync(0, $"{others[1].Host}:26379 is updated", "cluster", "pause", others[0].Host, "--user", "admin");
        await SaysAsync(0, "Pinned from now on: shard1.", "cluster", "pin", "--data-dir", master.Directory, "shard1");
        await SaysAsync(0, "Balancing is paused. Pinned: shard1.", "cluster", "plan", others[1].Host, "--user", "admin");
        await SaysAsync(0, "The rule 'cart:' is added.", "cluster", "placement", "add", others[0].Host, "cart:", "--user", "admin");
        await SaysAsync(0, $"{master.DataAddress} is a replica now", "cluster", "drain", master.Host, "--at", others[0].Host, "--user", "admin");
        await AssertNoRightsAreGainedAsync(others[0], master);

        // The exit code of status is 0 only once the voters have seen the handover.
        await cluster.AwaitHealthyAsync();
        await AssertClosedRouterIsAvoidedAsync(others[0], master);

        ClusterMember lost = others[0];
        using (TestProcess follower = Run("backup", "follow", Archive, "--from", lost.Host, "--from-user", "reader", "--json"))
        {
            await follower.LineAsync("\"phase\":\"following\"", StartedCluster.Patience);
            lost.Freeze();
            Assert.Equal("OK", (await master.CallAsync("SET", "written", "after the loss")).Text);
            await StopAfterLaterPointAsync(follower);
        }

        await SaysAsync(0, "1", "cli", "--data-dir", lost.Directory, "del", "written");
        await lost.KillAsync();
        await SaysAsync(0, "Restored", "restore", Archive, "--to", master.Host, "--to-user", "admin", "--replace");
        Assert.Equal("after the loss", (await master.CallAsync("GET", "written")).Text);

        await SaysAsync(1, "DEGRADED", "status", "--data-dir", lost.Directory);
        await SaysAsync(0, "Backed up 1 shard", "backup", "create", Archive + "2", "--data-dir", lost.Directory);
        await SaysAsync(0, $"{lost.Host} is removed", "cluster", "remove", lost.Host, "--at", master.Host, "--user", "admin", "--yes");
    }

    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_rule_is_added_whenever_the_master_is_killed()
    {
        using StartedCluster cluster = await StartedCluster.StartAsync();
        foreach (int delayMs in (int[])[0, 150, 300, 450, 700])
        {
            ClusterMember master = await cluster.MasterAsync();
            string directory = cluster.Members.First(member => member != master).Directory;
            Task adding = SaysAsync(0, $"The rule 'p{delayMs}:' is added.", "cluster", "placement", "add", $"p{delayMs}:", "--data-dir", directory);
            await Task.Delay(delayMs);
            await master.KillAsync();
            await adding;
            await master.RestartAsync();
            await cluster.AwaitHealthyAsync();
        }
    }

    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_move_and_a_removal_go_on_through_another_machine()
    {
        using StartedCluster cluster = await StartedCluster.StartAsync(members: 6);
        await ReplaceDefaultUserAsync(cluster);
        (ClusterMember source, ClusterMember target) = (await cluster.MasterAsync(0), await cluster.MasterAsync(1));
        ClusterMember entry = cluster.Members.First(member => member != source && member != target);
        await SaysAsync(0, "is updated", "cluster", "pause", "--data-dir", entry.Directory);

        // The paused target keeps the move from ending before the entry is lost.
        await target.CallAsync(ClusterMember.DataPort, "CLIENT", "PAUSE", "60000", "WRITE");
        using TestProcess move = Run("cluster", "move", target.Host, "0-999", "--at", entry.Host, "--user", "admin");
        await move.LineAsync("keys sent", StartedCluster.Patience);
        await entry.KillAsync();
        await move.LineAsync("trying again after", StartedCluster.Patience);
        await target.CallAsync(ClusterMember.DataPort, "CLIENT", "UNPAUSE");
        Assert.True(await move.EndAsync(StartedCluster.Patience) == 0, move.Output);

        await entry.RestartAsync();
        await cluster.AwaitHealthyAsync();
        await SaysAsync(0, $"{entry.Host} is removed", "cluster", "remove", entry.Host, "--at", entry.Host, "--user", "admin", "--yes");
    }

    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task The_certificate_alone_restores_and_a_machine_with_TLS_takes_every_command()
    {
        using StartedCluster cluster = await StartedCluster.StartAsync(members: 1);
        using DataNode other = await DataNode.StartAsync();
        ClusterMember machine = cluster.Members[0];
        await SaysAsync(0, "Backed up", "backup", "create", Archive, "--data-dir", machine.Directory);
        (int code, string output) = await TestProcess.RunAsync(
            TestProcess.Program, ["restore", Archive, "--replace", "--to", machine.DataAddress, .. machine.CertificateOptions("--to-")]);
        Assert.True(code == 0, output);

        await ReplaceDefaultUserAsync(cluster);
        await machine.StopAsync();
        using TestProcess server = TestProcess.AkkaKv("start", "--data-dir", machine.Directory, "--tls");
        await server.LineAsync("takes clients", StartedCluster.Patience);
        await other.CallAsync("SET", "greeting", "hello");
        await other.CallAsync("CONFIG", "SET", "requirepass", Password);
        string[] copy = ["copy", "--from", $"127.0.0.1:{other.Port}", "--replace", "--cutover", "--pause", "1s", "--work-dir", Archive + "-copy"];
        await SaysAsync(0, "equal data", [.. copy, "--to", machine.Host, "--to-user", "admin", "--to-ca-file", machine.PathOf("ca.crt")]);
        await SaysAsync(0, "hello", "cli", "--data-dir", machine.Directory, "get", "greeting");
        await SaysAsync(0, "equal data", [.. copy, "--data-dir", machine.Directory]);
        await SaysAsync(0, "Balancing is on", "cluster", "plan", machine.Host, "--user", "admin", "--ca-file", machine.PathOf("ca.crt"));
    }

    [Theory]
    [InlineData(3, "is not the directory of a machine", "status --data-dir DIR")]
    [InlineData(3, "gives the address and the login", "status db1 --data-dir DIR")]
    [InlineData(1, "is not the directory of a machine", "cli --data-dir DIR ping")]
    [InlineData(2, "is not the directory of a machine", "cluster move --data-dir DIR 0-9")]
    [InlineData(1, "SLOTS is required", "cluster move --data-dir DIR db1")]
    [InlineData(1, "leave SENTINEL out", "cluster plan --data-dir DIR db1")]
    [InlineData(1, "--at or --data-dir is required", "cluster remove db1")]
    [InlineData(2, "Give either --from or --data-dir", "backup create DIR --from db1 --data-dir DIR")]
    [InlineData(2, "stands for one side", "copy --data-dir DIR")]
    public Task A_wrong_way_in_is_reported(int code, string text, string line) =>
        SaysAsync(code, text, [.. line.Split(' ').Select(word => word == "DIR" ? _directory.FullName : word)]);

    private static async Task ReplaceDefaultUserAsync(StartedCluster cluster)
    {
        using RespConnection client = await cluster.ConnectAsync();
        foreach (string rules in (string[])["admin +@all", "app +@all -@admin", "reader +info +checkpoint +psync +replconf +acl|list", "brief +@all"])
        {
            string[] words = rules.Split(' ');
            Assert.Equal("OK", (await client.CallAsync(["ACL", "SETUSER", words[0], "on", $">{Password}", "~*", "&*", .. words[1..]])).Text);
        }

        Assert.Equal("OK", (await client.CallAsync("ACL", "SETUSER", "default", "off")).Text);
        cluster.User = ("admin", Password);
    }

    private static async Task AssertNoRightsAreGainedAsync(ClusterMember entry, ClusterMember other)
    {
        using var stranger = new TcpListener(IPAddress.Loopback, 0);
        stranger.Start();
        string sentinel = $"{other.Host}:{ClusterMember.SentinelPort}";
        Assert.Contains("knows no such", await RefusalAsync(stranger.LocalEndpoint.ToString()!, "admin", Password), StringComparison.Ordinal);
        Assert.False(stranger.Pending());
        Assert.StartsWith("NOAUTH", await RefusalAsync(other.DataAddress), StringComparison.Ordinal);
        Assert.StartsWith("WRONGPASS", await RefusalAsync(sentinel, "admin", "wrong"), StringComparison.Ordinal);

        using RespConnection dataNode = await PassAsync(other.DataAddress);
        Assert.Equal("brief", (await dataNode.CallAsync("ACL", "WHOAMI")).Text);
        await AssertRefusedAsync(
            dataNode, "ERR", "CLIENT ROUTED CHALLENGE", "CLIENT ROUTED OPERATOR 127.0.0.1:1",
            "REPLCONF listening-port 6380", "REPLICAOF NO ONE", "CLUSTER RESET");
        using RespConnection voter = await PassAsync(sentinel);
        await AssertRefusedAsync(voter, "NOPERM", "SHUTDOWN", "ACL LIST", "AUTH wrong", "SENTINEL CONFIG GET *", "SENTINEL CONFIG SET sentinel-pass new");

        await entry.CallAsync("ACL", "DELUSER", "brief");
        await Eventually.TrueAsync("the end of a deleted user's connections", () => Task.FromResult(dataNode.HasEnded && voter.HasEnded));

        foreach (int port in (int[])[ClusterMember.ClientPort, ClusterMember.SentinelPort])
        {
            using RespConnection outsider = await RespConnection.OpenAsync(entry.Host, port, null);
            var proof = new MemberProof(new CurrentAndPreviousSecret("another cluster's secret"), new HostPort(entry.Host, port), HasPassword: false);
            string[] answer = proof.Answer((await outsider.CallAsync(MemberProof.ChallengeRequest)).Text, proof.Target.ToString())!;
            Assert.StartsWith("WRONGPASS", (await outsider.CallAsync(answer)).Text, StringComparison.Ordinal);
        }

        async Task<string> RefusalAsync(params string[] words)
        {
            using RespConnection connection = await RespConnection.OpenAsync(entry.Host, ClusterMember.ClientPort, null);
            return (await connection.CallAsync([.. OperatorRequest.Probe, .. words])).Text;
        }

        async Task<RespConnection> PassAsync(string node)
        {
            RespConnection connection = await RespConnection.OpenAsync(entry.Host, ClusterMember.ClientPort, null);
            Assert.Equal(3, MachineAddresses.Read(await connection.CallAsync([.. OperatorRequest.Probe, node, "brief", Password])).Count);
            return connection;
        }
    }

    /// <summary>Cutting a machine off needs a firewall. Here its address has no router, and leads to a real machine's sentinel.</summary>
    private async Task AssertClosedRouterIsAvoidedAsync(ClusterMember behind, ClusterMember master)
    {
        string closed = master.Host + "01";
        using var listener = new TcpListener(IPAddress.Parse(closed), ClusterMember.SentinelPort);
        listener.Start();
        string[][] commands =
        [
            ["status", closed, "--user", "admin"], ["cluster", "plan", closed, "--user", "admin"],
            ["backup", "create", Archive + "-detour", "--from", closed, "--from-user", "admin"],
        ];
        foreach (string[] command in commands)
        {
            Task said = SaysAsync(0, $"{closed}:6379 takes no clients, because its machine is cut off or starting. Using ", command);
            using TcpClient caller = await listener.AcceptTcpClientAsync().WaitAsync(StartedCluster.Patience);
            using var sentinel = new TcpClient();
            await sentinel.ConnectAsync(behind.Host, ClusterMember.SentinelPort);
            await Task.WhenAny(caller.GetStream().CopyToAsync(sentinel.GetStream()), sentinel.GetStream().CopyToAsync(caller.GetStream()));
            await said;
        }
    }

    private static async Task AssertRefusedAsync(RespConnection connection, string code, params string[] requests)
    {
        foreach (string request in requests)
        {
            RespValue reply = await connection.CallAsync(request.Split(' '));
            Assert.True(reply.IsError && reply.Text.StartsWith(code, StringComparison.Ordinal), $"{request}: {reply}");
        }
    }

    /// <summary>Waits until the archive has a point that is later than this call, and stops the follower.</summary>
    private static async Task StopAfterLaterPointAsync(TestProcess follower)
    {
        int seen = follower.Output.Split('\n').Length;

        // A line's lag counts from when it was printed, which is at least one second later for each line before it.
        await Eventually.TrueAsync("a later point", () => Task.FromResult(follower.Output.Split('\n').Skip(seen)
            .Where(line => line.Contains("\"lag_ms\"", StringComparison.Ordinal))
            .Where((line, index) => (long?)JsonNode.Parse(line)!["lag_ms"] < (index - 1) * 1000).Any()), StartedCluster.Patience);
        follower.Signal("TERM");
        Assert.True(await follower.EndAsync() == 0, follower.Output);
    }

    private static TestProcess Run(params string[] arguments) => TestProcess.AkkaKv(new Dictionary<string, string> { ["REDISCLI_AUTH"] = Password }, arguments);

    private static async Task SaysAsync(int code, string text, params string[] arguments)
    {
        using TestProcess command = Run(arguments);
        Assert.True(await command.EndAsync(StartedCluster.Patience) == code && command.Output.Contains(text, StringComparison.Ordinal), command.Output);
    }
}
