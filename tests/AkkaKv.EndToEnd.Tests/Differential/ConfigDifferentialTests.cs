using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.CommandLine;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Compares AkkaKv's CONFIG parameters with those of real Redis and Valkey servers.</summary>
public sealed class ConfigDifferentialTests
{
    /// <summary>Unusual values for CONFIG SET, which almost every parameter rejects.</summary>
    private static readonly string[] Odd = ["zz", "-2", "1 2 3", "+1", "01", "1.5"];

    /// <summary>
    /// CONFIG parameters that are not compared with Redis, because they are read-only in AkkaKv alone, depend on Redis's allocator, or are needed only by Redis
    /// Cluster.
    /// </summary>
    private static readonly string[] Incomparable = ["bind", "port", "dir", "dbfilename", "activedefrag", "cluster-announce-hostname"];

    /// <summary>
    /// Parameters that are not compared with Redis 8: it validates these addresses, names and limits more strictly than 7.0, and words the values for slot
    /// statistics differently.
    /// </summary>
    private static readonly string[] IncomparableWithRedis8 = ["cluster-announce-ip", "cluster-announce-human-nodename", "locale-collate", "maxmemory-samples",
        "cluster-slot-stats-enabled"];

    [RequiresProgram(ReferenceServer.Redis70Server, ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    public void The_parameters_are_those_of_the_three_servers_and_our_own()
    {
        using TestNode node = new();
        HashSet<string> listed =
        [
            "acl-categories", "quorum-nodes", "quorum-reply-timeout", "quorum-resume-after-power-loss", "redis-version", "repl-assume-newest-redis",
            "feeds", "maxmemory-protected", "split-on-need",
        ];

        // Add the module parameters that the installed Redis servers lack.
        listed.UnionWith([
            "bf-error-rate", "bf-expansion-factor", "bf-initial-size", "cf-bucket-size", "cf-expansion-factor", "cf-initial-size", "cf-max-expansions",
            "cf-max-iterations", .. Names(node.Do("CONFIG", "GET", "search-*", "ts-*"))]);
        HashSet<string> hidden = [];
        string[] ourHidden = [.. ConfigTable.All.Where(parameter => parameter.Is(SettingTraits.Hidden))
            .SelectMany(parameter => new[] { parameter.Name, parameter.Alias }).OfType<string>()];
        foreach (ReferenceServer peer in (ReferenceServer[])[ReferenceServer.Redis70, ReferenceServer.Redis88, ReferenceServer.Valkey])
        {
            using ReferenceRedisServer redis = new(peer);
            using RawConnection connection = redis.Connect();
            listed.UnionWith(Names(connection.Ask("CONFIG", "GET", "*")));
            hidden.UnionWith(Names(connection.Ask(["CONFIG", "GET", .. ourHidden])));
        }

        Assert.Equal(listed.Order(StringComparer.Ordinal), Names(node.Do("CONFIG", "GET", "*")));
        Assert.Equal(hidden.Order(StringComparer.Ordinal), Names(node.Do(["CONFIG", "GET", .. ourHidden])));
    }

    [RequiresProgram(ReferenceServer.Redis70Server)]
    public void Every_parameter_of_redis_server_has_a_value_here()
    {
        using TestNode node = new();
        using ReferenceRedisServer redis = new();
        using RawConnection connection = redis.Connect();
        string[] theirs = Names(connection.Ask("CONFIG", "GET", "*"));
        Assert.True(theirs.Length > 180, $"only {theirs.Length} parameters");
        Assert.Empty(theirs.Except(Names(node.Do("CONFIG", "GET", "*"))));
    }

    [RequiresProgramTheory(ReferenceServer.Redis70Server, ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    [InlineData(ReferenceServer.Redis88Server)]
    [InlineData(ReferenceServer.ValkeyServer)]
    public void The_newer_parameters_can_be_set_to_the_defaults_of_their_server(string server)
    {
        using TestNode node = new();
        using ReferenceRedisServer redis = new(ReferenceServer.Of(server));
        using RawConnection connection = redis.Connect();
        IEnumerable<string> hidden = ConfigTable.All.Where(parameter => parameter.Is(SettingTraits.Hidden)).Select(parameter => parameter.Name);
        foreach (RespValue[] pair in connection.Ask(["CONFIG", "GET", "*", .. hidden]).Items.Chunk(2))
        {
            (string name, string value) = (pair[0].Text, pair[1].Text);
            if (!Redis70Parameters.Has(name) && !name.StartsWith("rdma-", StringComparison.Ordinal) && connection.Ask("CONFIG", "SET", name, value)
                .ToString() == "OK")
            {
                Assert.Equal((name, "OK"), (name, node.Ask("CONFIG", "SET", name, value)));
                Assert.Equal((name, value), (name, node.Do("CONFIG", "GET", name).Items[1].Text));
            }
        }
    }

    [RequiresProgramTheory(ReferenceServer.Redis70Server, ReferenceServer.Redis88Server)]
    [InlineData(ReferenceServer.Redis70Server)]
    [InlineData(ReferenceServer.Redis88Server)]
    public void Values_that_redis_server_refuses_are_refused_with_the_same_error(string server)
    {
        using TestNode node = new(new ServerSettings { RedisVersion = ReferenceServer.Of(server).Version });
        using ReferenceRedisServer redis = new(ReferenceServer.Of(server));
        using RawConnection connection = redis.Connect();
        List<string> wrong = [];
        int refused = 0;
        foreach (string name in Names(connection.Ask("CONFIG", "GET", "*")).Except([.. Incomparable,
            .. server == ReferenceServer.Redis88Server ? IncomparableWithRedis8 : []]).Where(name => !name.StartsWith("tls-", StringComparison.Ordinal)))
        {
            foreach (string value in Odd)
            {
                string theirs = connection.Ask("CONFIG", "SET", name, value).ToString();
                string ours = node.Do("CONFIG", "SET", name, value).ToString();
                if (theirs == "OK" || ours.Contains("it is always", StringComparison.Ordinal))
                {
                    continue;
                }

                refused++;
                if (ours != theirs)
                {
                    wrong.Add($"{name} {value}: {theirs} is {ours} here");
                }
            }
        }

        Assert.Empty(wrong);
        Assert.True(refused > 500, $"only {refused} values were refused");
    }

    private static string[] Names(RespValue parameters) =>
        [.. parameters.Items.Where((_, i) => i % 2 == 0).Select(name => name.Text).Order(StringComparer.Ordinal)];
}
