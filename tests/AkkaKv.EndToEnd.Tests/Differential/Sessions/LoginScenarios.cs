using static AkkaKv.EndToEnd.Tests.Differential.Sessions.SessionStep;

namespace AkkaKv.EndToEnd.Tests.Differential.Sessions;

/// <summary>Scenarios about the beginning and the end of connections, and about users.</summary>
internal sealed class LoginScenarios(ArgumentPool pool, SessionComparisonOptions options)
{
    /// <summary>The passwords that the generated test sessions set for the ACL user <c>default</c>.</summary>
    public static readonly string[] DefaultPasswords = ["first", "second"];

    /// <summary>The keys that test clients write to just before closing their connections.</summary>
    public static readonly string[] LastWords = [.. SessionGenerator.Tags.Select(tag => $"{tag}sent")];

    private const string Alice = "ACL SETUSER alice reset on >one ~* &* +@all";
    private const string Bob = "ACL SETUSER bob reset on >one ~{a}* ~{b}n0 %R~{c}* &news.1 &{a}* +@all -@admin -discard -flushall -keys -append -script";

    private readonly bool _setsPassword = pool.Chance(25) && options is { Password: null, Disturbance: ClusterDisturbance.None };
    private readonly int _loginPercent = pool.Pick(0, 20, 60);

    private string? Password => options.Password ?? (_setsPassword ? DefaultPasswords[0] : null);

    public IEnumerable<SessionStep> Preparation()
    {
        if (options.Password is not null)
        {
            yield return Of($"AUTH {options.Password}");
        }

        yield return Of(Alice);
        yield return Of(Bob);
        if (_setsPassword)
        {
            yield return Of($"CONFIG SET requirepass {Password}");
        }
    }

    public IEnumerable<SessionStep> Greeting()
    {
        if (pool.Chance(_loginPercent))
        {
            yield return Of($"AUTH {User()} one");
        }
        else if (Password is not null)
        {
            yield return pool.Chance(80)
                ? Of($"AUTH {Password}")
                : Of("GET {a}n0", "SUBSCRIBE news.1", "MULTI", "HELLO 3", "MGET {a}n0 {b}n0", "CLIENT ID", $"AUTH {Password}");
        }

        if (pool.Chance(50))
        {
            yield return Of("HELLO 3");
        }

        if (pool.Chance(85))
        {
            yield return Of("CLIENT ID");
        }
    }

    public IEnumerable<SessionStep> Login()
    {
        string password = pool.Pick("one", "one", "one", "two", "wrong");
        if (pool.Chance(15))
        {
            return [Of("RESET"), .. Greeting()];
        }

        string line = pool.Pick(
            $"AUTH {User()} {password}", $"AUTH {User()} {password}", $"AUTH default {Password ?? "any"}",
            $"AUTH {pool.Pick<string>(DefaultPasswords)}", "AUTH a b c",
            $"HELLO {pool.Pick(2, 3)} AUTH {User()} {password}", $"HELLO 3 AUTH {User()} {password} SETNAME greeted", "HELLO", "HELLO 2", "HELLO 3", "HELLO 4");
        return [Of(line), Of(pool.Pick("ACL WHOAMI", "GET {a}n0", "INCR {b}n1", "MGET {a}n0 {c}n0"))];
    }

    public IEnumerable<SessionStep> ChangeOfUser()
    {
        string user = User();
        yield return pool.Random.Next(10) switch
        {
            < 3 => Of($"ACL SETUSER {user} {pool.Pick(">two", "resetpass >two", ">one", "off", "on", "-incr", "+incr", "-get", "+get", "nonsense")}"),
            3 => Alone($"ACL DELUSER {user}"),
            4 => Alone($"ACL SETUSER {user} resetchannels &news.2"),
            5 => Alone(user == "alice" ? Alice : Bob),
            6 when _setsPassword => Of($"CONFIG SET requirepass {pool.Pick(DefaultPasswords[0], DefaultPasswords[1], "")}"),
            _ => Of(pool.Pick("ACL USERS", $"ACL DRYRUN {user} GET {{b}}n1", "ACL GETUSER alice", "ACL WHOAMI", "ACL LIST")),
        };
    }

    public IEnumerable<SessionStep> Farewell()
    {
        string[] writes = ["SELECT 0", .. LastWords.Where(_ => pool.Chance(70)).Select(key => $"INCR {key}")];
        SessionStep last = pool.Random.Next(8) switch
        {
            < 2 => Of([.. writes, "QUIT", $"INCR {LastWords[0]}"]) with { Ending = ConnectionEnding.HalfClose },
            2 => Of("QUIT"),
            < 5 => Of(writes) with { Ending = ConnectionEnding.HalfClose },
            5 => Of(writes) with { Ending = ConnectionEnding.ProtocolError },
            _ => Of(writes) with { Ending = ConnectionEnding.Close, IsAlone = true },
        };
        return pool.Chance(50) ? [last, .. Greeting()] : [];
    }

    public IEnumerable<SessionStep> Kill()
    {
        string target = $"ID @{pool.Random.Next(SessionGenerator.Clients)}";
        return pool.Chance(40)
            ? [Alone($"CLIENT KILL {pool.Pick(target, target, $"{target} SKIPME no", $"USER {User()}", "TYPE pubsub", "ID x", "192.0.2.1:1")}")]
            : [];
    }

    private string User() => pool.Pick("alice", "bob");
}
