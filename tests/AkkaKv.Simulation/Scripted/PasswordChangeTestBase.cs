using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A cluster whose configured passwords can change.</summary>
public abstract class PasswordChangeTestBase(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private protected const string Old = "old-secret", New = "new-secret", Leaked = "leaked-secret";
    private protected const string PasswordFile = "/secrets/password", AclFile = "/secrets/users.acl";

    private protected static readonly ClusterOptions OneNode = new() { NodesPerShard = 1, Sentinels = 1, Routers = 0, HasQuorum = false, AppendFsync = null };

    private readonly List<string> _data = [];
    private readonly List<string> _sentinel = [];

    /// <summary>Sets the passwords for the next start of each process.</summary>
    private protected void Configure(string password, params string[] dataSettings) =>
        Configure($"password={password}", dataSettings, [$"sentinel.password={password}"]);

    /// <summary>
    /// Sets the password options for the next start of each process, so that it reads its password from <see cref="PasswordFile"/>. Also adds a user named
    /// "app" whose password is in the same file.
    /// </summary>
    private protected void ConfigureFile(params string[] settings)
    {
        Configure(
            $"password-file={PasswordFile}", [.. User("gateway"), .. settings], [$"sentinel.password-file={PasswordFile}", .. User("sentinel"), .. settings]);

        static string[] User(string port) => [$"{port}.users.app.rules=on ~* +@all", $"{port}.users.app.password-file={PasswordFile}"];
    }

    private protected void StartWithOldPassword(ClusterOptions options, bool hasCatalog = true)
    {
        _sentinel.AddRange(options.SentinelTuning);
        Launch(options with { DataTuning = _data, SentinelTuning = _sentinel });
        foreach (var host in World.Hosts)
        {
            host.Disk.Mount().CreateDirectory("/secrets");
            WriteFile(host, PasswordFile, Old);
            WriteFile(host, AclFile, "");
        }

        World.ClientPassword = Old;
        if (!hasCatalog)
        {
            FormWithoutLastVoter();
            return;
        }

        AwaitOrder();
        AwaitClusterId();
    }

    private protected void StartAgain(params SimulatedHost[] hosts)
    {
        Stop(hosts);
        Restart(hosts);
        Await("the start", () => hosts.All(host => host.IsServing));
    }

    /// <summary>Returns the test passwords (old, new and leaked) that a process accepts for a user.</summary>
    private protected string[] Accepted(SimulatedHost host, string user = "default")
    {
        (var usual, World.ClientPassword) = (World.ClientPassword, null);
        var accepted = Array.FindAll([Old, New, Leaked], password => Ask(host, "AUTH", user, password) == "OK");
        World.ClientPassword = usual;
        return accepted;
    }

    private protected void Order(SimulatedHost host, params string[] commands) =>
        Assert.All(commands, command => Assert.Equal("OK", Ask(host, command.Split(' '))));

    private protected void FailOver(string name)
    {
        var master = MasterOf(name);
        AwaitReply("OK", Sentinel, "SENTINEL", "FAILOVER", name);
        Await("another master", () => MasterOf(name) != master);
        AwaitOrder();
    }

    private void Configure(string password, string[] data, string[] sentinel)
    {
        _data.Clear();
        _data.AddRange([$"gateway.{password}", $"replication.master-{password}", .. data]);
        _sentinel.Clear();
        _sentinel.AddRange([$"sentinel.master-defaults.{password}", .. sentinel]);
    }
}
