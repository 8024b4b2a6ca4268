using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Runs random client-side caching commands on three connections (two RESP3, one RESP2) against both AkkaKv and a real redis-server. After each command, every
/// connection must have received the same from both.
/// </summary>
public sealed class TrackingDifferentialTests
{
    private const int CommandsPerSeed = 1500;
    private const int Clients = 3;

    private static readonly string[] Options = ["BCAST", "OPTIN", "OPTOUT", "NOLOOP", "PREFIX k", "PREFIX k1", "PREFIX x", "REDIRECT {2}", "REDIRECT 999999",
        "REDIRECT abc", "nonsense"];

    [RequiresProgramTheory("redis-server")]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void Every_connection_gets_the_same_replies_and_pushes_as_from_redis_server(int seed)
    {
        using ReferenceRedisServer redis = new();
        using TestNode node = new();
        using RedisTrackingClients theirs = new(redis);
        AkkaKvTrackingClients ours = new(node);
        var random = new Random(seed);
        var told = new List<string>();
        foreach ((int client, string line) in Prologue().Concat(Enumerable.Range(0, CommandsPerSeed).Select(_ => (random.Next(Clients), RandomLine(random)))))
        {
            told.Add($"{client}: {line}");
            List<string> expected = theirs.Do(client, line);
            List<string> actual = ours.Do(client, line);
            Assert.True(
                expected.SequenceEqual(actual),
                $"Seed {seed}:\n  {string.Join("\n  ", told.TakeLast(25))}\nredis-server:\n  {string.Join("\n  ", expected)}\nakkakv:\n  "
                    + $"{string.Join("\n  ", actual)}");
        }
    }

    private static IEnumerable<(int Client, string Line)> Prologue() =>
        [(0, "HELLO 3"), (1, "HELLO 3"), (2, "SUBSCRIBE __redis__:invalidate")];

    private static string RandomLine(Random random)
    {
        string key = $"k{random.Next(4)}";
        return random.Next(27) switch
        {
            < 6 => $"GET {key}",
            6 => $"MGET {key} x1 k9",
            < 10 => $"SET {key} v{random.Next(100)}",
            10 => $"DEL {key} x1",
            11 => "SET x1 v",
            12 => $"EXPIRE {key} -1",
            13 => random.Next(4) == 0 ? "FLUSHALL" : "FLUSHDB",
            14 => "CLIENT TRACKING OFF",
            < 19 => "CLIENT TRACKING ON" + string.Concat(Enumerable.Range(0, random.Next(3)).Select(_ => " " + Options[random.Next(Options.Length)])),
            19 => random.Next(2) == 0 ? "CLIENT CACHING YES" : "CLIENT CACHING NO",
            20 => "CLIENT TRACKINGINFO",
            21 => "CLIENT GETREDIR",
            22 => $"SETEX {key} 100 v",
            23 => $"EVAL return(redis.call('get',KEYS[1])) 2 {key} x1",
            24 => $"EVAL_RO return(redis.call('get','k1')) 1 {key}",
            25 => $"EVAL_RO return(1) 1 {key}",
            _ => $"INCR n{key}",
        };
    }

    /// <summary>
    /// Formats a reply for comparison. Client ids differ between the two servers, so each is replaced by the test connection's index in braces.
    /// </summary>
    private static string Show(RespValue value, string line, long[] ids)
    {
        string text = value.ToString();
        for (int i = 0; i < ids.Length && line is ("CLIENT GETREDIR" or "CLIENT TRACKINGINFO"); i++)
        {
            text = text.Replace($"(integer) {ids[i]}", $"{{{i}}}", StringComparison.Ordinal);
        }

        return line == "HELLO 3" ? "greeting" : text;
    }

    private static string[] Words(string line, long[] ids) =>
        [.. line.Split(' ').Select(word => word == "{2}" ? $"{ids[2]}" : word)];

    private sealed class AkkaKvTrackingClients
    {
        private readonly TestClient[] _clients;
        private readonly long[] _ids;

        public AkkaKvTrackingClients(TestNode node)
        {
            _clients = [.. Enumerable.Range(0, Clients).Select(_ => node.Connect())];
            _ids = [.. _clients.Select(client => client.Session.Id)];
        }

        public List<string> Do(int client, string line)
        {
            List<string> heard = [];
            RespValue[] own = _clients[client].DoMany(Words(line, _ids));
            for (int i = 0; i < Clients; i++)
            {
                heard.AddRange((i == client ? own : _clients[i].Received()).Select(value => $"{i} < {Show(value, line, _ids)}"));
            }

            return heard;
        }
    }

    private sealed class RedisTrackingClients : IDisposable
    {
        private readonly RawConnection[] _connections;
        private readonly long[] _ids;

        public RedisTrackingClients(ReferenceRedisServer redis)
        {
            _connections = [.. Enumerable.Range(0, Clients).Select(_ => redis.Connect())];
            _ids = [.. _connections.Select(
                connection => long.Parse(Encoding.ASCII.GetString(connection.Execute([DifferentialTestCommand.Of("CLIENT", "ID")])[0]).Trim(':', '\r', '\n')))];
        }

        public List<string> Do(int client, string line)
        {
            List<string> heard = [];
            OutputBuffer output = new();
            DifferentialTestCommand.Of(Words(line, _ids)).WriteTo(output);
            _connections[client].Send(output.ToArray());
            List<string> own = [Show(Parse(_connections[client].ReadReply()), line, _ids)];
            for (int i = 0; i < Clients; i++)
            {
                heard.AddRange((i == client ? own.Concat(Drain(i, line)) : Drain(i, line)).Select(text => $"{i} < {text}"));
            }

            return heard;
        }

        public void Dispose() => Array.ForEach(_connections, connection => connection.Dispose());

        private static RespValue Parse(byte[] bytes)
        {
            int position = 0;
            Assert.Equal(ParseStatus.Ok, new ReplyReader().Read(bytes, ref position, out RespValue value));
            return value;
        }

        /// <summary>
        /// Returns the push messages that a connection has received, by sending CLIENT ID and reading up to its reply. A CLIENT command is used because any
        /// other command would end the effect of CLIENT CACHING.
        /// </summary>
        private List<string> Drain(int client, string line)
        {
            List<string> heard = [];
            OutputBuffer output = new();
            DifferentialTestCommand.Of("CLIENT", "ID").WriteTo(output);
            _connections[client].Send(output.ToArray());
            while (true)
            {
                byte[] reply = _connections[client].ReadReply();
                if (reply[0] == ':' || reply.AsSpan().IndexOf("Can't execute 'client|id'"u8) >= 0)
                {
                    return heard;
                }

                heard.Add(Show(Parse(reply), line, _ids));
            }
        }
    }
}
