using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Runs random stream commands, including those new in Redis 8, on AkkaKv and Redis 8.8. Replicated and restored streams are compared with XINFO, because DEBUG
/// DIGEST omits consumer groups and producers.
/// </summary>
public sealed class Redis8StreamDifferentialTests
{
    private const int CommandsPerRound = 2500;
    private const int DatabasesUsed = 5;
    private const long ToleranceMs = 60_000;

    /// <summary>
    /// The XINFO fields that may differ between a stream and its replicated or restored copy. They either depend on the radix tree's layout, or are transferred
    /// by neither replication nor RDB type 19.
    /// </summary>
    private static readonly string[] NotCopied = ["radix-tree-keys", "radix-tree-nodes", "active-time", "iids-added", "iids-duplicates"];

    public static TheoryData<int, int> Seeds => DifferentialTestHelpers.Seeds;

    [RequiresProgramTheory(ReferenceServer.Redis88Server)]
    [MemberData(nameof(Seeds))]
    public void Replies_replicas_and_payloads_agree_with_redis_server(int seed, int respVersion)
    {
        using ReferenceRedisServer redis = new(ReferenceServer.Redis88, "--stream-node-max-entries", "7");
        using ReferenceRedisServer redisReplica = new(ReferenceServer.Redis88, "--stream-node-max-entries", "7", "--replicaof", "127.0.0.1", $"{redis.Port}");
        using ReplicationTap tap = new(redis);
        using RawConnection theirs = redis.Connect(), theirReplica = redisReplica.Connect(), control = redis.Connect();
        theirs.Ask("HELLO", $"{respVersion}");
        theirReplica.Ask("HELLO", $"{respVersion}");
        for (int round = 0; round < DifferentialTestHelpers.RoundsOr(2); round++)
        {
            using TestNode ours = Node(respVersion), replicaOfOurs = Node(respVersion), replicaOfTheirs = Node(respVersion), restored = Node(respVersion);
            theirs.Ask("FLUSHALL");
            theirs.Ask("SELECT", "0");
            tap.Skip(control, database: 15, $"~begin {round}~");

            // Every other round sets stream counters such as ENTRIESREAD to arbitrary values. A consumer group can then seem to have read more entries than
            // were added, and even Redis's replicas report different counts from their master, so those fields are not compared.
            bool setsCounters = round % 2 == 1;
            string[] miscounted = setsCounters ? ["entries-read", "lag"] : [];
            List<DifferentialTestCommand> requests = [.. Draw(seed + (10_000 * round)).Where(request => setsCounters || !SetsCounter(request))];
            foreach (DifferentialTestCommand request in requests)
            {
                string[] words = Words(request);
                AssertSame($"Round {round}: {request}", theirs.Ask(words), Ask(ours, words), []);
            }

            CompareStreams("masters", theirs.Ask, words => Ask(ours, words), []);

            // Write a marker on the control connection first, because WAIT only waits until the replica has the calling client's last write.
            control.Ask("DEL", "marker");
            control.Ask("SET", "marker", "");
            Assert.Equal(1, control.Ask("WAIT", "1", "30000").Integer);
            Follow(replicaOfTheirs, tap.ReadUntil(control, $"~end {round}~"));
            CompareStreams("replicas of Redis", theirReplica.Ask, words => Ask(replicaOfTheirs, words), miscounted);

            List<DifferentialTestCommand> propagated = PropagatedCommands.Parse(ours.Replication.PropagatedBytes);
            Follow(replicaOfOurs, propagated);
            CompareStreams("our replica", words => Ask(ours, words), words => Ask(replicaOfOurs, words), NotCopied);

            Restore(theirs.Ask, words => Ask(restored, words));
            CompareStreams("Redis's payloads", theirs.Ask, words => Ask(restored, words), NotCopied[..2]);
            CompareClaims(theirs.Ask, words => Ask(restored, words));

            theirs.Ask("FLUSHALL");
            Restore(words => Ask(ours, words), theirs.Ask);
            CompareStreams("our payloads", theirs.Ask, words => Ask(ours, words), NotCopied);

            theirs.Ask("FLUSHALL");
            Assert.DoesNotContain(propagated, command => theirs.Ask(WithoutLimit(Words(command))).IsError);
            CompareStreams("Redis after our commands", theirs.Ask, words => Ask(ours, words), [.. NotCopied, .. miscounted]);
        }
    }

    private static List<DifferentialTestCommand> Draw(int seed)
    {
        ArgumentPool pool = new(new Random(seed), ReferenceServer.Redis88);
        List<DifferentialTestCommand> requests = [];
        foreach (CommandOrTransaction step in new CommandGenerator(
            seed, [.. StreamCommandGenerators.All, .. StreamCommandGenerators.Newer], ReferenceServer.Redis88)
            .Steps(CommandsPerRound))
        {
            // Skip OBJECT: this test is not about the encodings of other types.
            requests.AddRange(step.Requests.Where(request => request.Name != "OBJECT"));
            if (pool.Chance(20))
            {
                requests.Add(new DifferentialTestCommand([.. pool.Pick<Func<ArgumentPool, IEnumerable<byte[]>>>(StreamCommandGenerators.Idempotent)(pool)]));
            }
        }

        return [.. requests, DifferentialTestCommand.Of("DISCARD")];
    }

    private static bool SetsCounter(DifferentialTestCommand request) =>
        Words(request).Any(word => word.StartsWith("ENTRIES", StringComparison.OrdinalIgnoreCase));

    private static TestNode Node(int respVersion)
    {
        TestNode node = new(new ServerSettings { RedisVersion = RedisVersion.Redis88 });
        Ask(node, "HELLO", $"{respVersion}");
        Ask(node, "CONFIG", "SET", "stream-node-max-entries", "7");
        return node;
    }

    private static RespValue Ask(TestNode node, params string[] words)
    {
        node.NowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        return node.Do(words);
    }

    private static string[] Words(DifferentialTestCommand request) => [.. request.Arguments.Select(Encoding.Latin1.GetString)];

    /// <summary>Removes a LIMIT that follows an exact trim threshold. Redis accepts that only from its master, and then ignores it.</summary>
    private static string[] WithoutLimit(string[] words)
    {
        int limit = Array.FindIndex(words, word => word.Equals("LIMIT", StringComparison.OrdinalIgnoreCase));
        return limit < 0 ? words : [.. words[..limit], .. words[(limit + 2)..]];
    }

    private static void Follow(TestNode replica, List<DifferentialTestCommand> commands)
    {
        TestClient master = replica.Connect();
        master.Session.Kind = SessionKind.Master;
        replica.NowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        commands.ForEach(command => master.DoMany(Words(command)));
    }

    /// <summary>Enumerates the names of the stream keys in all databases. Both servers have a key's database selected when the key is returned.</summary>
    private static IEnumerable<string> Streams(Func<string[], RespValue> left, Func<string[], RespValue> right)
    {
        for (int database = 0; database < DatabasesUsed; database++)
        {
            left(["SELECT", $"{database}"]);
            right(["SELECT", $"{database}"]);
            foreach (string key in left(["KEYS", "*"]).Items.Select(key => Encoding.Latin1.GetString(key.Bytes))
                .Where(key => left(["TYPE", key]).Text == "stream"))
            {
                yield return key;
            }
        }
    }

    private static void Restore(Func<string[], RespValue> source, Func<string[], RespValue> target)
    {
        foreach (string key in Streams(source, target))
        {
            Assert.Equal("OK", target(["RESTORE", key, "0", Encoding.Latin1.GetString(source(["DUMP", key]).Bytes)]).Text);
        }
    }

    private static void CompareStreams(string what, Func<string[], RespValue> expected, Func<string[], RespValue> actual, string[] ignored)
    {
        foreach (string key in Streams(expected, actual))
        {
            string[] question = ["XINFO", "STREAM", key, "FULL", "COUNT", "0"];
            AssertSame($"{what}, stream {key}", expected(question), actual(question), ignored);
        }
    }

    /// <summary>
    /// Compares two pieces of stream state between servers: the order of the entries released by XNACK, and the ids remembered for idempotent XADD. Neither can
    /// be inspected directly, so it runs commands that depend on them.
    /// </summary>
    private static void CompareClaims(Func<string[], RespValue> expected, Func<string[], RespValue> actual)
    {
        foreach (string key in Streams(expected, actual))
        {
            string[] question = key is "p" or "q"
                ? ["XADD", key, "IDMPAUTO", "i", "*", "j", "v", "k", "v"]
                : ["XREADGROUP", "GROUP", "g1", "last", "CLAIM", "1000000000000", "STREAMS", key, ">"];
            AssertSame(string.Join(' ', question), expected(question), actual(question), []);
        }
    }

    private static void AssertSame(string what, RespValue expected, RespValue actual, string[] ignored)
    {
        if (Difference(expected, actual, ignored) is { } difference)
        {
            Assert.Fail($"{what}: {difference}");
        }
    }

    private static string? Difference(RespValue left, RespValue right, string[] ignored)
    {
        if (left.Kind != right.Kind || left.Kind is not (RespKind.Array or RespKind.Map) || left.Items.Count != right.Items.Count)
        {
            bool isSame = left.Kind == right.Kind && (left.ToString() == right.ToString() || (AreNear(left, right) && left.Integer > 1_000_000_000_000));
            return isSame ? null : $"expected {left}, got {right}";
        }

        for (int i = 0; i < left.Items.Count; i++)
        {
            string label = i > 0 && left[i - 1].Kind == RespKind.Bulk ? left[i - 1].Text : "";
            bool isIdleTime = label is "idle" or "inactive" || (i == 2 && left.Items.Count == 4 && left[3].Kind == RespKind.Integer);

            // Accept a max-deleted-entry-id of 0-1 where 0-0 is expected, because XSETID cannot set 0-0 and so ConsumerGroupAwareTrim uses 0-1 in its place.
            bool standsForZero = label == "max-deleted-entry-id" && left[i].Text == "0-0" && right[i].Text == "0-1";
            if (!ignored.Contains(label) && !standsForZero && !(isIdleTime && AreNear(left[i], right[i]))
                && Difference(left[i], right[i], ignored) is { } difference)
            {
                return $"[{i} {label}] {difference}";
            }
        }

        return null;
    }

    private static bool AreNear(RespValue left, RespValue right) => left.Kind == RespKind.Integer && right.Kind == RespKind.Integer
        && left.Integer is >= 0 and < int.MaxValue * 10_000L && right.Integer >= 0 && Math.Abs(left.Integer - right.Integer) < ToleranceMs;
}
