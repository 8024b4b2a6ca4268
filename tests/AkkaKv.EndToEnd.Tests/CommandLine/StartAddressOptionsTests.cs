using System.Collections;
using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using AkkaKv.Configuration;
using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;
using AkkaKv.Server.Start;
using AkkaKv.Settings;

namespace AkkaKv.EndToEnd.Tests.CommandLine;

/// <summary>The addresses of <c>akkakv start</c>, and the configuration that they lead to. No process is started.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class StartAddressOptionsTests : IDisposable
{
    private readonly TestDirectory _folder = new();
    private readonly StartAddressOptions _options = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("--advertise FD00:0::0011", "fd00::11")]
    [InlineData("--advertise [fd00::11]", "fd00::11")]
    [InlineData("--advertise ::ffff:10.0.0.11", "10.0.0.11")]
    [InlineData("--advertise KV1.Example", "kv1.example")]
    [InlineData("--listen 10.0.0.11", "10.0.0.11")]
    [InlineData("--listen ::", "127.0.0.1")]
    [InlineData("", "127.0.0.1")]
    public void The_advertised_address_has_one_spelling(string arguments, string expected) =>
        Assert.Equal(expected, _options.ChooseAdvertise(Parse(arguments)));

    [Theory]
    [InlineData("--advertise 10.0.0.11:6379", "without a port")]
    [InlineData("--advertise [fd00::11]:6379", "without a port")]
    [InlineData("--advertise 0.0.0.0", "use --listen")]
    [InlineData("--advertise fe80::1", "link-local")]
    [InlineData("--listen 0.0.0.0:6379", "without a port")]
    [InlineData("--port 0", "from 1 to 65535")]
    [InlineData("--port 65536", "from 1 to 65535")]
    public void A_wrong_address_is_explained(string arguments, string expected) =>
        Assert.Contains(expected, Assert.Throws<AdminException>(() => SetUp(arguments)).Message, StringComparison.Ordinal);

    [Fact]
    public void A_later_start_listens_and_announces_as_the_first_did()
    {
        NodeSettings saved = SetUp("--advertise 203.0.113.7 --listen :: --port 7000");

        Assert.All([saved.Router.Host, saved.Gateway.Host, saved.Sentinel.Host, saved.Cluster.Host, saved.Http.Host], host => Assert.Equal("::", host));
        Assert.All([saved.Gateway.ReachableHost, saved.Sentinel.ReachableHost, saved.Cluster.ReachableHost], host => Assert.Equal("203.0.113.7", host));
        Assert.Equal(7000, saved.Router.Port);
    }

    [Fact]
    public void Only_a_directory_with_the_file_of_the_page_has_the_loopback_port()
    {
        Assert.Equal(StartDirectory.PagePort, SetUp("--advertise 10.0.0.11").Http.LoopbackPort);
        using var directory = new StartDirectory(_folder.FullName);

        // The last release reads this file, and would refuse the setting.
        Assert.DoesNotContain("loopback-port", File.ReadAllText(directory.Configuration), StringComparison.Ordinal);
        File.Delete(directory.PageConfiguration);
        Assert.True(Load(directory, []).Settings!.Http is { Port: 0, TlsPort: 0, LoopbackPort: 0 });
    }

    [Fact]
    public void A_new_machine_refuses_DEBUG() => Assert.Equal(ProtectedFeatureAccess.No, SetUp("--advertise 10.0.0.11").Get(Setting.DebugCommand));

    [Theory]
    [InlineData("kv1", "127.0.1.1", true)]
    [InlineData("kv1", "::1 127.0.0.1", true)]
    [InlineData("kv1", "127.0.1.1 10.0.0.11", false)]
    [InlineData("kv1", "10.0.0.11", false)]
    [InlineData("localhost", "127.0.0.1", false)]
    [InlineData("127.0.0.2", "127.0.0.2", false)]
    public void A_name_that_has_only_loopback_addresses_gets_a_warning(string host, string addresses, bool warns) =>
        Assert.Equal(warns, StartChecks.FindLoopbackName(host, _ => [.. addresses.Split(' ').Select(text => IPAddress.Parse(text))]) is not null);

    [LinuxFact]
    public async Task The_advertised_port_must_lead_to_this_machine()
    {
        var (own, other) = ($"127.79.{Environment.ProcessId % 250}.1", $"127.79.{Environment.ProcessId % 250}.2");
        var listening = new HostPort(own, StartDirectory.DataPort);
        await StartChecks.CheckForwardedAsync(listening, listening, TimeSpan.FromMinutes(1));

        using var stranger = new TcpListener(IPAddress.Parse(other), StartDirectory.DataPort);
        stranger.Start();
        var failure = await Assert.ThrowsAsync<IOException>(
            () => StartChecks.CheckForwardedAsync(listening with { Host = other }, listening, TimeSpan.FromMilliseconds(100)));
        Assert.Contains($"does not reach itself at {other}:6380", failure.Message, StringComparison.Ordinal);
    }

    private static LoadedConfiguration Load(StartDirectory directory, string[] sets) =>
        ConfigurationLoader.Load(SystemDisk.Instance, directory.ConfigurationFiles, sets, new Hashtable());

    private ParseResult Parse(string arguments)
    {
        var command = new Command(StartCommand.Name);
        _options.AddTo(command);
        return command.Parse(arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries));
    }

    /// <summary>Returns the settings of a start without options, after a first start with them.</summary>
    private NodeSettings SetUp(string arguments)
    {
        ParseResult parsed = Parse(arguments);
        string advertise = _options.ChooseAdvertise(parsed);
        string[] sets = _options.ToSets(parsed, advertise);
        using var directory = new StartDirectory(_folder.FullName);
        directory.WriteDraft(advertise, zone: "", advertise, JoinToken.Create(), "password");
        directory.AddToDraft([.. StartOptions.ToHocon(Load(directory, sets), sets)]);
        directory.Commit();
        return Load(directory, []).Settings!;
    }
}
