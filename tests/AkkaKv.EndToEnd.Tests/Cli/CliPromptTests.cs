using System.Runtime.Versioning;
using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Cli;

/// <summary>Types at the prompt of <c>akkakv cli</c> in a real terminal, and reads the screen.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class CliPromptTests : IAsyncLifetime
{
    private const string Tmux = "tmux";

    private readonly TestDirectory _home = new();
    private DataNode _node = null!;

    private string History => Path.Combine(_home.FullName, ".akkakv_history");

    public async Task InitializeAsync() => _node = await DataNode.StartAsync();

    public async Task DisposeAsync()
    {
        await TmuxAsync("kill-server");
        _node.Dispose();
        _home.Dispose();
    }

    [RequiresProgram(Tmux)]
    public async Task The_prompt_completes_hints_and_keeps_a_history_without_secrets()
    {
        await OpenAsync("xterm");
        await PressAsync("HGETALL <key>", "hgeta", "Tab");
        await PressAsync("(empty array)\n@>", "h", "Enter");
        await PressAsync("rewrite", "config re", "Tab");
        await PressAsync("@> config rewrite", "Down", "Tab");
        await PressAsync("@> ACL SETUSER\nOK\n@> AUTH\nOK\n@>", "C-c", "acl setuser ann on >sesame +@all", "Enter", "auth ann sesame", "Enter");
        await PressAsync("@> auth \"sesame", "auth \"sesame");
        await PressAsync("\"ann\"\n@>", "C-c", "acl whoami", "Enter");
        await PressAsync("ended with 0", "C-d");

        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(History));
        Assert.Equal(
            ["hgetall h", "config rewrite ", "ACL SETUSER", "AUTH", "acl whoami"],
            File.ReadLines(History).Select(line => Encoding.UTF8.GetString(Convert.FromBase64String(line))));
        await PressAsync("ended with 0\n@>", "Enter");
        await PressAsync("@> hgetall h\n(empty array)\n@> echo next", "C-l", "hg", "Up", "Enter", "echo next");
    }

    [RequiresProgramTheory(Tmux)]
    [InlineData("xterm")]
    [InlineData("dumb")]
    public async Task A_new_connection_restores_the_session_but_does_not_continue_a_transaction(string terminal)
    {
        await _node.CallAsync("ACL", "SETUSER", "ann", "on", ">sesame", "~*", "&*", "+@all");
        await OpenAsync(terminal);
        await PressAsync("@[3]>", "hello 3 auth ann sesame", "Enter", "select 3", "Enter");
        await PressAsync("OK\nWaiting for messages", "monitor", "Enter");
        await _node.CallAsync("ECHO", "watched");
        await PressAsync("\"ECHO\" \"watched\"");
        await PressAsync("\"watched\"\n@[3]>|^C@[3]>", "C-c");
        await PressAsync("@[3]> blpop nothing 0", "blpop nothing 0", "Enter");
        await Eventually.TrueAsync("the blocked client", async () => (await _node.CallAsync("CLIENT", "LIST")).Text.Contains("cmd=blpop"));
        await PressAsync("may or may not have run\nnot connected>", "C-c");
        await PressAsync("OK\n@[3](TX)>", "multi", "Enter");
        Assert.Matches("db=3 .*user=ann .*resp=3", (await _node.CallAsync("CLIENT", "LIST")).Text);

        await _node.CallAsync("CLIENT", "KILL", "USER", "ann");

        // The client may notice the loss before or after it sends the command. Either way the command must not run.
        await PressAsync("transaction and its watched keys are discarded", "set alone 1", "Enter");
        await PressAsync("not sent\nnot connected>|discarded\nnot connected>");
        await PressAsync("(nil)\n@[3]>", "get alone", "Enter");
        await PressAsync("ended with 0", "quit", "Enter");
    }

    /// <summary>Starts the client in a shell, which starts it again after Enter.</summary>
    private async Task OpenAsync(string terminal)
    {
        var client = $"HOME='{_home.FullName}' TERM={terminal} '{TestProcess.Program}' cli -p {_node.Port}";
        var script = $"trap : INT; while {client}; printf \"ended with $?\"; read line; do :; done";
        await TmuxAsync("new-session", "-d", "-x", "200", "-y", "60", "sh", "-c", script);
        await PressAsync("@>");
    }

    /// <summary>Presses keys, and waits until the screen shows a text. In it, <c>@</c> stands for the address and <c>|</c> separates alternatives.</summary>
    private async Task PressAsync(string expected, params string[] keys)
    {
        await TmuxAsync(["send-keys", .. keys]);
        var screen = "";
        var failure = await Record.ExceptionAsync(() => Eventually.TrueAsync(expected, async () =>
        {
            screen = (await TmuxAsync("capture-pane", "-p")).Replace($"127.0.0.1:{_node.Port}", "@");
            return expected.Split('|').Any(screen.Contains);
        }));
        Assert.True(failure is null, $"The screen does not show '{expected}':\n{screen.TrimEnd()}");
    }

    private async Task<string> TmuxAsync(params string[] arguments) =>
        (await TestProcess.RunAsync(Tmux, ["-f", "/dev/null", "-S", Path.Combine(_home.FullName, "tmux"), .. arguments])).Output;
}
