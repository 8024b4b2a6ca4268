using System.CommandLine;
using System.Text.RegularExpressions;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Server.CommandLine;

namespace AkkaKv.EndToEnd.Tests.Released;

/// <summary>Tests that the names which programs and scripts may use still exist. The last release's list includes those of the earlier ones.</summary>
public sealed class ReleasedSurfaceTests
{
    [Fact]
    public async Task No_command_parameter_field_metric_verb_or_option_has_disappeared()
    {
        var httpPort = FreePorts.One();
        using var node = await DataNode.StartAsync($"akkakv.http.port={httpPort}");
        await node.CallAsync("SET", "key", "value");
        await node.CallAsync("INCR", "key");
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var metrics = await Eventually.ResultAsync<string>("the metrics", async () => await http.GetStringAsync($"http://127.0.0.1:{httpPort}/metrics"));

        // This verb parses its options itself, as redis-cli does.
        var (_, cliHelp) = await TestProcess.RunAsync(TestProcess.Program, "cli", "--help");

        string[] present =
        [
            .. (await node.CallAsync("COMMAND", "LIST")).Items.Select(name => $"command {name.Text}"),
            .. (await node.CallAsync("CONFIG", "GET", "*")).Items.Chunk(2).Select(pair => $"parameter {pair[0].Text}"),
            .. (await node.CallAsync("INFO", "everything")).Text.Split('\n').Select(line => $"info {line.Split(':')[0]}"),
            .. metrics.Replace("# TYPE ", "", StringComparison.Ordinal).Split('\n').Select(line => $"metric {line.Split(' ', '{')[0]}"),
            .. Describe(CommandTree.Create(CommandTree.CreateJobs()), "", []),
            .. Regex.Matches(cliHelp, "--[a-z-]+").Select(option => $"option cli {option.Value}"),
        ];

        Assert.Empty((await File.ReadAllLinesAsync(PastReleaseDataFiles.PathOf("e796840", "surface.txt"))).Except(present));
    }

    [Theory]
    [InlineData("3b82a03")]
    [InlineData("ab3639c")]
    [InlineData("f12ec17")]
    [InlineData("e796840")]
    public async Task Every_setting_of_a_release_is_accepted(string release)
    {
        var (code, output) = await TestProcess.RunAsync(TestProcess.Program, "check", PastReleaseDataFiles.PathOf(release, "reference.conf"));

        Assert.True(code == 0, output);
    }

    private static IEnumerable<string> Describe(Command command, string path, IEnumerable<Option> inherited)
    {
        Option[] options = [.. inherited, .. command.Options];
        return
        [
            $"verb{path}",
            .. options.SelectMany(option => option.Aliases.Append(option.Name)).Select(name => $"option{path} {name}"),
            .. command.Subcommands.SelectMany(below => Describe(below, $"{path} {below.Name}", options.Where(option => option.Recursive))),
        ];
    }
}
