using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Creates random ACL users and rules on AkkaKv and on a reference server, and compares how both describe the users, accept logins and refuse commands.
/// </summary>
public sealed class AccessDifferentialTests
{
    private const int StepsPerSeed = 1500;

    /// <summary>The commands that Redis 7.0.15 does not list in ACL rules, because they belong to later versions or to modules.</summary>
    private static readonly HashSet<string> LaterCommands = CommandTable.Default.RowsAndSubcommands
        .Where(row => row.Module is not null || Version.Parse(row.Since) > new Version(7, 0, 15))
        .Select(row => row.FullName)
        .ToHashSet(StringComparer.OrdinalIgnoreCase);

    public static TheoryData<int, int> Seeds => DifferentialTestHelpers.Seeds;

    [RequiresProgramTheory("redis-server")]
    [MemberData(nameof(Seeds))]
    public void Users_rules_and_refusals_are_those_of_redis_server(int seed, int respVersion) =>
        Compare(ReferenceServer.Redis70, seed, respVersion, StepsPerSeed);

    [RequiresProgramTheory(ReferenceServer.Redis88Server)]
    [MemberData(nameof(Seeds))]
    public void At_version_8_users_rules_and_refusals_match_redis_8(int seed, int respVersion) =>
        Compare(ReferenceServer.Redis88, seed, respVersion, StepsPerSeed / 3);

    [RequiresProgram(ReferenceServer.ValkeyServer)]
    public void Databases_are_allowed_and_refused_as_by_valkey()
    {
        using ReferenceRedisServer valkey = new(ReferenceServer.Valkey);
        using RawConnection admin = valkey.Connect();
        using TestNode node = new(new ServerSettings { RedisVersion = ReferenceServer.Valkey.Version });
        string[] rules = ["db=1", "db=1,0,1", "resetdbs", "DB=0 (db=1 +@all ~*)", "db=1 alldbs", "db=1 db=2", "db=" + string.Join(',', Enumerable.Range(0, 16)),
            "db=", "db=1,", "db=-1", "db=a"];
        string[] requests =
        [
            "PING", "GET a", "DBSIZE", "KEYS *", "FLUSHDB", "FLUSHALL", "PUBLISH c m", "EVAL return(1) 0", "WATCH a", "UNWATCH", "SWAPDB 0 1", "SWAPDB 1 2",
            "MOVE a 3", "COPY a b DB 3",
            "SELECT 2", "SELECT 99", "SELECT x", "SELECT 0", "MULTI", "SELECT 1", "SET a 1", "EXEC", "SELECT 1", "GET a", "MOVE a 3", "MULTI", "SELECT 0",
            "GET a", "EXEC",
        ];
        foreach (string rule in rules)
        {
            string[] setUser = ["ACL", "SETUSER", "u", "reset", "on", "nopass", "~*", "&*", "+@all", .. rule.Split(' ')];
            Assert.Equal(admin.Ask(setUser).ToString(), node.Ask(setUser));
            Assert.Equal(admin.Ask("ACL", "LIST").ToString().Replace(" alldbs", "", StringComparison.Ordinal), node.Line("ACL LIST"));
            Assert.Equal(admin.Ask("ACL", "DRYRUN", "u", "SELECT", "2").ToString(), node.Line("ACL DRYRUN u SELECT 2"));
            using RawConnection theirs = valkey.Connect();
            TestClient ours = node.Connect();
            foreach (string request in requests.Prepend("AUTH u any"))
            {
                Assert.Equal((rule, request, theirs.Ask(request.Split(' ')).ToString()), (rule, request, ours.Line(request)));
            }
        }
    }

    [RequiresProgram("redis-server")]
    public void Each_category_has_the_commands_that_it_has_in_redis_server()
    {
        using ReferenceRedisServer redis = new();
        using RawConnection connection = redis.Connect();
        using EngineUnderTest engine = new();
        HashSet<string> served = [.. CommandTable.Default.RowsAndSubcommands.Select(row => row.FullName)];
        foreach ((_, string category) in AclCategoryNames.All.Where(pair => !AclCategoryNames.IsOfModule(pair.Category)))
        {
            DifferentialTestCommand request = DifferentialTestCommand.Of("ACL", "CAT", category);
            IEnumerable<string> expected = Read(connection.Execute([request])[0]).Items.Select(item => item.Text);
            HashSet<string> known = [.. expected.Where(served.Contains)];
            HashSet<string> shown = [.. Read(engine.Execute(request)).Items.Select(item => item.Text).Where(name => !LaterCommands.Contains(name))];
            Assert.Equal(known.Order(), shown.Order());
        }
    }

    private static void Compare(ReferenceServer peer, int seed, int respVersion, int steps)
    {
        using ReferenceRedisServer redis = new(peer);
        using RawConnection connection = redis.Connect();
        using EngineUnderTest engine = new(peer.Version);
        ArgumentPool pool = new(new Random((seed * 2) + respVersion));
        List<DifferentialTestCommand> done = [];
        for (int i = 0; i < steps; i++)
        {
            List<DifferentialTestCommand> step = AclCommandGenerators.Step(pool);
            List<byte[]> expected = connection.Execute(step);
            for (int k = 0; k < step.Count; k++)
            {
                done.Add(step[k]);
                string wanted = Comparable(peer, step[k], expected[k]);
                string got = Comparable(peer, step[k], engine.Execute(step[k]));
                Assert.True(wanted == got,
                    $"Seed {seed}: {step[k]}\n  redis-server: {wanted}\n  akkakv:       {got}\nafter\n  {string.Join("\n  ", done.TakeLast(40))}");
            }
        }
    }

    /// <summary>
    /// Normalises a reply for comparison. This is needed because Redis 7.0 lists a user's individual command rules in hash table order, and the reply to HELLO
    /// includes the client's id.
    /// </summary>
    private static string Comparable(ReferenceServer peer, DifferentialTestCommand request, byte[] reply)
    {
        if (request.Name == "HELLO")
        {
            return ((char)reply[0]).ToString();
        }

        return peer == ReferenceServer.Redis70 ? Comparable(Read(reply)) : Encoding.Latin1.GetString(reply);
    }

    private static string Comparable(RespValue value) => value.Items.Count > 0
        ? $"{value.Kind}({string.Join(", ", value.Items.Select(Comparable))})"
        : value.Kind == RespKind.Bulk && value.Text.Contains("@all", StringComparison.Ordinal)
            ? string.Join(' ', value.Text.Split(' ', '(', ')').Where(rule => !LaterCommands.Contains(rule.TrimStart('+', '-'))).Order(StringComparer.Ordinal))
            : value.ToString();

    private static RespValue Read(byte[] reply)
    {
        int position = 0;
        Assert.Equal(ParseStatus.Ok, new ReplyReader().Read(reply, ref position, out RespValue value));
        return value;
    }
}
