using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Tls;
using static AkkaKv.EndToEnd.Tests.Backups.BackupCommandRunner;

namespace AkkaKv.EndToEnd.Tests.Backups;

/// <summary>Options, messages and exit codes of <c>backup</c> and <c>restore</c>.</summary>
public sealed class BackupCommandTests : IDisposable
{
    private readonly TestDirectory _directory = new();

    private string Archive => Path.Combine(_directory.FullName, "archive");

    [Fact]
    public async Task A_restore_changes_nothing_without_replace_in_a_dry_run_or_from_a_damaged_archive()
    {
        using var node = await DataNode.StartAsync();
        var to = $"--to=127.0.0.1:{node.Port}";
        await node.CallAsync("MSET", "a", "old", "b", "old");
        await RunAsync(0, "backup", "create", Archive, $"--from=127.0.0.1:{node.Port}");
        await node.CallAsync("MSET", "a", "new", "b", "new");
        var file = Assert.Single(Directory.GetFiles(Archive, "*.rdb", SearchOption.AllDirectories));

        Assert.Contains("--replace", await RunAsync(6, "restore", Archive, to), StringComparison.Ordinal);
        Assert.Contains("Would restore", await RunAsync(0, "restore", Archive, to, "--replace", "--dry-run"), StringComparison.Ordinal);
        await RunAsync(0, "restore", file, to, "--replace", "--match", "a*");
        File.WriteAllBytes(file, File.ReadAllBytes(file)[..^1]);
        Assert.Contains(file, await RunAsync(5, "backup", "verify", Archive), StringComparison.Ordinal);
        Assert.Contains(file, await RunAsync(5, "restore", Archive, to, "--replace"), StringComparison.Ordinal);

        Assert.Equal(["old", "new"], (await node.CallAsync("MGET", "a", "b")).Items.Select(value => value.Text));
        Assert.Equal(2, (await node.CallAsync("DBSIZE")).Integer);
    }

    [Fact]
    public async Task Source_and_target_options_accept_a_password_and_certificates()
    {
        using var authority = new TestCertificateAuthority();
        var port = FreePorts.One();
        using var node = await DataNode.StartAsync(authority.Settings(port));
        using var client = await node.ConnectAsync();
        await client.CallAsync("SET", "key", "value");
        await client.CallAsync("CONFIG", "SET", "requirepass", "open sesame");
        var passwordFile = _directory.Write("password", "\uFEFFopen sesame\r\n");
        string[] Side(string side) =>
        [
            $"{side}=127.0.0.1:{port}", $"{side}-password-file={passwordFile}", $"{side}-ca-file={authority.CaFile}",
            $"{side}-cert-file={authority.Node.CertFile}", $"{side}-key-file={authority.Node.KeyFile}",
        ];

        Assert.DoesNotContain(
            "sesame", await RunAsync(4, ["backup", "create", Archive, .. Side("--from"), "--from-password=shut sesame"]), StringComparison.Ordinal);
        await RunAsync(0, ["backup", "create", Archive, .. Side("--from")]);
        Assert.Equal(1, (await client.CallAsync("DEL", "key")).Integer);
        await RunAsync(0, ["restore", Archive, .. Side("--to")]);

        Assert.Equal("value", (await client.CallAsync("GET", "key")).Text);
    }

    [Fact]
    public async Task Restoring_an_AOF_directory_is_refused_instead_of_loading_only_its_base()
    {
        _directory.Write("appendonly.aof.1.base.rdb", "");
        var log = _directory.Write("appendonly.aof.1.incr.aof", "");

        Assert.Contains(log, await RunAsync(2, "restore", _directory.FullName), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("backup create ARCHIVE", "--from needs HOST, HOST:PORT")]
    [InlineData("backup create ARCHIVE --from redis://127.0.0.1:1/3", "all databases")]
    [InlineData("backup list ARCHIVE --unknown", "--unknown")]
    [InlineData("backup list ARCHIVE", "no directory")]
    [InlineData("restore ARCHIVE --dryrun", "no option --dryrun")]
    [InlineData("backup follow ARCHIVE --retention 7", "such as")]
    [InlineData("restore ARCHIVE --json", "\"exit_code\":2")]
    public async Task A_wrong_command_line_ends_with_exit_code_2(string line, string message) =>
        Assert.Contains(message, await RunAsync(2, [.. line.Split(' ').Select(word => word == "ARCHIVE" ? Archive : word)]), StringComparison.Ordinal);

    public void Dispose() => _directory.Dispose();
}
