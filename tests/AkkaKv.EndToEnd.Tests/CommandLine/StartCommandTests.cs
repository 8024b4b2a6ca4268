using System.Net;
using System.Net.Sockets;
using System.Text;
using AkkaKv.Actors.Remoting;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Tls;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Server.Start;

namespace AkkaKv.EndToEnd.Tests.CommandLine;

/// <summary>Tests <c>akkakv start</c> with its default ports, on loopback addresses that no other test uses.</summary>
public sealed class StartCommandTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly TestDirectory _directory = new();
    private readonly List<TestProcess> _processes = [];
    private readonly string _network = $"127.78.{Environment.ProcessId % 250}";

    private string Password => File.ReadAllText(In(1, "password")).Trim();

    public void Dispose()
    {
        _processes.ForEach(process => process.Dispose());
        _directory.Dispose();
    }

    [LinuxFact]
    public async Task Three_machines_form_a_cluster_that_outlives_its_founder()
    {
        TestProcess founder = Start(1, "--set", "akkakv.gateway.enable-debug-command=yes");
        await founder.LineAsync("no redundancy yet", Patience);
        Assert.StartsWith("NOAUTH", (await CallAsync(1, password: null, "GET", "greeting")).Text, StringComparison.Ordinal);
        Assert.Equal("OK", (await CallAsync(1, Password, "SET", "greeting", "hello")).Text);
        Assert.Contains("One machine gives no redundancy", await RunAsync(1, "status", $"{Host(1)}:6379"), StringComparison.Ordinal);

        string stranger = _directory.Write("stranger", JoinToken.Create().Text);
        Assert.StartsWith("The token is not that of the cluster", await RunAsync(2, Arguments(2, "--join", Host(1), "--token-file", stranger)));
        Assert.False(Directory.Exists(In(2, "")));
        Assert.Contains("belongs to another cluster", await RunAsync(2, Arguments(1, "--token-file", stranger)), StringComparison.Ordinal);
        Assert.Contains("a cluster of its own", await RunAsync(2, Arguments(1, "--join", Host(2), "--token-file", In(1, "join-token"))));
        Assert.Contains("no placement rules", await RunAsync(0, "cluster", "placement", "list", Host(1)), StringComparison.Ordinal);

        await Start(2, "--join", Host(1), "--token-file", In(1, "join-token")).LineAsync("The cluster has two machines", Patience);
        Start(3, "--join", Host(2), "--token-file", In(2, "join-token"));
        await Eventually.TrueAsync("a healthy cluster", async () => await Run("status", $"{Host(3)}:6379").EndAsync(Patience) == 0, Patience);
        Assert.Contains("resume-after-power-loss = on", File.ReadAllText(In(3, "akkakv.conf")), StringComparison.Ordinal);
        Assert.DoesNotContain(Password, founder.Output, StringComparison.Ordinal);
        Assert.Contains("Join another machine first", await RunAsync(1, "cluster", "remove", Host(1), "--at", Host(2), "--yes"), StringComparison.Ordinal);

        // The founder's data node hangs for longer than the test waits. Its sentinel and its router go on.
        using RespClient sleeper = await RespClient.ConnectAsync(new HostPort(Host(1), 6379), tls: null, CancellationToken.None);
        await sleeper.CallAsync(CancellationToken.None, "AUTH", Password);
        string master = await MasterByAsync(1);
        _ = sleeper.CallAsync(CancellationToken.None, "DEBUG", "SLEEP", "3600");
        await Eventually.TrueAsync("the founder's sentinel names another master", async () => await MasterByAsync(1) != master, Patience);
        await Eventually.TrueAsync("the founder's router", async () => (await CallAsync(1, Password, "GET", "greeting")).Text == "hello", Patience);

        founder.Kill();
        string[] onEmptyDisk = ["start", "--data-dir", In(4, ""), "--advertise", Host(1)];
        Assert.Contains($"still has a machine at {Host(1)}", await RunAsync(2, onEmptyDisk), StringComparison.Ordinal);
        Assert.False(Directory.Exists(In(4, "")));
        string removal = await RunAsync(0, "cluster", "remove", Host(1), "--at", Host(2), "--yes");
        Assert.Contains("does not answer, and is forgotten", removal, StringComparison.Ordinal);
        Assert.Contains("two machines give no redundancy", removal, StringComparison.OrdinalIgnoreCase);
        await Eventually.TrueAsync("the key", async () => (await CallAsync(3, Password, "GET", "greeting")).Text == "hello", Patience);
    }

    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_directory_can_be_moved()
    {
        TestProcess first = Start(7);
        await first.LineAsync("takes clients", Patience);
        string password = File.ReadAllText(In(7, "password")).Trim();
        Assert.Equal("OK", (await CallAsync(7, password, "SET", "greeting", "hello")).Text);
        first.Kill();
        await first.EndAsync(Patience);

        Directory.Move(In(7, ""), In(8, ""));
        await Run("start", "--data-dir", In(8, "")).LineAsync("takes clients", Patience);
        await Eventually.TrueAsync("the key", async () => (await CallAsync(7, password, "GET", "greeting")).Text == "hello", Patience);
    }

    [LinuxFact]
    public async Task A_machine_joins_one_with_an_IPv6_address_which_remembers_its_port()
    {
        TestProcess founder = Run("start", "--data-dir", In(1, ""), "--advertise", "[0::1]", "--port", "6391");
        await founder.LineAsync("takes clients at [::1]:6391", Patience);
        await Start(14, "--no-new-cluster", "--join", "::1", "--token-file", In(1, "join-token")).LineAsync("The cluster has two machines", Patience);
        await Eventually.TrueAsync("a write", async () => (await CallAsync(14, Password, "SET", "greeting", "hello")).Text == "OK", Patience);
        Assert.Equal("hello", await RunAsync(0, "cli", "-h", "::1", "-p", "6391", "get", "greeting"));
        Assert.Contains("akkakv.router.port = 6391", File.ReadAllText(In(1, "akkakv.conf")), StringComparison.Ordinal);
    }

    [LinuxFact]
    public async Task A_cluster_that_may_go_back_to_the_last_release_does_not_resume_after_a_loss_of_power()
    {
        await Start(11, "--set", "akkakv.sentinel.hold-feature-level=on").LineAsync("listens on", Patience);
        Start(12, "--join", Host(11), "--token-file", In(11, "join-token"));
        await Eventually.TrueAsync("the configuration", () => Task.FromResult(File.Exists(In(12, "akkakv.conf"))), Patience);
        Assert.All([11, 12], number => Assert.DoesNotContain("power-loss", File.ReadAllText(In(number, "akkakv.conf")), StringComparison.Ordinal));
    }

    [LinuxFact]
    public async Task A_new_cluster_that_learns_no_placement_rules_has_those_for_job_queues()
    {
        foreach ((int number, string setting) in new[] { (11, "split-on-need=off"), (12, "hold-feature-level=on") })
        {
            await Start(number, "--set", $"akkakv.sentinel.{setting}").LineAsync("takes clients", Patience);
            string password = File.ReadAllText(In(number, "password")).Trim();
            await Eventually.TrueAsync(
                $"the rules with {setting}",
                async () => await CallAsync(number, password, "CLUSTER", "PLACEMENT", "LIST") is { IsError: false } state
                    && state.Field("rules") == "bull: rq:",
                Patience);
            Assert.False(File.Exists(In(number, "founding")));
        }
    }

    [LinuxFact]
    public async Task The_first_start_saves_its_options_in_a_private_directory_and_a_later_one_says_that_it_does_not()
    {
        TestProcess first = Start(6, "--set", "akkakv.persistence.appendfsync=always", "--set", "akkakv.persistence.save=60 5");
        await first.LineAsync("takes clients", Patience);
        string password = File.ReadAllText(In(6, "password")).Trim();
        const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        Assert.All([In(6, ""), In(6, "node")], path => Assert.Equal(OwnerOnly, new DirectoryInfo(path).UnixFileMode));
        first.Kill();
        await first.EndAsync(Patience);

        TestProcess second = Start(6, "--set", "akkakv.keyspace.max-memory=200mb", "--set", "akkakv.persistence.save=60 5");
        await second.LineAsync("takes clients", Patience);

        Assert.Contains("only for this run: akkakv.keyspace.max-memory. ", second.Output, StringComparison.Ordinal);
        await Eventually.TrueAsync(
            "the saved option", async () => (await CallAsync(6, password, "CONFIG", "GET", "appendfsync")).Items is [_, { Text: "always" }], Patience);
    }

    /// <summary>It runs with the members, because <c>akkakv ping</c> has fixed deadlines that an overloaded machine misses.</summary>
    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
    public async Task With_TLS_applications_and_browsers_see_a_certificate_of_their_own_which_is_reloaded()
    {
        await Start(13, "--tls", "--tls-name", "kv.example", "--set", "akkakv.http.tls-port=8443").LineAsync("with TLS", Patience);
        string password = File.ReadAllText(In(13, "password")).Trim();
        var trust = new TlsContext(new TlsSettings { CaFile = In(13, "ca.crt"), VerifyNames = true });
        await Eventually.TrueAsync("a write", () => WritesAsync(trust), Patience);
        await Assert.ThrowsAsync<IOException>(() => CallAsync(13, password: null, "PING"));
        Assert.Contains("NOAUTH", await RunAsync(0, "ping", $"redis://:{password}@{Host(13)}"), StringComparison.Ordinal);

        using var handler = new SocketsHttpHandler { UseProxy = false, SslOptions = trust.ClientOptions("kv.example") };
        using var browser = new HttpClient(handler) { DefaultRequestHeaders = { Host = "kv.example" } };
        using var login = new StringContent($"default\n{password}");
        using HttpResponseMessage session = await browser.PostAsync($"https://{Host(13)}:8443/data/login", login);
        Assert.Equal(HttpStatusCode.OK, session.StatusCode);

        using var company = new TestCertificateAuthority();
        StartDirectory.Write(In(13, "tls.pem"), $"{File.ReadAllText(company.Node.CertFile)}\n{File.ReadAllText(company.Node.KeyFile)}");
        await Eventually.TrueAsync("the new certificate", () => WritesAsync(new TlsContext(new TlsSettings { CaFile = company.CaFile })), Patience);

        async Task<bool> WritesAsync(TlsContext tls)
        {
            using var deadline = new CancellationTokenSource(Patience);
            using RespClient client = await RespClient.ConnectAsync(new HostPort(Host(13), 6379), tls, deadline.Token);
            await client.CallAsync(deadline.Token, "AUTH", password);
            return (await client.CallAsync(deadline.Token, "SET", "greeting", "hello")).Text == "OK";
        }
    }

    [LinuxFact]
    public async Task The_page_is_at_the_loopback_address_also_with_TLS_and_a_machine_runs_without_it_while_its_port_is_taken()
    {
        int port = FreePorts.One();
        using (var occupant = new TcpListener(IPAddress.Loopback, port))
        {
            occupant.Start();
            TestProcess first = Start(15, "--tls", "--set", $"akkakv.http.loopback-port={port}");
            await first.LineAsync($"Its page is off, because port {port} of 127.0.0.1 is not free", Patience);
            Assert.Single(first.Output.Split('\n'), line => line.Contains("loopback-port", StringComparison.Ordinal));
            first.Kill();
            await first.EndAsync(Patience);
        }

        string url = $"http://127.0.0.1:{port}/";
        await Start(15).LineAsync($"Its page is at {url}", Patience);
        using var browser = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri(url) };
        Assert.Contains("<title>AkkaKv</title>", await browser.GetStringAsync(""), StringComparison.Ordinal);
        string password = File.ReadAllText(In(15, "password")).Trim();
        await Eventually.TrueAsync("a login", async () => await LogInAsync(password) == HttpStatusCode.OK, Patience);
        Assert.Equal(HttpStatusCode.Unauthorized, await LogInAsync("wrong"));
        await Eventually.TrueAsync(
            "a history", async () => (await browser.GetStringAsync("history")).Contains("time_ms", StringComparison.Ordinal), Patience);

        browser.DefaultRequestHeaders.Host = "other.example";
        using HttpResponseMessage ofOtherSite = await browser.GetAsync("status");
        Assert.Equal(HttpStatusCode.Forbidden, ofOtherSite.StatusCode);

        async Task<HttpStatusCode> LogInAsync(string typed)
        {
            using var login = new StringContent($"default\n{typed}");
            using HttpResponseMessage response = await browser.PostAsync("data/login", login);
            return response.StatusCode;
        }
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void A_token_with_a_byte_order_mark_is_read(string encoding)
    {
        string token = JoinToken.Create().Text;
        string file = Path.Combine(_directory.FullName, "token");
        File.WriteAllText(file, token + "\r\n", Encoding.GetEncoding(encoding));
        Assert.Equal(token, StartDirectory.ReadToken(file).Text);
    }

    [LinuxFact]
    public async Task A_mistake_gets_one_sentence_and_leaves_no_directory()
    {
        using var occupant = new TcpListener(IPAddress.Parse(Host(9)), 6379);
        occupant.Start();
        Assert.Equal($"Port 6379 of {Host(9)} is in use by another process.", await RunAsync(2, Arguments(9)));
        Assert.Equal("To join a cluster, give both --join and --token-file.", await RunAsync(2, Arguments(9, "--join", Host(8))));
        Assert.Contains("is not a join token", await RunAsync(2, Arguments(9, "--join", Host(8), "--token-file", _directory.Write("notes", "hello"))));
        Assert.Contains("belongs to no cluster", await RunAsync(2, Arguments(9, "--no-new-cluster")), StringComparison.Ordinal);
        Assert.False(Directory.Exists(In(9, "")));
        Assert.Contains("is not empty", await RunAsync(2, "start", "--data-dir", _directory.FullName, "--advertise", Host(9)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_token_is_read_back_and_no_text_that_is_cut_or_has_a_foreign_character_is()
    {
        var random = new Random(1);
        string token = JoinToken.Create().Text;
        Assert.Equal(token, JoinToken.Parse($" {token}\r\n")!.Text);
        for (int index = 0; index < token.Length; index++)
        {
            Assert.Null(JoinToken.Parse(token[..index]));
            Assert.Null(JoinToken.Parse(token[..index] + (char)random.Next('w', 0x3000) + token[(index + 1)..]));
        }
    }

    private string Host(int number) => $"{_network}.{number}";

    private string In(int number, string name) => Path.Combine(_directory.FullName, $"machine-{number}", name);

    private string[] Arguments(int number, params string[] more) => ["start", "--data-dir", In(number, ""), "--advertise", Host(number), .. more];

    private TestProcess Start(int number, params string[] more) => Run(Arguments(number, more));

    private TestProcess Run(params string[] arguments)
    {
        var environment = new Dictionary<string, string> { ["REDISCLI_AUTH"] = File.Exists(In(1, "password")) ? Password : "" };
        _processes.Add(TestProcess.AkkaKv(environment, arguments));
        return _processes[^1];
    }

    private async Task<string> RunAsync(int exitCode, params string[] arguments)
    {
        TestProcess process = Run(arguments);
        Assert.True(await process.EndAsync(Patience) == exitCode, process.Output);
        return process.Output.Trim();
    }

    private async Task<string> MasterByAsync(int number) =>
        (await CallAsync(new HostPort(Host(number), StartDirectory.SentinelPort), Password, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "shard1"))[0].Text;

    private Task<RespValue> CallAsync(int number, string? password, params string[] request) => CallAsync(new HostPort(Host(number), 6379), password, request);

    private static async Task<RespValue> CallAsync(HostPort address, string? password, params string[] request)
    {
        using var deadline = new CancellationTokenSource(Patience);
        using RespClient client = await RespClient.ConnectAsync(address, tls: null, deadline.Token);
        if (password is not null)
        {
            await client.CallAsync(deadline.Token, "AUTH", password);
        }

        return await client.CallAsync(deadline.Token, request);
    }
}
