using System.Globalization;

namespace AkkaKv.Server.RedisConf;

/// <summary>Translates the Redis Cluster directives of a redis.conf. As in Redis, a node with them waits for <c>redis-cli --cluster create</c>.</summary>
internal sealed class ClusterDirectives(TranslatedSettings settings)
{
    /// <summary>Redis's default distance from the client port to the cluster bus port.</summary>
    private const int ToBusPort = 10_000;

    private readonly Dictionary<string, RedisDirective> _lines = new(StringComparer.Ordinal);

    /// <summary>Stores a redis.conf directive for later translation if it is a Redis Cluster directive.</summary>
    public void Note(RedisDirective directive)
    {
        if ((directive.Name.StartsWith("cluster-", StringComparison.Ordinal) || directive.Name == "tls-cluster") && directive.Words.Count == 1)
        {
            _lines[directive.Name] = directive;
        }
    }

    /// <summary>Translates the collected Redis Cluster directives into AkkaKv settings, if <c>cluster-enabled</c> is yes.</summary>
    /// <param name="port">The node's port for clients.</param>
    public void End(int port)
    {
        if (!_lines.TryGetValue("cluster-enabled", out var enabled) || !enabled.Words[0].Equals("yes", StringComparison.OrdinalIgnoreCase))
        {
            return;
        }

        var busPort = Value("cluster-port") is { } given && given != "0" ? given : (port + ToBusPort).ToString(CultureInfo.InvariantCulture);
        if (!ushort.TryParse(busPort, NumberStyles.None, CultureInfo.InvariantCulture, out _))
        {
            settings.Refuse(enabled,
                "Redis port number too high for cluster mode. The cluster bus port number is calculated by adding 10000 to the Redis listening port number.");
            return;
        }

        settings.Set("akkakv.cluster.config-file", Value("cluster-config-file") ?? "nodes.conf", _lines.GetValueOrDefault("cluster-config-file", enabled));
        settings.Set("akkakv.cluster.port", busPort, _lines.GetValueOrDefault("cluster-port", enabled));
        Pass("cluster-announce-ip", "akkakv.gateway.announce-host");
        Pass("cluster-announce-port", "akkakv.gateway.announce-port");
        Pass("cluster-announce-bus-port", "akkakv.cluster.announce-port");
        if (Value("tls-cluster") is { } tls && tls.Equals("yes", StringComparison.OrdinalIgnoreCase))
        {
            settings.Set("akkakv.cluster.tls", "on", _lines["tls-cluster"]);
        }

        if (Value("cluster-node-timeout") is { } timeout)
        {
            settings.Set("akkakv.sentinel.master-defaults.down-after", $"{timeout}ms", _lines["cluster-node-timeout"]);
        }
    }

    private void Pass(string name, string path)
    {
        if (Value(name) is { } value and not ("" or "0"))
        {
            settings.Set(path, value, _lines[name]);
        }
    }

    private string? Value(string name) => _lines.TryGetValue(name, out var line) ? line.Words[0] : null;
}
