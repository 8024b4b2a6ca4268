using System.Globalization;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using AkkaKv.Node.Health;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>One machine of a <see cref="StartedCluster"/>: an address, a directory, and the process of <c>akkakv start</c> that uses them.</summary>
public sealed class ClusterMember : IDisposable
{
    /// <summary>The port for applications.</summary>
    public const int ClientPort = 6379;

    /// <summary>The port of the data node, which takes only the cluster's certificates.</summary>
    public const int DataPort = 6380;

    /// <summary>The port of the sentinel.</summary>
    public const int SentinelPort = 26379;

    private readonly StartedCluster _cluster;
    private readonly List<TestProcess> _processes = [];
    private string _program;

    internal ClusterMember(StartedCluster cluster, string host, string directory)
    {
        _cluster = cluster;
        _program = cluster.Options.Program;
        Host = FirstHost = host;
        Directory = directory;
    }

    /// <summary>The advertised address.</summary>
    public string Host { get; private set; }

    /// <summary>The address of its first start.</summary>
    public string FirstHost { get; }

    /// <summary>The value of <c>--data-dir</c>.</summary>
    public string Directory { get; }

    /// <summary>The folder with the data node's files.</summary>
    public string DataFolder => Path.Combine(Directory, "node", FirstHost);

    /// <summary>The name of the data node in the status.</summary>
    public string DataAddress => $"{Host}:{DataPort}";

    /// <summary>The latest process.</summary>
    public TestProcess Process { get; private set; } = null!;

    /// <summary>Whether the member should answer: the test has not ended it, frozen it or cut it off.</summary>
    public bool IsRunning { get; private set; }

    /// <summary>The lines that all its processes have written.</summary>
    public string[] Log => [.. _processes.SelectMany(process => process.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries))];

    /// <summary>Connects as an application does, and logs in.</summary>
    public async Task<RespConnection> ConnectAsync(int port = ClientPort)
    {
        bool needsTls = CopyPorts.MachinePortOf(port) == DataPort || (port == ClientPort && _cluster.Options.UsesTls);
        RespConnection connection = await RespConnection.OpenAsync(Host, port, needsTls ? ReadCertificate() : null);
        try
        {
            // Sentinels do not have the users of applications.
            RespValue reply = await connection.CallAsync(port == SentinelPort ? ["AUTH", _cluster.Password] : _cluster.LoginRequest);
            return reply.IsError ? throw new IOException($"{Host}:{port} refuses the login: {reply.Text}") : connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>Sends one request as an application does, and returns its reply.</summary>
    public Task<RespValue> CallAsync(params string[] request) => CallAsync(ClientPort, request);

    /// <summary>Sends one request to one of the three ports, and returns its reply.</summary>
    public async Task<RespValue> CallAsync(int port, params string[] request)
    {
        using RespConnection connection = await ConnectAsync(port);
        return await connection.CallAsync(request);
    }

    /// <summary>A field of the INFO of the data node or of a further shard copy, or null.</summary>
    public async Task<string?> InfoAsync(string section, string field, int port = DataPort) => (await CallAsync(port, "INFO", section)).Text.Split("\r\n")
        .FirstOrDefault(line => line.StartsWith(field + ":", StringComparison.Ordinal))?[(field.Length + 1)..];

    /// <summary>The ports of its copies of some shards.</summary>
    public int[] PortsIn(IEnumerable<ShardStatus> shards) =>
    [
        .. shards.SelectMany(shard => shard.Nodes).Where(node => CopyPorts.MachineOf(node.Address) == DataAddress)
            .Select(node => int.Parse(node.Address.Split(':')[^1], CultureInfo.InvariantCulture)),
    ];

    /// <summary>The options that make this member's cluster the source (<c>--from</c>) or the target (<c>--to</c>) of a backup, restore or copy.</summary>
    public string[] ToolOptions(string side) => [side, DataAddress, $"{side}-password-file", PathOf("password"), .. CertificateOptions($"{side}-")];

    /// <summary>The options that give a command the member's certificate.</summary>
    public string[] CertificateOptions(string prefix = "--") =>
        [$"{prefix}ca-file", PathOf("ca.crt"), $"{prefix}cert-file", PathOf("node.crt"), $"{prefix}key-file", PathOf("node.key")];

    /// <summary>The path of a file in the member's directory.</summary>
    public string PathOf(string name) => Path.Combine(Directory, name);

    /// <summary>Sends SIGKILL before it returns its task, and waits for the end of the process.</summary>
    public Task KillAsync()
    {
        BeginFault();
        Process.Kill();
        return Process.EndAsync();
    }

    /// <summary>Sends SIGTERM, and waits for an orderly end.</summary>
    public async Task StopAsync()
    {
        BeginFault();
        Process.Signal("TERM");
        Assert.True(await Process.EndAsync(StartedCluster.Patience) == 0, Process.Output);
    }

    /// <summary>Suspends the process. Its connections stay open.</summary>
    public void Freeze()
    {
        BeginFault();
        Process.Signal("STOP");
    }

    /// <summary>Lets a frozen process go on.</summary>
    public void Resume()
    {
        Process.Signal("CONT");
        IsRunning = true;
    }

    /// <summary>Silently drops all packets to and from a member in a namespace of <c>tests/with-member-network</c>.</summary>
    public Task CutOffAsync()
    {
        BeginFault();
        return SetLinkAsync("down");
    }

    /// <summary>Ends <see cref="CutOffAsync"/>.</summary>
    public async Task ReconnectAsync()
    {
        await SetLinkAsync("up");
        IsRunning = true;
    }

    /// <summary>Stops the member if it runs, starts it from its directory, and waits until it takes clients.</summary>
    /// <param name="program">Another build of <c>akkakv</c>, for this start and later ones; null for the same.</param>
    /// <param name="settings">Further values of <c>--set</c>, for this start only.</param>
    public async Task RestartAsync(string? program = null, params string[] settings)
    {
        if (IsRunning)
        {
            await StopAsync();
        }

        _program = program ?? _program;
        await StartAsync([], settings);
    }

    /// <summary>Starts a stopped member at another address, and waits until it takes clients.</summary>
    public Task MoveAsync(string host, params string[] options)
    {
        Host = host;
        return StartAsync(["--advertise", host, .. options], []);
    }

    /// <inheritdoc/>
    public void Dispose() => _processes.ForEach(process => process.Dispose());

    /// <inheritdoc/>
    public override string ToString() => Host;

    internal async Task StartAsync(string[] arguments, string[] settings)
    {
        string[] entrance = _cluster.Options.UsesNamespaces ? ["ip", "netns", "exec", Host] : [];
        IEnumerable<string> sets = _cluster.Options.Settings.Concat(settings).SelectMany(setting => (string[])["--set", setting]);
        string[] tls = _cluster.Options.UsesTls ? ["--tls"] : [];
        string[] variables = [.. _cluster.Options.Environment.Select(variable => $"{variable.Name}={variable.Value}")];
        string[] environment = variables.Length > 0 ? ["env", .. variables] : [];
        string[] command = [.. entrance, .. environment, _program, "start", "--data-dir", Directory, .. arguments, .. tls, .. sets];
        Process = TestProcess.Start(command[0], command[1..]);
        _processes.Add(Process);
        await Process.LineAsync("takes clients", StartedCluster.Patience);
        IsRunning = true;
    }

    private void BeginFault()
    {
        _cluster.ExpectFaults();
        IsRunning = false;
    }

    private async Task SetLinkAsync(string state)
    {
        Assert.True(_cluster.Options.UsesNamespaces, "Only a member in a network namespace has a link of its own.");
        (int code, string output) = await TestProcess.RunAsync("ip", "link", "set", $"host{Host.Split('.')[^1]}", state);
        Assert.True(code == 0, output);
    }

    /// <summary>There are two during a rotation of the token.</summary>
    private X509ChainPolicy ReadAuthorities()
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPemFile(PathOf("ca.crt"));
        return policy;
    }

    private SslClientAuthenticationOptions ReadCertificate() => new()
    {
        TargetHost = Host,
        ClientCertificateContext =
            SslStreamCertificateContext.Create(X509Certificate2.CreateFromPemFile(PathOf("node.crt"), PathOf("node.key")), null, offline: true),
        CertificateChainPolicy = ReadAuthorities(),

        // The members' certificates name no host.
        RemoteCertificateValidationCallback = (_, _, _, errors) => errors is SslPolicyErrors.None or SslPolicyErrors.RemoteCertificateNameMismatch,
    };
}
