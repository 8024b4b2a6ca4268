using System.Text;
using System.Text.RegularExpressions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Several connections block on lists, sorted sets and streams at random. Each connection's input after every command, and the final replication stream, must
/// match a real redis-server's.
/// </summary>
public sealed partial class BlockingDifferentialTests
{
    private const int StepsPerSeed = 600;
    private const int Clients = 6;
    private const string EndMarker = "~end of run~";

    public static TheoryData<int, int> Seeds => DifferentialTestHelpers.Seeds;

    [RequiresProgramTheory("redis-server")]
    [MemberData(nameof(Seeds))]
    public void Every_connection_gets_the_same_replies_at_the_same_steps_as_from_redis_server(int seed, int respVersion) =>
        Compare(ReferenceServer.Redis70, seed, respVersion);

    [RequiresProgramTheory(ReferenceServer.Redis88Server)]
    [MemberData(nameof(Seeds))]
    public void Every_connection_gets_the_same_replies_at_the_same_steps_as_from_redis_8(int seed, int respVersion) =>
        Compare(ReferenceServer.Redis88, seed, respVersion);

    private static void Compare(ReferenceServer peer, int seed, int respVersion)
    {
        using ReferenceRedisServer redis = new(peer);
        using ReplicationTap tap = new(redis);
        using TestNode node = new(new ServerSettings { RedisVersion = peer.Version });
        using RedisBlockingClients theirs = new(redis);
        AkkaKvBlockingClients ours = new(node);
        var random = new Random(seed);
        var generator = new BlockingCommandGenerator(random);
        List<string> told = [];

        void Do(int client, string line)
        {
            told.Add($"{client}: {line}");
            List<string> actual = ours.Do(client, line);
            List<string> expected = theirs.Do(client, line, ours.IsWaiting(client) ? ours.Waiting : null);
            if (line.StartsWith("HELLO", StringComparison.Ordinal))
            {
                return;
            }

            Assert.True(
                expected.SequenceEqual(actual),
                $"Seed {seed}:\n  {string.Join("\n  ", told.TakeLast(40))}\nredis-server:\n  {string.Join("\n  ", expected)}\nakkakv:\n  "
                    + $"{string.Join("\n  ", actual)}");
        }

        for (int client = 0; client < Clients; client++)
        {
            Do(client, $"HELLO {respVersion}");
        }

        for (int step = 0; step < StepsPerSeed; step++)
        {
            int[] free = [.. Enumerable.Range(0, Clients).Where(client => !ours.IsWaiting(client))];
            int actor = free[random.Next(free.Length)];
            if (free.Length < Clients && random.Next(15) == 0)
            {
                int waiting = Enumerable.Range(0, Clients).Except(free).OrderBy(_ => random.Next()).First();
                Do(actor, $"CLIENT UNBLOCK {{{waiting}}}{(random.Next(2) == 0 ? " ERROR" : random.Next(2) == 0 ? " TIMEOUT" : "")}");
                continue;
            }

            // Redis 8 replicates stream commands in different forms than AkkaKv does.
            foreach (string line in generator.Step(mayWait: free.Length > 1).Where(line => peer == ReferenceServer.Redis70 || line[0] != 'X'))
            {
                Do(actor, line);
            }
        }

        theirs.Control("DISCARD");
        theirs.Control($"SET {EndMarker.Replace(' ', '_')} x");
        Assert.Equal(
            Comparable(peer, tap.ReadUntil(EndMarker.Replace(' ', '_'))),
            Comparable(peer, PropagatedCommands.Parse(node.Replication.PropagatedBytes)));
    }

    /// <summary>
    /// Formats a replication stream for comparison. Redis 8 sends SELECT after MULTI and AkkaKv before it, so for Redis 8 each command is labelled with its
    /// database instead.
    /// </summary>
    private static IEnumerable<string> Comparable(ReferenceServer peer, List<DifferentialTestCommand> stream)
    {
        string database = "";
        foreach (string command in XGroupSetIdPropagationFilter.Without(stream)
            .Select(request => string.Join(' ', request.Arguments.Select(Encoding.Latin1.GetString))))
        {
            if (peer != ReferenceServer.Redis70 && command.StartsWith("SELECT ", StringComparison.Ordinal))
            {
                database = command + ": ";
            }
            else
            {
                yield return command is "MULTI" or "EXEC" ? command : database + Moment().Replace(command, "moment");
            }
        }
    }

    [RequiresProgramTheory("redis-server")]
    [InlineData("BLPOP k 0.01")]
    [InlineData("BRPOP k k2 0.001")]
    [InlineData("BLMOVE k k2 LEFT LEFT 1e-3")]
    [InlineData("BRPOPLPUSH k k2 0x1p-7")]
    [InlineData("BLMPOP .01 2 k k2 LEFT")]
    public void The_reply_after_a_timeout_is_that_of_redis_server(string line)
    {
        foreach (int version in (int[])[2, 3])
        {
            using ReferenceRedisServer redis = new();
            using TestNode node = new();
            using RawConnection theirs = redis.Connect();
            byte[] expected = theirs.Execute([DifferentialTestCommand.Of("HELLO", $"{version}"), DifferentialTestCommand.Of(line.Split(' '))])[1];
            TestClient ours = node.Connect();
            ours.Do("HELLO", $"{version}");
            Assert.Empty(ours.DoMany(line.Split(' ')));
            node.Advance(11);
            Assert.Equal(Encoding.ASCII.GetString(expected), Encoding.ASCII.GetString(ours.Session.Output.ToArray()));
        }
    }

    /// <summary>Matches Unix times in milliseconds, which differ between the two servers' clocks.</summary>
    [GeneratedRegex(@"\b\d{13}\b")]
    private static partial Regex Moment();

    private static string[] Words(string line, long[] ids)
    {
        for (int i = 0; i < ids.Length; i++)
        {
            line = line.Replace($"{{{i}}}", $"{ids[i]}", StringComparison.Ordinal);
        }

        return line.Split(' ');
    }

    private sealed class AkkaKvBlockingClients
    {
        private readonly TestClient[] _clients;
        private readonly long[] _ids;

        public AkkaKvBlockingClients(TestNode node)
        {
            _clients = [.. Enumerable.Range(0, Clients).Select(_ => node.Connect())];
            _ids = [.. _clients.Select(client => client.Session.Id)];
        }

        public int Waiting => _clients.Count(client => client.Session.Blocked is not null);

        public bool IsWaiting(int client) => _clients[client].Session.Blocked is not null;

        public List<string> Do(int client, string line)
        {
            RespValue[] own = _clients[client].DoMany(Words(line, _ids));
            return [.. Enumerable.Range(0, Clients).SelectMany(i => (i == client ? own : _clients[i].Received()).Select(value => $"{i} < {value}"))];
        }
    }

    private sealed class RedisBlockingClients : IDisposable
    {
        private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(5);

        private readonly RawConnection _control;
        private readonly RawConnection[] _connections;
        private readonly long[] _ids;

        public RedisBlockingClients(ReferenceRedisServer redis)
        {
            _control = redis.Connect();
            _connections = [.. Enumerable.Range(0, Clients).Select(_ => redis.Connect())];
            _ids = [.. _connections.Select(connection => Parse(connection.Execute([DifferentialTestCommand.Of("CLIENT", "ID")])[0]).Integer)];
        }

        /// <summary>
        /// Sends a command on one connection, and waits for its reply or until the number of blocked connections equals <paramref name="waiting"/>. Returns the
        /// replies that all connections have received.
        /// </summary>
        public List<string> Do(int client, string line, int? waiting)
        {
            OutputBuffer output = new();
            DifferentialTestCommand.Of(Words(line, _ids)).WriteTo(output);
            _connections[client].Send(output.ToArray());
            DateTime end = DateTime.UtcNow + Deadline;
            while (!_connections[client].HasInput && (waiting is null || Waiting() != waiting) && DateTime.UtcNow < end)
            {
                Thread.Yield();
            }

            // Use PING as a barrier: before the server answers it, it has written the replies to any clients that the command unblocked.
            Control("PING");
            List<string> heard = [];
            for (int i = 0; i < Clients; i++)
            {
                while (_connections[i].HasInput)
                {
                    heard.Add($"{i} < {Parse(_connections[i].ReadReply())}");
                }
            }

            return heard;
        }

        public byte[] Control(string line) => _control.Execute([DifferentialTestCommand.Of(line.Split(' '))])[0];

        public void Dispose()
        {
            Array.ForEach(_connections, connection => connection.Dispose());
            _control.Dispose();
        }

        private int Waiting()
        {
            string text = Parse(Control("INFO clients")).Text;
            int start = text.IndexOf("blocked_clients:", StringComparison.Ordinal) + "blocked_clients:".Length;
            return int.Parse(text.AsSpan(start, text.IndexOf('\r', start) - start), System.Globalization.CultureInfo.InvariantCulture);
        }

        private static RespValue Parse(byte[] bytes)
        {
            int position = 0;
            Assert.Equal(ParseStatus.Ok, new ReplyReader().Read(bytes, ref position, out RespValue value));
            return value;
        }
    }
}
