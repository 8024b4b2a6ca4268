using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Protocol;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Commands;

/// <summary>Tests renamed commands (<c>rename-command</c>), and compares with redis-server 7.0.15 if it is installed.</summary>
[Collection(AllocationTestCollection.Name)]
public sealed class RenamedCommandTests : IDisposable
{
    private const string Setting = "akkakv.gateway.rename-commands";

    private static readonly string[] Renames =
        ["GET=fetch", "GETSET=get", "SET=put", "CONFIG=Cfg-Secret", "FLUSHALL=", "PUBLISH=say", "SLOWLOG=slow", "EVAL=run", "SCRIPT=scripts", "XGROUP=groups"];

    private readonly TestNode _node = NodeWith(Renames);

    public void Dispose() => _node.Dispose();

    private static string[] Dialogue =>
    [
        "put a 1", "SET a 1", "FETCH a", "get a", "get a 5", "getset a 6", "fetch", "PUT a", "flushall", "Flushall async", "put b 2 px 0",
        "config get hz", "CFG-SECRET get hz", "cfg-secret", "cfg-secret nosuch", "cfg-secret get", "Cfg-Secret resetstat now", "cfg-secret set hz", "slow what",
        "slow get 1 2",
        "scripts what", "scripts load", "scripts exists a", "groups what", "groups create s g $",
        "command count", "command info fetch", "command info set", "command info flushall", "command info config|get", "command info cfg-secret|get",
        "command list filterby pattern fetch*", "command list filterby pattern getset", "command list filterby pattern flusha*",
        "command list filterby pattern config|get",
        "command getkeys fetch a", "command getkeys getset a b", "command getkeys get a b", "command getkeys put a b",
        "acl setuser bob on nopass ~* +get -config|get", "acl setuser bob +fetch", "acl setuser bob +cfg-secret|get", "acl list", "acl dryrun bob fetch a",
        "acl dryrun bob get a",
        "acl dryrun bob get a b", "acl dryrun bob getset a b", "acl dryrun bob cfg-secret get a", "acl setuser bob +flushall", "acl what", "acl genpass 1 2",
        "run return(redis.call('fetch','a')) 0", "run return(redis.call('get','a','c')) 0", "run return(redis.acl_check_cmd('fetch','a')) 0",
        "eval return(1) 0",
        "multi", "fetch a", "put a 3", "cfg-secret get hz", "exec", "multi", "fetch a", "config get hz", "exec",
        "latency histogram getdel nosuch", "client info2", "fetch a",
    ];

    [RequiresProgram("redis-server")]
    public void Every_reply_is_that_of_redis()
    {
        using RedisServer server = RedisServer.Start(null, [.. Renames.SelectMany(item => (string[])["--rename-command", .. item.Split('=')])]);
        using var redis = new RedisConnection(server);
        string[] expected = [.. Dialogue.Select(line => $"{line}: {redis.Do(line.Split(' '))}")];
        string[] found = [.. Dialogue.Select(line => $"{line}: {_node.Line(line)}")];

        // Do not compare the reply to COMMAND COUNT, because AkkaKv has commands that Redis 7.0 lacks.
        Assert.Equal(Comparable(expected), Comparable(found));

        static IEnumerable<string> Comparable(string[] replies) => replies.Where(reply => !reply.StartsWith("command count", StringComparison.Ordinal));
    }

    [Fact]
    public void A_command_is_known_by_its_new_name_only()
    {
        Assert.Equal("OK", _node.Line("put a 1"));
        Assert.Equal("\"1\"", _node.Line("Fetch a"));
        Assert.Equal("(error) ERR unknown command 'SET', with args beginning with: 'a' '1' ", _node.Line("SET a 1"));
        Assert.Equal("(error) ERR unknown command 'flushall', with args beginning with: ", _node.Line("flushall"));
        Assert.Equal("(error) ERR unknown subcommand 'nosuch'. Try CFG-SECRET HELP.", _node.Line("cfg-secret nosuch"));
        Assert.StartsWith("[CFG-SECRET <subcommand>", _node.Line("cfg-secret help"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_disabled_command_is_not_counted_and_can_still_be_named_by_access_rules()
    {
        using var usual = new TestNode();
        Assert.Equal(usual.Do("COMMAND", "COUNT").Integer - 1, _node.Do("COMMAND", "COUNT").Integer);
        Assert.Contains("\"flushall\"", _node.Line("ACL CAT dangerous"), StringComparison.Ordinal);
    }

    [Fact]
    public void Monitoring_shows_the_new_name_and_statistics_show_the_original_name()
    {
        TestClient monitor = _node.Connect();
        monitor.Line("MONITOR");
        _node.Line("cfg-secret set slowlog-log-slower-than 0");
        _node.Line("put a 1");
        Assert.Contains("\"put\" \"a\" \"1\"", string.Concat(monitor.ReceivedText()), StringComparison.Ordinal);
        Assert.Contains("\"put\", \"a\", \"1\"", _node.Line("slow get 1"), StringComparison.Ordinal);
        string statistics = _node.Do("INFO", "commandstats").Text;
        Assert.Contains("cmdstat_set:calls=1,", statistics, StringComparison.Ordinal);
        Assert.DoesNotContain("put", statistics, StringComparison.Ordinal);
    }

    [Fact]
    public void Replicas_and_files_get_the_commands_by_their_own_names()
    {
        foreach (string line in (string[])["put a 1", "groups create s g $ MKSTREAM", "say news hello", "multi", "put b 2", "incr b", "exec",
            "run redis.call('put','c','3') 0", "get a 4"])
        {
            _node.Line(line);
        }

        Assert.Equal(
            ["set a 1", "xgroup create s g $ MKSTREAM", "publish news hello", "MULTI", "set b 2", "incr b", "EXEC", "set c 3", "SET a 4"],
            _node.Propagated);
    }

    [Fact]
    public void A_large_value_is_propagated_whole()
    {
        string value = new('x', 100_000);
        _node.Do("put", "a", value);
        Assert.Equal([$"set a {value}"], _node.Propagated);
    }

    [Fact]
    public void A_replica_with_other_names_executes_the_stream_of_its_master()
    {
        using TestNode replica = NodeWith("SET=", "INCR=SET");
        _node.Line("put a 1");
        _node.Line("incr a");
        TestClient link = replica.Connect();
        link.Session.Kind = SessionKind.Master;
        foreach (string command in _node.Propagated)
        {
            link.DoMany(command.Split(' '));
        }

        Assert.Equal("\"2\"", replica.Line("GET a"));
    }

    [Fact]
    public void The_append_only_file_of_a_node_with_other_names_is_loaded_by_it()
    {
        _node.Line("put a 1");
        _node.Line("get a 2");
        string path = Path.GetTempFileName();
        try
        {
            var file = new OutputBuffer();
            foreach (string command in _node.Propagated)
            {
                RequestWriter.Write(file, command.Split(' '));
            }

            File.WriteAllBytes(path, file.ToArray());
            using var store = new KeyValueStore(16, hashSeed: 0x5EED);
            using (var replay = new AofReplay(SystemClock.Instance, store, new ServerSettings { Commands = Read(out _, Renames) }))
            using (var handle = SystemDisk.Instance.OpenRead(path))
            {
                Assert.Equal(file.Length, replay.Run(handle, 0, file.Length));
                Assert.Equal(0, replay.FailedCount);
            }

            using var reader = new TestNode(store: store);
            Assert.Equal("\"2\"", reader.Line("GET a"));
        }
        finally
        {
            File.Delete(path);
        }
    }

    [Theory]
    [InlineData(
        "AUTH secret", "(error) ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?")]
    [InlineData("REPLCONF listening-port 1", "OK")]
    [InlineData("CLIENT ROUTED 1000", "OK")]
    [InlineData("CLIENT ID", "(error) ERR unknown command 'CLIENT', with args beginning with: 'ID' ")]
    [InlineData("PING", "PONG")]
    public void Other_nodes_are_understood_even_if_commands_are_renamed_for_clients(string line, string reply)
    {
        using TestNode node = NodeWith("AUTH=login", "REPLCONF=", "PSYNC=", "CLIENT=", "PING=pong");
        Assert.Equal(reply, node.Line(line));
    }

    [Theory]
    [InlineData("item 1 renames a command that does not exist", "NOSUCH=hidden")]
    [InlineData("item 2 renames a command that does not exist", "GET=hidden", "GET=hidden2")]
    [InlineData("item 1 renames a command that does not exist", "CONFIG|GET=hidden")]
    [InlineData("the new name of 'get' is the name of another command", "GET=Set")]
    [InlineData("the new name of 'set' is the name of another command", "GET=hidden", "SET=HIDDEN")]
    [InlineData("the new name of 'get' is reserved, because other nodes still call another command by it", "PSYNC=hidden", "GET=psync")]
    [InlineData("the new name of 'get' has non-ASCII characters", "GET=hiddén")]
    [InlineData("expected a list of COMMAND=NAME, or COMMAND= to take the command away; item 1 is neither", "hidden")]
    [InlineData("expected a list of COMMAND=NAME, or COMMAND= to take the command away; item 1 is neither", "=hidden")]
    public void An_invalid_rename_is_refused_without_revealing_the_new_name(string problem, params string[] items)
    {
        Read(out IReadOnlyList<SettingsProblem> problems, items);
        Assert.Equal([new SettingsProblem(Setting, problem)], problems);
    }

    [Fact]
    public void Two_commands_can_exchange_their_names()
    {
        using TestNode node = NodeWith("GET=between", "STRLEN=get", "between=strlen");
        node.Line("SET a abc");
        Assert.Equal("(integer) 3", node.Line("GET a"));
        Assert.Equal("\"abc\"", node.Line("STRLEN a"));
    }

    [Fact]
    public void Renames_apply_during_a_busy_script()
    {
        using TestNode node = NodeWith("SCRIPT=scripts", "REPLCONF=");
        TestClient other = node.Connect();
        string[] replies = [];
        node.Server.NanosecondsPerLook = 10_000_000_000;
        node.Server.WhileBusy = () => replies = replies.Length > 0 ? replies :
            [.. other.LineWhileBusy("SCRIPT KILL"), .. other.LineWhileBusy("scripts foo"), .. other.LineWhileBusy("REPLCONF listening-port 1")];
        Assert.Equal("(integer) 7", node.Ask("EVAL", "for i = 1, 300000 do end return 7", "0"));
        Assert.Equal(
            ["(error) ERR unknown command 'SCRIPT', with args beginning with: 'KILL' ", "(error) ERR unknown subcommand 'foo'. Try SCRIPTS HELP.", "OK"],
            replies);
    }

    [Fact]
    public void The_names_are_a_secret_setting() => Assert.True(SecretSettings.Is(Setting));

    [Fact]
    public void A_renamed_command_allocates_nothing()
    {
        byte[] bytes = "*3\r\n$3\r\nPUT\r\n$1\r\na\r\n$5\r\nhello\r\n*2\r\n$5\r\nfetch\r\n$1\r\na\r\n"u8.ToArray();
        var parser = new RequestParser();
        var batch = new RequestBatch();
        Assert.Equal(0, ManagedAllocationMeter.TakenBy(() =>
        {
            for (int i = 0; i < 5000; i++)
            {
                parser.Parse(bytes, 0, bytes.Length, batch, out _);
                _node.Engine.Execute(_node.Client.Session, batch[0], _node.NowMs);
                _node.Engine.Execute(_node.Client.Session, batch[1], _node.NowMs);
                batch.Clear();
                _node.Client.Session.Output.Consume(_node.Client.Session.Output.Length);
                _node.Replication.DropPropagated();
            }
        }));
    }

    private static TestNode NodeWith(params string[] renames)
    {
        CommandTable commands = Read(out IReadOnlyList<SettingsProblem> problems, renames);
        Assert.Empty(problems);
        return new TestNode(new ServerSettings { Commands = commands });
    }

    private static CommandTable Read(out IReadOnlyList<SettingsProblem> problems, params string[] items)
    {
        var reader = new SettingsReader(new Dictionary<string, SettingEntry> { [Setting] = new(string.Join(',', items), items) }, SystemDisk.Instance);
        CommandTable commands = RenamedCommands.Read(reader, Setting);
        problems = reader.Problems;
        return commands;
    }
}
