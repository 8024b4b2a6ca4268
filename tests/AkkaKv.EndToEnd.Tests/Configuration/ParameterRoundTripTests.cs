using System.Collections;
using AkkaKv.Configuration;
using AkkaKv.DataNode;
using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.EndToEnd.Tests.Configuration;

/// <summary>Every parameter, with its extreme values, survives CONFIG SET, CONFIG REWRITE and a restart.</summary>
public sealed class ParameterRoundTripTests : IDisposable
{
    /// <summary>Extreme values. Each parameter is given all of them, and is tested with those that it accepts.</summary>
    private static readonly string[] Extremes =
    [
        "", "0", "0.5", "1", "-1", "2", "60", "99", "100", "1000", "65535", "2147483647", "-2147483648", "4294967295", "9223372036854775807",
        "18446744073709551615",
        "1b", "100%", "5%", "1048576", "1gb", "8388607tb", "9007199254740993",
        "yes", "no", "always", "everysec", "optional", "debug", "verbose", "notice", "warning", "allchannels", "resetchannels", "unknown-endpoint",
        "CN", "uri", "off", "bm25std.tanh", "sum", "uncompressed",
        "volatile-lru", "allkeys-lfu", "volatile-ttl", "allkeys-random", "allkeys-lrm", "noeviction", "nothing", "safe failover",
        "normal 9223372036854775807 9223372036854775807 2147483647 replica 1 1 1 pubsub 0 0 0",
        "9223372036854775807 9223372036854775807 1 0", "AKE", "0.0 100.0 99.999", "nosave now",
        "a text, with [signs] = ${x} # \"and\" 'quotes' \\ {of} HOCON", " blanks ",
    ];

    /// <summary>Parameters that CONFIG SET refuses here: paths, TLS without a certificate authority, and invalid data node lists.</summary>
    private static readonly string[] Refused = ["dir", "dbfilename", "tls-replication", "quorum-nodes"];

    private readonly TestDirectory _directory = new();

    public static TheoryData<string> Parameters =>
        [.. ConfigTable.All.Where(parameter => parameter.IsAdjustable && !Refused.Contains(parameter.Name)).Select(parameter => parameter.Name), "replicaof"];

    public void Dispose() => _directory.Dispose();

    [Theory]
    [MemberData(nameof(Parameters))]
    public void Values_accepted_by_CONFIG_SET_are_accepted_and_shown_after_a_restart(string name)
    {
        var parameter = ConfigTable.Find(name)!;
        string[] values = name == "replicaof" ? ["db1 6379", "::1 65535", "db1 0", "a b 7"] : Extremes;
        var taken = 0;
        var defaults = Load([]);
        foreach (var value in values)
        {
            var settings = EngineConfiguration.Of(defaults);
            if (name == "replicaof")
            {
                settings.Set(Setting.ReplicaOf, value);
            }
            else if (parameter.Change(settings, value) is not null)
            {
                continue;
            }

            taken++;
            var shown = parameter.Show(settings);
            var loaded = Load([.. RedisParameters.ToSettings(parameter, shown).Select(setting => $"{setting.Path}={setting.Text}")]);
            if (name == "replicaof")
            {
                Assert.Equal(value, $"{loaded.Replication.ReplicaOf!.Value.Host} {loaded.Replication.ReplicaOf.Value.Port}");
            }
            else
            {
                Assert.Equal(shown, parameter.Show(EngineConfiguration.Of(loaded)));
            }
        }

        Assert.NotEqual(0, taken);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_node_restarts_with_saved_minimum_or_maximum_parameter_values(bool largest)
    {
        // Skip the parameters that would lock this test's client out, load files or make the node a replica. They have their own tests.
        string[] others = ["requirepass", "maxclients", "tcp-keepalive", "dir", "dbfilename", "masterauth", "masteruser", "appendonly", "maxmemory-clients"];
        using var node = await DataNode.StartAsync("akkakv.persistence.save=");
        var kept = new Dictionary<string, string>();
        foreach (var parameter in ConfigTable.All.Where(
            parameter => parameter.IsAdjustable && !others.Contains(parameter.Name) && !parameter.Name.StartsWith("tls-", StringComparison.Ordinal)))
        {
            var (min, max) = parameter.Type.Limits;
            if (min == long.MinValue)
            {
                continue;
            }

            using var client = await node.ConnectAsync();
            Assert.Equal("OK", (await client.CallAsync("CONFIG", "SET", parameter.Name, $"{(largest ? max : min)}")).Text);
            kept[parameter.Name] = (await client.CallAsync("CONFIG", "GET", parameter.Name)).Items[1].Text;
        }

        Assert.Equal("OK", (await node.CallAsync("CONFIG", "REWRITE")).Text);
        node.Process.Kill();
        await node.RestartAsync();
        foreach (var (name, value) in kept)
        {
            Assert.Equal((name, value), (name, (await node.CallAsync("CONFIG", "GET", name)).Items[1].Text));
        }
    }

    private NodeSettings Load(string[] sets)
    {
        var loaded = ConfigurationLoader.Load(SystemDisk.Instance, [], [$"akkakv.data-dir={_directory.FullName}", .. sets], new Hashtable());
        Assert.Empty(loaded.Problems);
        return loaded.Settings!;
    }
}
