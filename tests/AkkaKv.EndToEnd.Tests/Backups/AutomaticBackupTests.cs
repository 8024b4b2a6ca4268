using System.Text.RegularExpressions;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Node.Health;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Backups;

/// <summary>The backup that a cluster takes itself after <c>akkakv backup enable</c>.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class AutomaticBackupTests
{
    private const string Target = $"s3://{S3Server.Bucket}/shop";
    private const int HttpPort = 6420;

    [RequiresProgram(S3Server.Program)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task Another_machine_takes_over_from_a_killed_one_and_the_archive_restores_every_write()
    {
        // The server turns the SDK's metadata lookups off for all later processes. The members get no other AWS variable.
        using var s3 = await S3Server.StartAsync();
        using var cluster = await StartedCluster.StartAsync(options: new() { Settings = [$"akkakv.http.port={HttpPort}"] });
        ClusterMember first = cluster.Members[0];
        Assert.Contains("Backup     off", await BackupCommandRunner.RunAsync(0, "status", $"{first.Host}:6379", "--password-file", first.PathOf("password")));
        Assert.Contains("\nakkakv_cluster_backup_age_seconds +Inf\n", await ReadMetricsAsync(first));
        await AssertMistakesChangeNothingAsync(cluster, s3);
        Assert.Equal("OK", (await first.CallAsync("CONFIG", "SET", "slowlog-log-slower-than", "0", "slowlog-max-len", "100000")).Text);

        await WriteAsync(cluster, "before");
        Assert.Contains("last restorable point", await EnableAsync(0, s3.Variables, first, Target, "--retention", "3d"));
        await WriteAsync(cluster, "during");
        ClusterMember runner = await AwaitPointAsync(cluster);
        Assert.Single(cluster.Members.SelectMany(BackupProcessesOf));
        Assert.Equal(3 * 86_400_000, (await cluster.StatusAsync()).Backup!.RetentionMs);
        Assert.Matches(@"\nakkakv_cluster_backup_age_seconds [\d.]+\n", await ReadMetricsAsync(first));
        await AssertSecretIsHiddenAsync(cluster, runner, s3.Variables["AWS_SECRET_ACCESS_KEY"]);
        cluster.AssertQuiet();

        // The run that has begun with the old token and password must reach the masters with the new ones, and the next has no default user.
        cluster.ExpectFaults();
        await BackupCommandRunner.RunAsync(0, "rotate", "password", "--data-dir", first.Directory);
        await BackupCommandRunner.RunAsync(0, "rotate", "password", "--finish", "--data-dir", first.Directory);
        await BackupCommandRunner.RunAsync(0, "rotate", "token", "--data-dir", first.Directory);
        await BackupCommandRunner.RunAsync(0, "rotate", "token", "--finish", "--data-dir", first.Directory);
        await cluster.AwaitHealthyAsync();
        runner = await AwaitPointAsync(cluster);
        Assert.Equal("OK", (await first.CallAsync("ACL", "SETUSER", "app", "on", ">app-password", "~*", "&*", "+@all")).Text);
        cluster.User = ("app", "app-password");
        Assert.Equal("OK", (await first.CallAsync("ACL", "SETUSER", "default", "off")).Text);
        await runner.KillAsync();
        await AwaitEndAsync(BackupProcessesOf(runner).Last());
        await WriteAsync(cluster, "after");
        ClusterMember successor = await AwaitPointAsync(cluster);

        await BackupCommandRunner.RunAsync(0, "backup", "disable", "--data-dir", successor.Directory);
        await AwaitEndAsync(BackupProcessesOf(successor).Last());
        await runner.RestartAsync();
        await cluster.AwaitStatusAsync("no backup at the machine that was down", status => status.Backup is { Target: null }, runner);
        Assert.All(cluster.Members, member => Assert.False(File.Exists(member.PathOf("backup-credentials"))));

        await BackupCommandRunner.ResultAsync(s3.Variables, "backup", "verify", Target);
        Assert.Equal("OK", (await first.CallAsync("ACL", "SETUSER", "default", "on")).Text);
        Assert.Equal("OK", (await first.CallAsync("FLUSHALL")).Text);
        await BackupCommandRunner.ResultAsync(s3.Variables, ["restore", Target, .. first.ToolOptions("--to")]);
        await AssertWrittenAsync(cluster, "before", "during", "after");
        Assert.Null((await cluster.StatusAsync()).Backup!.Target);
    }

    [RequiresProgram(S3Server.Program)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task The_advice_about_a_bucket_mends_the_backup_after_an_outage_and_after_revoked_keys()
    {
        using var s3 = await S3Server.StartAsync();
        using var cluster = await StartedCluster.StartAsync(members: 1);
        cluster.ExpectFaults();
        ClusterMember only = cluster.Members[0];
        await EnableAsync(0, s3.Variables, only, Target);
        await AwaitPointAsync(cluster);

        s3.Process.Kill();
        await WriteAsync(cluster, "outage");
        await AwaitBehindAsync(cluster, Target);
        s3.Restart();
        await AwaitPointAsync(cluster);

        Dictionary<string, string> renewed = new(s3.Variables) { ["AWS_SECRET_ACCESS_KEY"] = "renewed-secret-key" };
        s3.Restart(renewed["AWS_SECRET_ACCESS_KEY"]);
        await WriteAsync(cluster, "revoked");
        await AwaitBehindAsync(cluster, "Check the AWS credentials");
        await EnableAsync(0, renewed, only, Target);
        await AwaitPointAsync(cluster);

        await BackupCommandRunner.ResultAsync(renewed, ["restore", Target, "--replace", .. only.ToolOptions("--to")]);
        await AssertWrittenAsync(cluster, "outage", "revoked");
    }

    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task The_advice_about_a_directory_mends_the_backup_and_hung_runners_are_replaced()
    {
        // Each machine has a working directory of its own, so this path stands for a mount point with another disk on every machine.
        const string Mounted = "/proc/self/cwd/archive";
        using var scratch = new TestDirectory();
        string program = WriteLauncherWithOwnDisk(scratch);
        using var cluster = await StartedCluster.StartAsync(options: new() { Program = program });
        cluster.ExpectFaults();
        ClusterMember first = cluster.Members[0];
        string archive = $"{first.Directory}.disk/archive";
        await WriteAsync(cluster, "before");

        Assert.Contains("cannot take over", await EnableMountedAsync());
        Assert.Equal(first, await AwaitPointAsync(cluster));
        Assert.Equal("backup_not_shared", Assert.Single((await cluster.StatusAsync()).Problems).Kind);
        foreach (ClusterMember other in cluster.Members.Skip(1))
        {
            Directory.CreateSymbolicLink($"{other.Directory}.disk/archive", archive);
        }

        await cluster.AwaitStatusAsync("a shared directory", status => status.Problems is []);

        // The volume goes away and comes back; later it is replaced by an empty one.
        Directory.Move(archive, archive + ".away");
        await AwaitBehindAsync(cluster, "sees its directory");
        Assert.Equal(HealthLevel.Healthy, (await cluster.StatusAsync()).Health);
        Assert.False(Directory.Exists(archive));
        Directory.Move(archive + ".away", archive);
        await AwaitPointAsync(cluster);
        Directory.Move(archive, archive + ".lost");
        await AwaitBehindAsync(cluster, "sees its directory");
        Assert.False(Directory.Exists(archive));
        await EnableMountedAsync();

        ClusterMember hung = await AwaitPointAsync(cluster);
        TestProcess.Signal(BackupProcessesOf(hung).Last(), "STOP");
        await WriteAsync(cluster, "hung");
        ClusterMember frozen = await AwaitPointAsync(cluster, other: hung);
        await AwaitEndAsync(BackupProcessesOf(hung).Last());

        // The frozen machine's backup process goes on writing, until the next runner takes the archive from it.
        frozen.Freeze();
        await AwaitPointAsync(cluster);
        await WriteAsync(cluster, "frozen");
        frozen.Resume();
        await AwaitEndAsync(BackupProcessesOf(frozen).Last());
        await cluster.AwaitHealthyAsync();
        await AwaitPointAsync(cluster);

        await BackupCommandRunner.RunAsync(0, "backup", "verify", archive);
        await BackupCommandRunner.RunAsync(0, ["restore", archive, "--replace", .. first.ToolOptions("--to")]);
        await AssertWrittenAsync(cluster, "before", "hung", "frozen");

        async Task<string> EnableMountedAsync()
        {
            using var process = TestProcess.Start(program, "backup", "enable", Mounted, "--data-dir", first.Directory);
            return await BackupCommandRunner.EndAsync(process, exitCode: 0);
        }
    }

    private static async Task AssertMistakesChangeNothingAsync(StartedCluster cluster, S3Server s3)
    {
        ClusterMember member = cluster.Members[1];
        Assert.Contains("the bucket does not exist", await EnableAsync(2, s3.Variables, member, "s3://missing/shop"));
        Assert.Contains("Check the AWS credentials", await EnableAsync(4, With("AWS_SECRET_ACCESS_KEY", "wrong"), member, Target));
        Assert.Contains("expire", await EnableAsync(2, With("AWS_SESSION_TOKEN", "temporary"), member, Target));
        Assert.Contains("would be lost", await EnableAsync(2, s3.Variables, member, member.PathOf("archive")));

        // The default user has +@all, and at the data node's port even the machine's certificate.
        Assert.Equal(RespKind.Error, (await member.CallAsync("CLIENT", "ROUTED", "SECRETS", "")).Kind);
        Assert.StartsWith("NOPERM", (await member.CallAsync(ClusterMember.DataPort, "CLIENT", "ROUTED", "SECRETS", "")).Text);
        Assert.Null((await cluster.StatusAsync()).Backup!.Target);

        Dictionary<string, string> With(string name, string value) => new(s3.Variables) { [name] = value };
    }

    private static async Task AssertSecretIsHiddenAsync(StartedCluster cluster, ClusterMember runner, string secret)
    {
        int process = BackupProcessesOf(runner).Single();
        string[] texts =
        [
            .. cluster.Members.SelectMany(member => member.Log), File.ReadAllText($"/proc/{process}/cmdline"), File.ReadAllText($"/proc/{process}/environ"),
            StatusJson.Write(await cluster.StatusAsync()), (await runner.CallAsync(ClusterMember.DataPort, "INFO", "everything")).Text,
        ];
        Assert.All(texts, text => Assert.DoesNotContain(secret, text));

        // The slow log has every command, except the one that has brought the credentials.
        RespValue slow = await runner.CallAsync(ClusterMember.DataPort, "SLOWLOG", "GET", "-1");
        Assert.NotEmpty(slow.Items);
        Assert.DoesNotContain("SECRETS", slow.Items.SelectMany(entry => entry[3].Items).Select(word => word.Text));
    }

    private static async Task<string> ReadMetricsAsync(ClusterMember member)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        return await http.GetStringAsync(new Uri($"http://{member.Host}:{HttpPort}/metrics"));
    }

    private static async Task<string> EnableAsync(int exitCode, IReadOnlyDictionary<string, string> variables, ClusterMember at, params string[] arguments)
    {
        using var process = TestProcess.AkkaKv(variables, ["backup", "enable", .. arguments, "--data-dir", at.Directory]);
        return await BackupCommandRunner.EndAsync(process, exitCode);
    }

    /// <summary>Waits until a running machine has stored a point that is later than this call, and returns that machine.</summary>
    private static async Task<ClusterMember> AwaitPointAsync(StartedCluster cluster, ClusterMember? other = null)
    {
        long nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        ClusterStatus reached = await cluster.AwaitStatusAsync("a new restorable point", status =>
            status.Backup?.LastPointMs > nowMs && FindRunner(status) is { } runner && runner != other
            && status.Problems.All(one => one.Kind != "backup_behind"));
        return FindRunner(reached)!;

        ClusterMember? FindRunner(ClusterStatus status) => cluster.Running.FirstOrDefault(member => member.Host == status.Backup!.Machine);
    }

    private static Task<ClusterStatus> AwaitBehindAsync(StartedCluster cluster, string reason) => cluster.AwaitStatusAsync(
        "the warning", status => status.Problems.Any(problem => problem.Kind == "backup_behind" && problem.Text.Contains(reason)));

    private static IEnumerable<int> BackupProcessesOf(ClusterMember member) =>
        from line in member.Log
        let match = Regex.Match(line, @"runs the backup to .*, in process (\d+)")
        where match.Success
        select int.Parse(match.Groups[1].Value, null);

    /// <summary>In a container without an init process, an orphan stays as a zombie, which has no command line.</summary>
    private static bool IsAlive(int process) => Directory.Exists($"/proc/{process}") && File.ReadAllText($"/proc/{process}/cmdline").Length > 0;

    private static Task AwaitEndAsync(int process) => Eventually.TrueAsync($"the end of process {process}", () => Task.FromResult(!IsAlive(process)));

    private static async Task WriteAsync(StartedCluster cluster, string phase)
    {
        using RespConnection client = await cluster.ConnectAsync();
        for (int number = 0; number < 100; number++)
        {
            Assert.Equal(1, (await client.CallAsync("RPUSH", $"{phase}:{number}", $"{number}")).Integer);
        }
    }

    private static async Task AssertWrittenAsync(StartedCluster cluster, params string[] phases)
    {
        using RespConnection client = await cluster.ConnectAsync();
        Assert.Equal(100 * phases.Length, (await client.CallAsync("DBSIZE")).Integer);
        foreach (var (phase, number) in phases.SelectMany(phase => Enumerable.Range(0, 100).Select(number => (phase, number))))
        {
            Assert.Equal($"{number}", Assert.Single((await client.CallAsync("LRANGE", $"{phase}:{number}", "0", "-1")).Items).Text);
        }
    }

    private static string WriteLauncherWithOwnDisk(TestDirectory scratch)
    {
        string path = Path.Combine(scratch.FullName, "akkakv");
        File.WriteAllText(path, $"""
            #!/bin/sh
            for word; do [ "$former" = --data-dir ] && disk=$word.disk; former=$word; done
            mkdir -p "$disk" && cd "$disk" && exec '{TestProcess.Program}' "$@"
            """);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        return path;
    }
}
