using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using AkkaKv.Cluster.Machines;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Rotation;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Server.Rotation;
using AkkaKv.Server.Start;

namespace AkkaKv.EndToEnd.Tests.Tls;

/// <summary><c>akkakv rotate</c> in a cluster that serves. The tests follow the advice that its messages give.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class MemberRotationTests : IDisposable
{
    private const int TlsPort = 6390;

    private readonly TestDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task The_old_token_and_password_open_nothing_afterwards_and_a_client_sees_no_error()
    {
        using var cluster = await StartedCluster.StartAsync();
        var (first, second, absent) = (cluster.Members[0], cluster.Members[1], cluster.Members[2]);
        await second.StopAsync();
        await second.StartAsync(["--tls"], [$"akkakv.router.tls-port={TlsPort}"]);
        await cluster.AwaitHealthyAsync();
        var (oldPassword, oldAuthority) = (cluster.Password, File.ReadAllText(second.PathOf("ca.crt")));
        JoinToken oldToken = StartDirectory.ReadToken(first.PathOf("join-token"));
        ulong hashSeed = HashSeedOf(first);
        using RespConnection oldLink = await first.ConnectAsync(ClusterMember.DataPort);
        using RespConnection client = await second.ConnectAsync();
        using var stop = new CancellationTokenSource();
        Task counting = CountAsync(client, stop.Token);

        // This is what a command leaves behind if it crashes after its first request.
        await absent.StopAsync();
        var next = JoinToken.CreateForRotation();
        await OfferAsync(first, oldToken, next);
        await Eventually.TrueAsync("two authorities", () => Task.FromResult(next.IsAuthorityIn(File.ReadAllText(first.PathOf("ca.crt")))));
        Assert.Contains("First run: akkakv rotate token", await RotateAsync(1, first, "token", "--finish"));
        Assert.Contains($"{absent.Host} is down. Copy join-token", await RotateAsync(0, first, "token"));
        Assert.Equal(next.Text, StartDirectory.ReadToken(second.PathOf("join-token")).Text);
        string bothAuthorities = File.ReadAllText(first.PathOf("ca.crt"));
        await PingWithTlsAsync(second, oldAuthority);
        await PingWithTlsAsync(second, bothAuthorities);

        // The old token is still a member's, but cannot slip in a token of its own.
        await OfferAsync(second, oldToken, JoinToken.CreateForRotation());

        await absent.StartAsync([], []);
        await absent.Process.LineAsync("has another join token", StartedCluster.Patience);
        await absent.KillAsync();
        await absent.StartAsync(["--token-file", SaveAsOnWindows("new-token", next.Text)], []);
        ClusterMember joined = await cluster.JoinAsync();
        await cluster.AwaitHealthyAsync();
        Assert.Contains("First run: akkakv rotate token", await RotateAsync(1, joined, "password"));

        await absent.StopAsync();
        Assert.Contains($"{absent.Host} is down", await RotateAsync(0, joined, "token", "--finish"));
        await Eventually.TrueAsync("the end of the old link", () => Task.FromResult(oldLink.HasEnded));
        await PingWithTlsAsync(second, bothAuthorities);
        await Assert.ThrowsAsync<AuthenticationException>(() => PingWithTlsAsync(second, oldAuthority));
        await absent.StartAsync(["--token-file", SaveAsOnWindows("old-token", oldToken.Text)], []);

        await RotateAsync(0, second, "password", "--password-file", SaveAsOnWindows("password", "a new pässword"));
        Assert.Contains("--finish", await RotateAsync(1, first, "password", "--password-file", SaveAsOnWindows("other", "another")));
        await AssertLoginsAsync(cluster, (oldPassword, true), ("a new pässword", true));
        await RotateAsync(0, absent, "password", "--finish");
        await AssertLoginsAsync(cluster, (oldPassword, false), ("a new pässword", true));
        foreach (ClusterMember member in cluster.Members)
        {
            await Assert.ThrowsAsync<IOException>(() => MemberIdentity.Of(oldToken, next).AskAsync(DataNodeOf(member), CancellationToken.None));
            Assert.Equal(hashSeed, HashSeedOf(member));
        }

        await cluster.AwaitHealthyAsync();
        await stop.CancelAsync();
        await counting;
        Assert.False((await first.CallAsync("CLIENT", "KILL", "USER", "default")).IsError);
        await Eventually.TrueAsync("the end of the old password's connection", () => Task.FromResult(client.HasEnded));
        Assert.True((await first.CallAsync("CLIENT", "ROUTED", "SECRETS", "")).IsError);
        Assert.StartsWith("NOPERM", (await first.CallAsync(ClusterMember.DataPort, "CLIENT", "ROUTED", "SECRETS", "")).Text);
    }

    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_rotation_that_is_refused_changes_nothing_and_works_once_the_advice_is_followed()
    {
        using var cluster = await StartedCluster.StartAsync(members: 2);
        var (first, second, password) = (cluster.Members[0], cluster.Members[1], cluster.Password);
        Assert.Contains("expected one line", await RotateAsync(1, first, "password", "--password-file", SaveAsOnWindows("spaced", "password ")));
        Assert.Contains("already", await RotateAsync(1, first, "password", "--password-file", first.PathOf("password")));
        Assert.Contains("No rotation", await RotateAsync(0, first, "token", "--finish"));

        await second.StopAsync();
        Assert.Contains("A majority of the machines must run", await RotateAsync(1, first, "password"));
        Assert.Contains("Start it", await RotateAsync(1, second, "token"));
        string stranger = SaveAsOnWindows("stranger", JoinToken.CreateForRotation().Text);
        var (code, output) = await TestProcess.RunAsync(TestProcess.Program, "start", "--data-dir", second.Directory, "--token-file", stranger);
        Assert.True(code == 2 && output.Contains("belongs to another cluster", StringComparison.Ordinal), output);
        Assert.Equal(password, cluster.Password);

        await second.RestartAsync();
        for (int rotations = 0; rotations < 2; rotations++)
        {
            string token = File.ReadAllText(first.PathOf("join-token"));
            await RotateAsync(0, second, "token");
            await RotateAsync(0, first, "token", "--finish");
            Assert.NotEqual(token, File.ReadAllText(first.PathOf("join-token")));
        }

        await RotateAsync(0, first, "password");
        ClusterMember joined = await cluster.JoinAsync();
        await cluster.AwaitHealthyAsync();
        await RotateAsync(0, joined, "password", "--finish");
        await AssertLoginsAsync(cluster, (password, false), (cluster.Password, true));
    }

    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_machine_that_crashes_in_the_middle_of_a_rotation_needs_only_a_start()
    {
        using var cluster = await StartedCluster.StartAsync();
        var (first, crashed) = (cluster.Members[0], cluster.Members[2]);
        var (old, next) = (StartDirectory.ReadToken(first.PathOf("join-token")), JoinToken.CreateForRotation());
        foreach (ClusterMember member in (ClusterMember[])[first, crashed])
        {
            await OfferAsync(member, old, next);
            await Eventually.TrueAsync("two authorities", () => Task.FromResult(next.IsAuthorityIn(File.ReadAllText(member.PathOf("ca.crt")))));
        }

        await crashed.KillAsync();
        await RotateAsync(0, first, "token");
        await RotateAsync(0, first, "token", "--finish");
        await cluster.AwaitStatusAsync(
            "advice about the token", status => status.Problems.Any(problem => problem.Advice.Contains("--token-file", StringComparison.Ordinal)));

        await crashed.RestartAsync();
        await cluster.AwaitHealthyAsync();
        Assert.Equal(next.Text, StartDirectory.ReadToken(crashed.PathOf("join-token")).Text);
    }

    private static HostPort DataNodeOf(ClusterMember member) => new(member.Host, ClusterMember.DataPort);

    private static ulong HashSeedOf(ClusterMember member) => SharedHashSeed.Of(SystemDisk.Instance, MemberAccess.Open(member.Directory).Settings);

    private static async Task<string> RotateAsync(int exitCode, ClusterMember member, params string[] arguments)
    {
        using TestProcess command = TestProcess.AkkaKv(["rotate", .. arguments, "--data-dir", member.Directory]);
        Assert.True(await command.EndAsync(StartedCluster.Patience) == exitCode, command.Output);
        Assert.DoesNotContain(File.ReadAllText(member.PathOf("password")).Trim(), command.Output);
        Assert.DoesNotContain(File.ReadAllText(member.PathOf("join-token")).Trim(), command.Output);
        return command.Output;
    }

    private static async Task OfferAsync(ClusterMember member, JoinToken caller, JoinToken offered)
    {
        var identity = MemberIdentity.Of(caller, StartDirectory.ReadToken(member.PathOf("join-token")));
        using var client = await identity.ConnectAsync(DataNodeOf(member), CancellationToken.None);
        var change = new TokenChange { Phase = TokenPhase.Trusting, Token = offered.Text, FormerToken = caller.Text };
        Assert.NotNull(await MemberIdentity.AskAsync(client, new SecretRequest { Token = change }, CancellationToken.None));
    }

    private static async Task CountAsync(RespConnection client, CancellationToken stop)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        for (int expected = 1; !stop.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None); expected++)
        {
            RespValue reply = await client.CallAsync("INCR", "counter");
            Assert.True(reply.Integer == expected, $"Expected {expected}, got {reply}");
        }
    }

    private static async Task PingWithTlsAsync(ClusterMember member, string authorities)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPem(authorities);
        var tls = new SslClientAuthenticationOptions { TargetHost = member.Host, CertificateChainPolicy = policy, AllowTlsResume = false };
        using RespConnection connection = await RespConnection.OpenAsync(member.Host, TlsPort, tls);
        Assert.StartsWith("NOAUTH", (await connection.CallAsync("PING")).Text);
    }

    private static async Task AssertLoginsAsync(StartedCluster cluster, params (string Password, bool IsAccepted)[] logins)
    {
        foreach (var (member, port) in cluster.Members.SelectMany(member => new[] { (member, ClusterMember.ClientPort), (member, ClusterMember.SentinelPort) }))
        {
            using RespConnection connection = await RespConnection.OpenAsync(member.Host, port, null);
            foreach (var (password, isAccepted) in logins)
            {
                Assert.StartsWith(isAccepted ? "OK" : "WRONGPASS", (await connection.CallAsync("AUTH", password)).Text);
            }
        }
    }

    private string SaveAsOnWindows(string name, string text)
    {
        string file = Path.Combine(_folder.FullName, name);
        File.WriteAllText(file, text + "\r\n", Encoding.Unicode);
        return file;
    }
}
