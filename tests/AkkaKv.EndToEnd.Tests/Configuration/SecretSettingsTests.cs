using System.Collections;
using System.IO.Pipes;
using System.Text;
using AkkaKv.Configuration;
using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.EndToEnd.Tests.Configuration;

[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class SecretSettingsTests : IDisposable
{
    private const string Sentinel = "roles = [sentinel], sentinel.masters.m { host = db, quorum = 1 }\n";
    private const string SentinelOfGuardedData = Sentinel + "sentinel.master-defaults.password = hunter\n";

    private readonly TestDirectory _directory = new();
    private readonly string _file;

    public SecretSettingsTests() => _file = _directory.Write("secret", "from-the-file\n");

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Every_secret_can_come_from_a_file_that_a_variable_names()
    {
        _directory.Write("secret.previous", "the-one-before\n");
        string[] names =
        [
            "GATEWAY_PASSWORD", "GATEWAY_USERS_APP_PASSWORD", "REPLICATION_MASTER_PASSWORD", "SENTINEL_PASSWORD", "SENTINEL_USERS_APP_PASSWORD",
            "SENTINEL_PEER_PASSWORD",
            "SENTINEL_MASTER_DEFAULTS_PASSWORD", "SENTINEL_MASTERS_M_PASSWORD", "CLUSTER_SECRET",
        ];
        var settings = Valid(
            Load(Sentinel + "gateway.users.app.rules = on, sentinel.users.app.rules = on", [.. names.Select(name => ($"{name}_FILE", _file))]));
        RotatingSecret[] secrets =
        [
            settings.Gateway.Password, settings.Gateway.UserPasswords["app"], settings.Replication.MasterPassword, settings.Sentinel.Password,
            settings.Sentinel.UserPasswords["app"],
            settings.Sentinel.PeerPassword, settings.Sentinel.MasterDefaults.Password, settings.Sentinel.Masters[0].Password, settings.Cluster.Secret,
        ];
        Assert.All(secrets, secret => Assert.Equal(["from-the-file", "the-one-before"], secret.Value.Accepted));
        Assert.Equal(secrets.ToHashSet(), [.. settings.SecretFiles.Select(file => file.Secret)]);
        Assert.DoesNotContain("from-the-file", settings.ToString());
    }

    [Fact]
    public void A_watched_master_uses_the_default_password_unless_it_has_its_own()
    {
        var sentinel = Valid(Load(Sentinel + "sentinel.masters.open { host = db2, quorum = 1, password = \"\" }",
            ("SENTINEL_MASTER_DEFAULTS_PASSWORD_FILE", _file))).Sentinel;
        Assert.Same(sentinel.MasterDefaults.Password, sentinel.Masters[0].Password);
        Assert.False(sentinel.Masters[1].Password.Value.IsSet);
    }

    [Theory]
    [InlineData("utf-8", "")]
    [InlineData("utf-8", "\r\n\r\n")]
    [InlineData("utf-16", "\r\n")]
    public void A_byte_order_mark_and_trailing_line_ends_are_not_part_of_the_secret(string encoding, string end)
    {
        File.WriteAllText(_file, "pä ss#" + end, Encoding.GetEncoding(encoding));
        Assert.Equal("pä ss#", Valid(Load("", ("GATEWAY_PASSWORD_FILE", _file))).Get(Setting.RequirePass));
    }

    [Theory]
    [InlineData(null, "cannot be read: it does not exist")]
    [InlineData("\n", "is empty")]
    [InlineData("short", "has fewer than 8 characters")]
    [InlineData("pässword", "is not UTF-8 text")]
    public void An_unusable_file_is_one_error(string? text, string reason)
    {
        File.Delete(_file);
        if (text is not null)
        {
            File.WriteAllText(_file, text, Encoding.Latin1);
        }

        Assert.EndsWith($"{_file} {reason}", Assert.Single(Load("cluster.port = 7100", ("CLUSTER_SECRET_FILE", _file)).Problems));
    }

    [LinuxFact]
    public void A_secret_can_be_read_from_a_pipe_which_is_not_watched()
    {
        using var pipe = new AnonymousPipeServerStream(PipeDirection.In);
        using (var writer = new AnonymousPipeClientStream(PipeDirection.Out, pipe.ClientSafePipeHandle))
        {
            writer.Write("piped\n"u8);
        }

        var file = Assert.Single(Valid(Load("", ("GATEWAY_PASSWORD_FILE", $"/dev/fd/{pipe.SafePipeHandle.DangerousGetHandle()}"))).SecretFiles);
        Assert.Equal(("piped", true), (file.Secret.Current, file.IsPipe));
    }

    [Fact]
    public void The_later_of_a_secret_and_its_file_wins_and_both_together_are_an_error()
    {
        Assert.Equal("from-the-file", Valid(Load("cluster.secret = literal", ("CLUSTER_SECRET_FILE", _file))).Cluster.Secret.Current);
        Assert.Equal("literal", Valid(Load("cluster.secret-file = nowhere", ("CLUSTER_SECRET", "literal"))).Cluster.Secret.Current);
        Assert.EndsWith(
            "because akkakv.cluster.secret is given", Assert.Single(Load("", ("CLUSTER_SECRET", "literal"), ("CLUSTER_SECRET_FILE", _file)).Problems));
    }

    [Fact]
    public void An_empty_variable_does_not_remove_a_password_file() =>
        Assert.Equal("from-the-file", Valid(Load($"gateway.password-file = \"\"\"{_file}\"\"\"", ("GATEWAY_PASSWORD", ""))).Get(Setting.RequirePass));

    [Fact]
    public void A_previous_cluster_secret_is_accepted_and_never_printed()
    {
        var loaded = Load("cluster.previous-secret = the-one-before", ("CLUSTER_SECRET_FILE", _file));
        Assert.Equal(["from-the-file", "the-one-before"], Valid(loaded).Cluster.Secret.Value.Accepted);
        using var output = new StringWriter();
        EffectiveConfiguration.Write(loaded.Effective, output);
        Assert.DoesNotContain("the-one-before", output.ToString());
    }

    [Theory]
    [InlineData("gateway.password = hunter#2", "node.conf:1: akkakv.gateway.password: ends at #")]
    [InlineData("gateway.password = hunter//2", "starts a comment")]
    [InlineData("}\ndefine.pw = hunter#2\nakkakv { gateway.password = ${define.pw}", "node.conf:2: define.pw: ends at #")]
    [InlineData("gateway.password = \"${hunter}\"", "names a variable")]
    [InlineData("gateway.users.app.rules = \"on >${hunter} +@all\"", "names a variable")]
    [InlineData("gateway.password = 'hunter'", "has quotes")]
    [InlineData("gateway.password = “hunter”", "has quotes")]
    [InlineData("gateway.password = \"hunter\\n\"", "white space")]
    [InlineData("gateway.password = \"********\"", "is the mask")]
    [InlineData("gateway.password = hunter, replication.replicaof = \"db:1\"", "master-password (masterauth) is not")]
    [InlineData(Sentinel + "gateway.password = hunter, sentinel.password = hunter", "master-defaults.password is not")]
    [InlineData(SentinelOfGuardedData, "can order a failover")]
    [InlineData(SentinelOfGuardedData + "sentinel.users.default.rules = \"on nopass ~* &* +@all\"", "can order a failover")]
    [InlineData("cluster { port = 7100, secret = only-for-trying-out }", "secret of the examples")]
    public void A_likely_mistake_gets_a_warning_without_the_secret(string settings, string expected)
    {
        var doubt = Assert.Single(StartupWarnings.ListWarnings(Load(settings)));
        Assert.Contains(expected, doubt);
        Assert.DoesNotContain("hunter", doubt);
    }

    [Theory]
    [InlineData("gateway.password = hunter # a comment")]
    [InlineData("gateway.password = \"$hun'ter#2\"# a comment")]
    [InlineData("gateway.password = hunter#2\ngateway.password = other")]
    [InlineData("gateway.port = 7001# a comment")]
    [InlineData(Sentinel)]
    [InlineData(SentinelOfGuardedData + "sentinel.password = hunter")]
    [InlineData(SentinelOfGuardedData + "sentinel.users.default.rules = off")]
    public void A_sound_configuration_gets_no_warning(string settings) => Assert.Empty(StartupWarnings.ListWarnings(Load(settings)));

    [Theory]
    [InlineData("gateway.password = hunter#2", 0, "warning: ")]
    [InlineData("gateway.password = hunter#2", 0, "The configuration is valid, with ")]
    [InlineData("tls.ca-file = nowhere", 2, "node.conf:1: akkakv.tls.ca-file: nowhere cannot be read")]
    public async Task Check_prints_warnings_and_reads_certificates(string setting, int exitCode, string expected)
    {
        using var process = TestProcess.AkkaKv("check", _directory.Write("node.conf", $"akkakv.{setting}"));
        Assert.Equal(exitCode, await process.EndAsync());
        Assert.Contains(expected, process.Output);
    }

    private LoadedConfiguration Load(string settings, params (string Name, string Value)[] variables) => ConfigurationLoader.Load(
        SystemDisk.Instance, [_directory.Write("node.conf", $"akkakv {{ {settings}\n}}")], [],
        new Hashtable(variables.ToDictionary(pair => $"AKKAKV_{pair.Name}", pair => pair.Value)));

    private static NodeSettings Valid(LoadedConfiguration loaded)
    {
        Assert.Empty(loaded.Problems);
        return loaded.Settings!;
    }
}
