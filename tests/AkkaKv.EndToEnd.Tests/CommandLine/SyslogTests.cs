using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.CommandLine;

/// <summary>
/// With <c>syslog-enabled yes</c>, <c>syslog-ident</c> and <c>syslog-facility</c>, log lines also go to syslog, in the same form as redis-server's.
/// </summary>
public sealed class SyslogTests : IDisposable
{
    private static readonly string Executable = TestProcess.Program;

    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [SystemLogFact]
    public async Task Syslog_gets_each_log_line_with_its_priority_name_and_facility()
    {
        using var log = new PrivateSyslogSocket();
        int port = FreePorts.One();
        using TestProcess node = log.Run(
            Executable, "redis-server", Write(port, "syslog-enabled YES\nsyslog-ident cache-7\nsyslog-facility LOCAL3\nloglevel debug\n"));
        await Eventually.TrueAsync("the node serves", async () => (await RespConnection.OnceAsync(port, "PING")).Text == "PONG");
        foreach ((string level, int priority) in ((string, int)[])[("DEBUG", 7), ("NOTICE", 5), ("WARNING", 4)])
        {
            string text = $"100% of {level} %s";
            await RespConnection.OnceAsync(port, "EVAL", $"redis.log(redis.LOG_{level}, ARGV[1])", "0", text);
            // The syslog facility local3 has the number 19.
            Assert.Matches(
                $@"^<{(19 * 8) + priority}>\w{{3}} [ \d]\d \d\d:\d\d:\d\d cache-7\[{node.Id}\]: .*{text}$", (await log.LineAsync(text)).TrimEnd('\n', '\0'));
            await node.LineAsync(text);
        }

        Assert.Equal(["syslog-enabled", "yes", "syslog-facility", "local3", "syslog-ident", "cache-7"], (await RespConnection.OnceAsync(port, "CONFIG", "GET",
            "syslog-*")).Items.Select(item => item.Text).Chunk(2).OrderBy(pair => pair[0]).SelectMany(pair => pair));
    }

    [SystemLogFact]
    public async Task A_sentinel_writes_to_syslog_too()
    {
        using var log = new PrivateSyslogSocket();
        using TestProcess sentinel = log.Run(
            Executable, "redis-sentinel", Write(FreePorts.One(), "syslog-enabled yes\nsentinel monitor mymaster 127.0.0.1 1 1\n"));
        Assert.Contains($" redis[{sentinel.Id}]: ", await log.LineAsync("+monitor master mymaster"));
    }

    [SystemLogFact]
    public async Task A_missing_syslog_is_reported_once()
    {
        using var log = new PrivateSyslogSocket(listens: false);
        using TestProcess node = log.Run(Executable, "redis-server", Write(FreePorts.One(), "syslog-enabled yes\n"));
        await node.LineAsync("There is no /dev/log");
    }

    private string Write(int port, string lines) => _directory.Write("redis.conf", $"bind 127.0.0.1\nport {port}\ndir {_directory.FullName}\n{lines}");
}
