using System.Globalization;
using AkkaKv.Commands.Parameters;

namespace AkkaKv.Settings.RedisConf;

/// <summary>What is in force as lines of a redis.conf, in the forms in which Redis 7.0 writes them.</summary>
public static class RedisConfValues
{
    /// <summary>Texts that may be anything, so that they stand in quotes.</summary>
    private static readonly HashSet<string> Texts =
    [
        "aclfile", "aof_rewrite_cpulist", "appenddirname", "appendfilename", "bgsave_cpulist", "bind-source-addr", "bio_cpulist", "cluster-announce-hostname", "cluster-announce-ip",
        "cluster-config-file", "dbfilename", "dir", "ignore-warnings", "logfile", "masterauth", "masteruser", "notify-keyspace-events", "pidfile", "proc-title-template", "replica-announce-ip",
        "requirepass", "server_cpulist", "syslog-ident", "tls-ca-cert-dir", "tls-ca-cert-file", "tls-cert-file", "tls-ciphers", "tls-ciphersuites", "tls-client-cert-file", "tls-client-key-file",
        "tls-client-key-file-pass", "tls-dh-params-file", "tls-key-file", "tls-key-file-pass", "tls-protocols", "unixsocket",
    ];

    /// <summary>Of these an empty one is a value; any other text that is empty is not set, and has no line.</summary>
    private static readonly HashSet<string> TextsThatMayBeEmpty =
    [
        "aclfile", "appenddirname", "appendfilename", "cluster-config-file", "dbfilename", "ignore-warnings", "logfile", "notify-keyspace-events", "proc-title-template", "syslog-ident",
    ];

    private static readonly HashSet<string> Sizes =
    [
        "active-defrag-ignore-bytes", "auto-aof-rewrite-min-size", "client-query-buffer-limit", "cluster-link-sendbuf-limit", "hash-max-listpack-value", "hll-sparse-max-bytes", "maxmemory",
        "maxmemory-clients", "proto-max-bulk-len", "repl-backlog-size", "stream-node-max-bytes", "zset-max-listpack-value",
    ];

    /// <summary>Redis adds these to a file that does not have them, whatever their values are.</summary>
    private static readonly HashSet<string> AlwaysWritten = ["dir", "latency-tracking-info-percentiles", "replicaof", "save"];

    /// <summary>
    /// The parameters of a server, for <see cref="RedisConfRewriter.Rewrite"/>. What cannot change while it runs and is as it is without any file is left out, so that the file keeps what it says of it.
    /// </summary>
    /// <param name="present">What is in force.</param>
    /// <param name="userLines">The users, lines of "user NAME rules" with a character for each byte (<see cref="Commands.Host.Definitions.GetUserLines"/>). With an <c>aclfile</c> they are not written.</param>
    /// <param name="defaults">What would be in force if no file said anything: for a node, the settings that follow from reference.conf alone. Null: <see cref="ServerSettings"/> as it is made.</param>
    public static IReadOnlyList<RedisConfParameter> Of(ServerSettings present, string userLines, ServerSettings? defaults = null)
    {
        defaults ??= new ServerSettings();
        var parameters = new List<RedisConfParameter>();
        foreach (var parameter in ConfigTable.All)
        {
            var (value, usual) = (parameter.Show(present), parameter.Show(defaults));
            if (value != usual || !(parameter.IsFixed || parameter.HasOneValue) || parameter.Name == "replicaof")
                parameters.Add(new RedisConfParameter(parameter.Name, [.. Lines(parameter.Name, value, usual)]));
        }
        var users = present.AclFile.Length > 0 ? [] : userLines.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        parameters.Add(new RedisConfParameter("user", [.. users.Select(line => new RedisConfLine(line["user ".Length..]))]));
        return parameters;
    }

    private static IEnumerable<RedisConfLine> Lines(string name, string value, string usual) => name switch
    {
        "save" => SavePointLines(value),
        "client-output-buffer-limit" => OutputLimitLines(value, usual),
        "replicaof" when value.Length == 0 => [],
        _ when value.Length == 0 && Texts.Contains(name) && !TextsThatMayBeEmpty.Contains(name) => [],
        _ => [new RedisConfLine(Argument(name, value), value == usual && !AlwaysWritten.Contains(name))],
    };

    private static string Argument(string name, string value) =>
        Texts.Contains(name) || value.Length == 0 ? RedisConfText.Quote(value)
        : Sizes.Contains(name) && long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes) ? RedisConfText.Size(bytes)
        : value;

    private static IEnumerable<RedisConfLine> SavePointLines(string value)
    {
        SavePoints.TryParse(value, out var points);
        return points.Count == 0
            ? [new RedisConfLine(RedisConfText.Quote(""))]
            : points.Select(point => new RedisConfLine(string.Create(CultureInfo.InvariantCulture, $"{point.Seconds} {point.Changes}")));
    }

    /// <summary>One line for each class of clients.</summary>
    private static IEnumerable<RedisConfLine> OutputLimitLines(string value, string usual) =>
        value.Split(' ').Chunk(4).Zip(usual.Split(' ').Chunk(4), static (limit, before) => new RedisConfLine(
            $"{(limit[0] == "slave" ? "replica" : limit[0])} {Size(limit[1])} {Size(limit[2])} {limit[3]}", limit.SequenceEqual(before)));

    private static string Size(string bytes) => RedisConfText.Size(long.Parse(bytes, CultureInfo.InvariantCulture));
}
