using System.Globalization;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.CommandLine;

/// <summary>
/// Gives random redis.conf files and command-line options to both redis-server and akkakv. Both must reject them with the same message, or start with the same
/// parameters and users. REDIS_CONF_SEEDS sets the number of files; a seed gives the same file on every machine.
/// </summary>
public sealed class RandomRedisConfTests : IDisposable
{
    private const string User = "tester";

    private readonly TestDirectory _directory = new();

    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range(1,
            int.TryParse(Environment.GetEnvironmentVariable("REDIS_CONF_SEEDS"), NumberStyles.None, CultureInfo.InvariantCulture, out int count) ? count : 6)];

    public void Dispose() => _directory.Dispose();

    [RequiresProgramTheory("redis-server")]
    [MemberData(nameof(Seeds))]
    public async Task A_file_has_the_same_effect_as_in_redis_server(int seed)
    {
        var drawn = new RandomRedisConf(seed, _directory.Write("included.conf", "maxmemory 5mb\n\nSlave-Priority 7\n"), FreePorts.One());
        ServerStartResult theirs = await StartAsync(drawn, "theirs", arguments => TestProcess.Start("redis-server", arguments));
        ServerStartResult ours = await StartAsync(drawn, "ours", arguments => TestProcess.AkkaKv(["redis-server", .. arguments]));
        // After an include, each save line in Redis 7.0 replaces the earlier save points.
        string[] differences =
            [.. RedisStartupComparison.Differences(theirs, ours)
                .Where(difference => !drawn.Includes || !difference.StartsWith("save: ", StringComparison.Ordinal))];
        Assert.True(differences.Length == 0, $"Seed {seed}:\n{string.Join('\n', differences)}\n--- the file:\n{string.Join('\n', drawn.Lines)}\n--- the "
            + $"options: {string.Join(" | ", drawn.Options)}");
    }

    private Task<ServerStartResult> StartAsync(RandomRedisConf drawn, string name, Func<string[], TestProcess> start)
    {
        string folder = Directory.CreateDirectory(Path.Combine(_directory.FullName, name)).FullName;
        int port = FreePorts.One();
        string file = Path.Combine(folder, "redis.conf");
        string user = $"user {User} on nopass ~* &* +@all";
        if (drawn.HasUsersFile)
        {
            File.WriteAllText(Path.Combine(folder, "users.acl"), $"{user}\nuser default on nopass ~* &* +@all\nuser alice on >secret ~a* +get\n");
        }

        File.WriteAllText(file, $"dir {folder}\n{(drawn.HasUsersFile ? "aclfile users.acl" : user)}\nmaxclients 500\n{string.Join('\n', drawn.Lines)}\n");
        // Put --dir, --port and --bind last, so that they override any randomly generated options and keep the server in the test directory and on loopback.
        string[] last = ["--dir", folder, "--port", $"{port}", "--bind", "127.0.0.1"];
        return RedisStartupComparison.StartAsync(() => start([file, .. drawn.Options, .. last]), port, User, "");
    }
}
