using System.Text.RegularExpressions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Compares the newer commands that inspect a server and its clients, each with the Redis or Valkey server that supports it.</summary>
public sealed partial class InspectionDifferentialTests
{
    /// <summary>
    /// The setup commands for each of the extra client connections that the tests inspect. Connection 0 is named c0, connection 1 c1, and so on; in a request,
    /// {0} stands for the client id of connection 0.
    /// </summary>
    private static readonly string[] Others =
    [
        "CLIENT SETINFO LIB-NAME one|CLIENT SETINFO LIB-VER 1.0|SELECT 2",
        "CLIENT CAPA unknown redirect|CLIENT NO-TOUCH ON|CLIENT NO-EVICT ON",
        "CLIENT SETINFO LIB-NAME two|SUBSCRIBE news",
        "ACL SETUSER worker on nopass +@all|AUTH worker any|CLIENT NO-TOUCH ON|MULTI",
    ];

    private const string Filters =
        "ID {0} {2}|ID {1} {2} TYPE normal|NOT-ID {0} {1}|TYPE pubsub|NOT-TYPE normal|TYPE primary|TYPE pubsub TYPE normal|USER worker|NOT-USER default|NAME "
            + "c1|NOT-NAME c1|NAME |"
        + "LIB-NAME one|NOT-LIB-NAME one|LIB-VER 1.0|NOT-LIB-VER 1.0|DB 2|NOT-DB 0|CAPA r|NOT-CAPA r|FLAGS T|FLAGS Te|NOT-FLAGS Te|FLAGS N|FLAGS x|FLAGS P|IP "
        + "127.0.0.1|IP 127.0.0|"
        + "NOT-IP 127.0.0.1|ADDR x|NOT-ADDR x|LADDR x|NOT-LADDR x DB 0|MAXAGE 1000|IDLE 1000|SKIPME yes|SKIPME no NAME c0|"
        + "TYPE x|NOT-TYPE x|USER x|NOT-USER x|MAXAGE 0|MAXAGE x|IDLE 0|IDLE x|FLAGS z|NOT-FLAGS z|DB x|DB 16|NOT-DB x|NOT-DB -1|CAPA z|NOT-CAPA z|SKIPME "
        + "x|NOT-IDLE 1|NOT-ID 0|DB 0 NAME";

    [RequiresProgram(ReferenceServer.ValkeyServer)]
    public void Client_list_chooses_the_clients_that_valkey_chooses()
    {
        using RedisAndEnginePair pair = new(ReferenceServer.Valkey, Others);
        pair.Compare(Filters.Split('|').Select(filter => "CLIENT LIST " + filter), Names);
    }

    [RequiresProgram(ReferenceServer.ValkeyServer)]
    public void Client_kill_closes_the_clients_that_valkey_closes()
    {
        using RedisAndEnginePair pair = new(ReferenceServer.Valkey, Others);
        pair.Compare(
            ("CLIENT KILL ID {0} {1} CAPA r|CLIENT KILL ID {0} -1|CLIENT KILL ID {0} x|CLIENT KILL NOT-LIB-NAME one FLAGS P|"
                + "CLIENT LIST|CLIENT KILL NOT-DB 2|CLIENT LIST").Split('|'), Names);
    }

    [RequiresProgram(ReferenceServer.ValkeyServer)]
    public void The_command_log_has_the_entries_of_valkey()
    {
        using RedisAndEnginePair pair = new(ReferenceServer.Valkey);
        string lines = "CONFIG SET commandlog-request-larger-than 60 commandlog-reply-larger-than 47 commandlog-large-request-max-len 2|"
            + $"SET k {new string('a', 32)}|SET k {new string('b', 33)}|COMMANDLOG LEN large-request|SET k {new string('c', 40)}|GET k|SET k "
            + $"{new string('d', 200)}|GET k|MGET k k|STRLEN k|"
            + "CONFIG SET commandlog-reply-larger-than -1|COMMANDLOG GET -1 LARGE-REQUEST|COMMANDLOG GET 2 large-reply|COMMANDLOG GET 0 large-reply|COMMANDLOG "
            + "LEN large-reply|"
            + "COMMANDLOG RESET large-reply|COMMANDLOG LEN large-reply|COMMANDLOG GET -2 x|COMMANDLOG GET 1 x|COMMANDLOG LEN x|COMMANDLOG RESET "
            + "x|COMMANDLOG GET 1";
        pair.Compare(lines.Split('|'), reply => TimeOrAddress().Replace(reply.ToString(), "?"));
    }

    [RequiresProgram(ReferenceServer.ValkeyServer)]
    public void Miscellaneous_valkey_commands_reply_as_in_valkey()
    {
        using RedisAndEnginePair pair = new(ReferenceServer.Valkey);
        string lines = "SCRIPT LOAD return(1)|SCRIPT SHOW 930269F31393D0BE681588B6AB08DCCEE7D6BB67|SCRIPT SHOW x|SCRIPT DEBUG NO lua|SCRIPT DEBUG NO x|EVAL "
            + "return(server==redis) 0|"
            + "FUNCTION LOAD #!lua\tname=lib\nserver.register_function('f',function()return(server.call('ping'))end)|FCALL f 0|BGSAVE CANCEL|BGSAVE CANCEL "
            + "x|SHUTDOWN ABORT SAFE|"
            + "SHUTDOWN FAILOVER ABORT|CLIENT IMPORT-SOURCE ON|CLIENT IMPORT-SOURCE OFF|CONFIG SET import-mode yes|CLIENT IMPORT-SOURCE x|CLIENT IMPORT-SOURCE "
            + "ON|SET k 1|PEXPIREAT k 1|"
            + "GET k|TTL k|CLIENT IMPORT-SOURCE OFF|GET k|DBSIZE|CONFIG SET import-mode no|GET k|DBSIZE";
        pair.Compare(lines.Split('|'), reply => reply.ToString());
    }

    [RequiresProgramTheory(ReferenceServer.Redis88Server)]
    [InlineData(2)]
    [InlineData(3)]
    public void Hot_keys_are_reported_as_redis_8_reports_them(int respVersion)
    {
        using RedisAndEnginePair pair = new(ReferenceServer.Redis88);
        pair.Compare([$"HELLO {respVersion}"], _ => "");
        string mistakes =
            "METRICS|METRICS 1|x 1 CPU|METRICS 0 CPU|METRICS 3 CPU|METRICS 2 CPU CPU|METRICS 2 NET NET|METRICS 1 x|METRICS 1 CPU COUNT 65|METRICS 1 CPU COUNT|"
            + "METRICS 1 CPU DURATION 0|METRICS 1 CPU SAMPLE 0|METRICS 1 CPU SLOTS 1 1|METRICS 1 CPU x 1";
        string lines = "HOTKEYS GET|HOTKEYS STOP|HOTKEYS START METRICS 2 NET CPU SAMPLE 3|HOTKEYS GET|HOTKEYS START|HOTKEYS RESET|HOTKEYS STOP|HOTKEYS START "
            + "METRICS 1 NET COUNT 3|"
            + "SET a 1|SET a 22|MGET b cc|GET b|EVAL return(redis.call('get','other')) 1 given|HOTKEYS STOP|GET a|HOTKEYS GET|HOTKEYS STOP|HOTKEYS "
            + "RESET|HOTKEYS GET";
        pair.Compare(
            [.. mistakes.Split('|').Select(words => "HOTKEYS START " + words), .. lines.Split('|')], reply => Measured().Replace(reply.ToString(), "$1"));
    }

    [RequiresProgram(ReferenceServer.Redis88Server)]
    public void Client_info_and_error_messages_match_redis_8()
    {
        using RedisAndEnginePair pair = new(ReferenceServer.Redis88);
        string lines = "NONSENSE|NONSENSE a|COMMAND GETKEYS GET|COMMAND GETKEYSANDFLAGS PING|CLIENT SETINFO LIB-NAME a\nb|CLIENT KILL MAXAGE 0|CLIENT KILL ID "
            + "x|CLIENT LIST ID 0|CLIENT LIST ID x|"
            + "BLPOP k 1e300|BLPOP k -1e300|BLPOP k 9223372036854775|XREAD BLOCK 9223372036854775807 STREAMS k $|CLIENT PAUSE 9223372036854775807|WATCH a b";
        pair.Compare(lines.Split('|'), reply => reply.ToString());
        pair.Compare(
            ["CLIENT INFO"],
            reply => string.Join(
                ' ', reply.Text.Split(' ').Select(field => field.Split('=')[0] is var name and not ("watch" or "multi" or "flags") ? name : field)));
    }

    private static string Names(RespValue reply) => reply.ToString().Contains("name=", StringComparison.Ordinal)
        ? string.Join(' ', reply.Text.Split(' ').Where(field => field.StartsWith("name=", StringComparison.Ordinal)))
        : reply.ToString();

    [GeneratedRegex(@"\b\d{10}\b|127\.0\.0\.1:\d+")]
    private static partial Regex TimeOrAddress();

    /// <summary>Matches the figures that are not compared: times, and byte totals, in which Redis counts some commands twice.</summary>
    [GeneratedRegex(@"((?:-us|-ms|-all-slots|total-net-bytes)\W+(?:integer\W+)?)\d+")]
    private static partial Regex Measured();

    /// <summary>A real reference server and an AkkaKv engine, each with the same set of client connections, for comparing their replies.</summary>
    private sealed class RedisAndEnginePair : IDisposable
    {
        private readonly ReferenceRedisServer _redis;
        private readonly TestNode _node;
        private readonly List<(RawConnection Theirs, long TheirId, TestClient Ours)> _connections = [];

        public RedisAndEnginePair(ReferenceServer peer, params string[] others)
        {
            _redis = new ReferenceRedisServer(peer);
            _node = new TestNode(new ServerSettings { RedisVersion = peer.Version });
            foreach (string state in others.Append("PING"))
            {
                (RawConnection theirs, TestClient ours) = (_redis.Connect(), _node.Connect());
                long theirId = theirs.Ask("CLIENT", "ID").Integer;
                foreach (string line in state.Split('|').Prepend($"CLIENT SETNAME c{_connections.Count}"))
                {
                    theirs.Ask(line.Split(' '));
                    ours.Line(line);
                }

                _connections.Add((theirs, theirId, ours));
            }

            // Kill the connection that was used to wait for the reference server's startup, because the server may not have closed it yet.
            _connections[^1].Theirs.Ask("CLIENT", "KILL", "ID", $"{_connections[0].TheirId - 1}");
        }

        /// <summary>Sends the command lines to both servers on the last-opened connection, and compares the replies.</summary>
        public void Compare(IEnumerable<string> lines, Func<RespValue, string> show)
        {
            List<string> differences = [];
            foreach (string line in lines)
            {
                string expected = show(_connections[^1].Theirs.Ask(Words(line, _connections.Select(connection => connection.TheirId))));
                string actual = show(_connections[^1].Ours.Do(Words(line, _connections.Select(connection => connection.Ours.Session.Id))));
                foreach (TestClient closed in _connections.Select(connection => connection.Ours)
                    .Where(ours => ours.CloseReason is not null && _node.Engine.Sessions.Find(ours.Session.Id) is not null))
                {
                    closed.Disconnect();
                }

                if (expected != actual)
                {
                    differences.Add($"{line}\n  {_redis.Peer.Server}: {expected}\n  akkakv: {actual}");
                }
            }

            Assert.True(differences.Count == 0, string.Join('\n', differences));
        }

        public void Dispose()
        {
            _connections.ForEach(connection => connection.Theirs.Dispose());
            _node.Dispose();
            _redis.Dispose();
        }

        private static string[] Words(string line, IEnumerable<long> ids) =>
            ids.Index().Aggregate(line, (text, id) => text.Replace($"{{{id.Index}}}", $"{id.Item}", StringComparison.Ordinal)).Split(' ');
    }
}
