using static AkkaKv.EndToEnd.Tests.Differential.Sessions.SessionStep;

namespace AkkaKv.EndToEnd.Tests.Differential.Sessions;

/// <summary>Scenarios with server pushes: pub/sub, keyspace events and client-side caching.</summary>
internal sealed class PushScenarios(ArgumentPool pool)
{
    /// <summary>The prefix that marks pub/sub messages that must arrive in the order in which they were published.</summary>
    public const string Ordered = "ordered";

    public const string InvalidationChannel = "__redis__:invalidate";

    public static readonly string[] Channels = ["news.1", "news.2", "other", "__keyspace@0__:{a}n0"];
    public static readonly string[] ShardChannels = ["{a}room", "{a}hall", "{b}room", "{c}room"];

    private static readonly string[] Patterns = ["news.*", "*.2", "__keyspace@*__:*n[01]"];

    public IEnumerable<SessionStep> Preparation() => pool.Chance(30) ? [Of("CONFIG SET notify-keyspace-events KA")] : [];

    public IEnumerable<SessionStep> PubSub()
    {
        (string prefix, string[] names) = pool.Pick(("", Channels), ("P", Patterns), ("S", ShardChannels));
        switch (pool.Random.Next(10))
        {
            case < 3:
                yield return Of($"{prefix}SUBSCRIBE {Some(names)}");
                yield return Of(pool.Pick("PING", "PING text", "GET {b}n0", "CLIENT INFO"));
                break;
            case < 5:
                yield return Of(pool.Chance(50) ? $"{prefix}UNSUBSCRIBE" : $"{prefix}UNSUBSCRIBE {Some(names)}");
                yield return Of(pool.Pick("PING", "GET {c}n0"));
                break;
            case 5:
                yield return Of("PUBSUB " + pool.Pick(
                    "CHANNELS", "CHANNELS news.*", $"NUMSUB {Some(Channels)}", "NUMSUB", "NUMPAT", "SHARDCHANNELS", $"SHARDNUMSUB {Some(ShardChannels)}"));
                break;
            default:
                for (int left = pool.Random.Next(1, 5); left > 0; left--)
                {
                    string target = prefix == "S" ? $"SPUBLISH {pool.Pick<string>(ShardChannels)}" : $"PUBLISH {pool.Pick(Channels.AsSpan(0, 3))}";
                    yield return Of($"{target} {Ordered}{pool.Random.Next(1000)}");
                }

                break;
        }
    }

    public IEnumerable<SessionStep> Tracking()
    {
        if (pool.Chance(15))
        {
            return [Of($"SUBSCRIBE {InvalidationChannel}")];
        }

        string mode = pool.Pick("", "", "", " BCAST", " BCAST PREFIX {a}n PREFIX {b}", " OPTIN", " OPTOUT", " OPTIN OPTOUT", " PREFIX x");
        string redirect = pool.Chance(25) ? $" REDIRECT @{pool.Random.Next(SessionGenerator.Clients)}" : "";
        return
        [
            Alone(pool.Chance(15) ? "CLIENT TRACKING OFF" : $"CLIENT TRACKING ON{mode}{(pool.Chance(25) ? " NOLOOP" : "")}{redirect}"),
            Of(pool.Pick("CLIENT TRACKINGINFO", "CLIENT GETREDIR", "PING")), .. CachedKeys(), .. CachedKeys(),
        ];
    }

    public IEnumerable<SessionStep> CachedKeys()
    {
        for (int left = pool.Random.Next(1, 5); left > 0; left--)
        {
            if (pool.Chance(25))
            {
                yield return Of($"CLIENT CACHING {pool.Pick("YES", "NO")}");
            }

            yield return Of(
                pool.Pick($"GET {Key()}", $"GET {Key()}", $"MGET {Key()} {Key()} {Key()}", $"INCR {Key()}", $"INCR {Key()}", $"DEL {Key()} {Key()}", "PING"));
        }
    }

    private string Key() => $"{pool.Pick<string>(SessionGenerator.Tags)}n{pool.Random.Next(2)}";

    private string Some(string[] names) => string.Join(' ', Enumerable.Range(0, pool.Pick(1, 1, 2, 3)).Select(_ => pool.Pick<string>(names)));
}
