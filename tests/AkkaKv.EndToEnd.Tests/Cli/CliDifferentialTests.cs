using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Tls;

namespace AkkaKv.EndToEnd.Tests.Cli;

/// <summary>Compares the standard output and exit code of <c>akkakv cli</c> with those of redis-cli 7.0 and 8.8, at the same server.</summary>
public sealed class CliDifferentialTests(TlsNode server) : IClassFixture<TlsNode>
{
    private const string Old = "redis-cli";
    private const string New = ReferenceServer.Redis88Cli;

    private const string Script = """
        flushall
        set "bin\xff\x00" "a\x00\xfe\n\"\\ é"
        get "bin\xff\x00"
          SET  'it\'s'   ''

        get "it's"
        get "unbalanced
        get "a"b
        get
        nosuch command
        3 incr counter
        hset h a 1 b 2
        hgetall h
        zadd z 1.5 a inf b 0.1 c
        zrange z 0 -1 withscores
        sadd s 1 2 3 4 5 6 7 8 9 10 11
        smembers s
        xadd x 1-1 f v
        xread streams x 0
        multi
        select 2
        lpush counter a
        incr counter
        exec
        dbsize
        latency doctor
        client tracking on
        get tracked
        set tracked 1
        get tracked
        client tracking off
        unsubscribe a b
        echo last
        quit
        set after quit
        """;

    private string[] At => ["-p", $"{server.Node.Port}"];

    [RequiresProgramTheory(Old, New)]
    [InlineData("--no-raw", 1)]
    [InlineData("--raw", 2)]
    [InlineData("--json", 3)]
    public async Task Random_replies_of_every_type_are_printed_alike(string format, int seed)
    {
        using var dictated = new DictatedServer();
        var random = new Random(seed);
        var input = string.Concat(Enumerable.Range(0, 400).Select(_ => DictatedServer.Say(RandomReply(random, depth: 0))));

        Assert.InRange((await CompareAsync([format, "-p", dictated.Port], input, Old, New)).Length, 4000, int.MaxValue);
    }

    [Theory]
    [InlineData("--no-raw", "(big number) 12345678901234567890\n(error) a b\n(integer) 1\n")]
    [InlineData("--json", "12345678901234567890\nerror:\"a b\"\n1\n")]
    public async Task The_types_that_redis_cli_cannot_read_are_printed(string format, string expected)
    {
        using var dictated = new DictatedServer();
        string[] replies = ["(12345678901234567890\r\n", "!3\r\na b\r\n", "|1\r\n+a\r\n+b\r\n:1\r\n"];

        var result = await CliProcess.RunAsync(CliProcess.Ours, [format, "-p", dictated.Port], string.Concat(replies.Select(DictatedServer.Say)));

        Assert.Equal((0, expected, ""), result);
    }

    /// <summary>Only 8.8 is compared, because 7.0 reads one confirmation of UNSUBSCRIBE, and takes the others for the replies to later commands.</summary>
    [RequiresProgramTheory(New)]
    [InlineData("-2")]
    [InlineData("-3 --no-raw")]
    [InlineData("--json")]
    public async Task A_pipe_of_commands_gives_the_same_output(string options) =>
        Assert.Contains("QUEUED", await CompareAsync([.. At, .. options.Split(' ')], Script, New), StringComparison.Ordinal);

    [RequiresProgramTheory(Old, New)]
    [InlineData("echo --help", "")]
    [InlineData("--no-raw -r 2 -i 0.01 echo @é", "")]
    [InlineData("-x echo", "\0\u00ff\r\n")]
    [InlineData("get", "")]
    [InlineData("-e get", "")]
    [InlineData("subscribe", "")]
    [InlineData("--unknown", "")]
    public Task One_command_gives_the_same_output_and_exit_code(string line, string input) => CompareAsync([.. At, .. line.Split(' ')], input, Old, New);

    [RequiresProgramTheory(Old, New)]
    [InlineData("--raw")]
    [InlineData("--no-raw")]
    public async Task A_scan_lists_the_same_keys(string format)
    {
        string[] database = [.. At, "-n", "5"];
        await CliProcess.RunAsync(Old, database, string.Concat(Enumerable.Range(0, 60).Select(number => $"set \"k{number % 2}\\xff{number}\" v\n")));
        string[] scan = [.. database, format, "--scan", "--pattern", "k1*"];

        var ours = (await CliProcess.RunAsync(CliProcess.Ours, [.. scan, "--count", "7"])).Output.Split('\n').Order(StringComparer.Ordinal);

        Assert.Equal(31, ours.Count());
        Assert.Equal((await CliProcess.RunAsync(Old, scan)).Output.Split('\n').Order(StringComparer.Ordinal), ours);
        Assert.Equal((await CliProcess.RunAsync(New, scan)).Output.Split('\n').Order(StringComparer.Ordinal), ours);
    }

    [RequiresProgramTheory(New)]
    [InlineData("", 0)]
    [InlineData("incr bulk", 1)]
    public async Task A_bulk_load_counts_the_same_replies(string last, int errors)
    {
        var input = string.Concat(Enumerable.Repeat("*3\r\n$3\r\nSET\r\n$4\r\nbulk\r\n$2\r\n\u00ff\n\r\n", 20_000)) + last;

        var (ours, theirs) = (await CliProcess.RunAsync(CliProcess.Ours, [.. At, "--pipe"], input), await CliProcess.RunAsync(New, [.. At, "--pipe"], input));

        Assert.Equal((errors, $"errors: {errors}, replies: {20_000 + errors}\n", theirs.Errors), ours);
        Assert.Equal(theirs.ExitCode, ours.ExitCode);
        Assert.EndsWith(ours.Output, theirs.Output, StringComparison.Ordinal);
    }

    [RequiresProgramTheory(New)]
    [InlineData("--raw", "subscribe", 6, 3)]
    [InlineData("--no-raw", "psubscribe", 6, 4)]
    [InlineData("--json", "subscribe", 2, 1)]
    public async Task A_subscription_prints_the_same_messages(string format, string command, int confirmationLines, int messageLines)
    {
        using var ours = new CliProcess(CliProcess.Ours, [.. At, format, command, "news", "sport"]);
        using var theirs = new CliProcess(New, [.. At, format, command, "news", "sport"]);
        Assert.Equal(await theirs.ReadLinesAsync(confirmationLines), await ours.ReadLinesAsync(confirmationLines));

        await server.Node.CallAsync("PUBLISH", "sport", "göal \"1:0\"");

        Assert.Equal(await theirs.ReadLinesAsync(messageLines), await ours.ReadLinesAsync(messageLines));
    }

    [RequiresProgram(Old, New)]
    public async Task The_same_options_connect_with_TLS() =>
        Assert.Equal("PONG\n", await CompareAsync([.. server.Authority.RedisCli, "-u", $"rediss://127.0.0.1:{server.Port}/1", "ping"], "", Old, New));

    private static async Task<string> CompareAsync(string[] arguments, string input, params string[] references)
    {
        var ours = await CliProcess.RunAsync(CliProcess.Ours, arguments, input);
        foreach (var reference in references)
        {
            var theirs = await CliProcess.RunAsync(reference, arguments, input);
            Assert.True(ours.Output.Length > 0 || theirs.Output.Length == 0, ours.Errors);
            Assert.Equal(theirs.Output, ours.Output);
            Assert.Equal(theirs.ExitCode, ours.ExitCode);
        }

        return ours.Output;
    }

    /// <summary>In the readable format redis-cli cuts a verbatim string at a zero byte, so those have none.</summary>
    private static string RandomReply(Random random, int depth)
    {
        var bytes = new string([.. Enumerable.Range(0, random.Next(12)).Select(_ => (char)random.Next(random.Next(2) == 0 ? 40 : 256))]);
        var line = bytes.Replace('\r', 'r').Replace('\n', 'n').Replace('\0', '0');
        var count = random.Next(depth == 0 && random.Next(5) == 0 ? 13 : 3);
        return random.Next(depth < 4 ? 13 : 9) switch
        {
            0 => $"+{line}\r\n",
            1 => $"-{line}\r\n",
            2 => $":{Pick("0", "-1", $"{random.NextInt64()}", $"{long.MinValue}")}\r\n",
            3 or 4 => $"${bytes.Length}\r\n{bytes}\r\n",
            5 => Pick("$-1\r\n", "*-1\r\n", "_\r\n"),
            6 => $",{Pick("1.50", "0.10000000000000001", "1e+100", "-0", "inf", "-inf")}\r\n",
            7 => Pick("#t\r\n", "#f\r\n"),
            8 => $"={line.Length + 4}\r\ntxt:{line}\r\n",
            9 or 10 => $"*{count}\r\n{Items(count)}",
            11 => $"~{count}\r\n{Items(count)}",
            _ => $"%{count}\r\n{Items(2 * count)}",
        };

        string Pick(params string[] choices) => choices[random.Next(choices.Length)];

        string Items(int number) => string.Concat(Enumerable.Range(0, number).Select(_ => RandomReply(random, depth + 1)));
    }
}
