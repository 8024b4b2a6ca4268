using static AkkaKv.Commands.Parameters.HeldParameters;

namespace AkkaKv.Commands.Parameters;

/// <summary>
/// Parameters of Redis that tune or describe what is not here: its threads, forks and crash reports, its process under an init system, the bus of Redis Cluster. Clients and test suites
/// read and set them, so they answer. One whose effect nobody could notice is kept as it is set; one that would promise something has the value that is true here, and no other.
/// </summary>
internal static class ParametersWithoutEffect
{
    private const int PortMax = 65535;
    private const int ScoreMax = 2000;

    private static readonly (ConfigParameter Parameter, string Value)[] Table =
    [
        // How Redis does what is done otherwise here, with the same result.
        (HeldYesNo("activerehashing"), "yes"),
        (HeldNumber("active-defrag-max-scan-fields", 1, long.MaxValue), "1000"),
        (HeldYesNo("aof-rewrite-incremental-fsync"), "yes"),
        (HeldYesNo("aof-use-rdb-preamble"), "yes"),
        (HeldYesNo("dynamic-hz"), "yes"),
        (HeldYesNo("jemalloc-bg-thread"), "yes"),
        (HeldYesNo("lazyfree-lazy-server-del"), "no"),
        (HeldNumber("list-compress-depth", 0, int.MaxValue), "0"),
        (HeldOneOf("propagation-error-behavior", ["ignore", "panic", "panic-on-replicas"]), "ignore"),
        (HeldYesNo("rdb-del-sync-files"), "no"),
        (HeldYesNo("rdb-save-incremental-fsync"), "yes"),
        (HeldYesNo("repl-disable-tcp-nodelay"), "no"),
        (HeldYesNo("repl-diskless-sync"), "yes"),
        (HeldYesNo("replica-lazy-flush", alias: "slave-lazy-flush"), "yes"),
        (HeldOneOf("sanitize-dump-payload", ["no", "yes", "clients"]), "yes"),

        // What a process of Redis says and shows.
        (HeldYesNo("crash-log-enabled"), "no"),
        (HeldYesNo("crash-memcheck-enabled"), "no"),
        (Held("ignore-warnings"), ""),
        (HeldText("proc-title-template", ProcessTitle.Check), "{title} {listen-addr} {server-mode}"),

        // How Redis Cluster finds its nodes and moves them. Here that is decided by the sentinels.
        (HeldYesNo("cluster-allow-replica-migration"), "yes"),
        (HeldNumber("cluster-announce-bus-port", 0, PortMax), "0"),
        (Held("cluster-announce-ip"), ""),
        (HeldNumber("cluster-announce-port", 0, PortMax), "0"),
        (HeldNumber("cluster-announce-tls-port", 0, PortMax), "0"),
        (HeldMemory("cluster-link-sendbuf-limit", 0), "0"),
        (HeldNumber("cluster-migration-barrier", 0, int.MaxValue), "1"),
        (HeldNumber("cluster-replica-validity-factor", 0, int.MaxValue, alias: "cluster-slave-validity-factor"), "10"),

        // What Redis lets change and is always so here.
        (Always(HeldYesNo("aof-disable-auto-gc")), "no"),
        (Always(HeldOneOf("oom-score-adj", ["no", "yes", "relative", "absolute"])), "no"),
        (Always(HeldText("oom-score-adj-values", CheckScores)), "0 200 800"),
        (Always(HeldOneOf("repl-diskless-load", ["disabled", "on-empty-db", "swapdb"])), "swapdb"),
        (Always(HeldYesNo("replica-ignore-disk-write-errors")), "yes"),
        (Always(HeldYesNo("tls-cluster")), "no"),
        (Always(Held("tls-dh-params-file")), ""),
        (Always(HeldYesNo("tls-prefer-server-ciphers")), "no"),
        (Always(HeldNumber("tls-session-cache-size", 0, int.MaxValue)), "20480"),
        (Always(HeldNumber("tls-session-cache-timeout", 0, int.MaxValue)), "300"),

        // What Redis only reads at its start.
        (HeldYesNo("always-show-logo", isFixed: true), "no"),
        (Held("aof_rewrite_cpulist", isFixed: true), ""),
        (Held("bgsave_cpulist", isFixed: true), ""),
        (Held("bio_cpulist", isFixed: true), ""),
        (Held("cluster-config-file", isFixed: true), "nodes.conf"),
        (HeldNumber("cluster-port", 0, PortMax, isFixed: true), "0"),
        (HeldYesNo("daemonize", isFixed: true), "no"),
        (HeldYesNo("disable-thp", isFixed: true), "no"),
        (HeldOneOf("enable-module-command", ["no", "yes", "local"], isFixed: true), "no"),
        (HeldNumber("io-threads", 1, 128, isFixed: true), "1"),
        (HeldYesNo("io-threads-do-reads", isFixed: true), "no"),
        (Held("pidfile", isFixed: true), ""),
        (Held("server_cpulist", isFixed: true), ""),
        (HeldYesNo("set-proc-title", isFixed: true), "no"),
        (HeldNumber("socket-mark-id", 0, uint.MaxValue, isFixed: true), "0"),
        (HeldOneOf("supervised", ["upstart", "systemd", "auto", "no"], isFixed: true), "no"),
    ];

    /// <summary>The parameters.</summary>
    public static IEnumerable<ConfigParameter> All => Table.Select(row => row.Parameter.WithoutEffect());

    /// <summary>Their values at the start, by name.</summary>
    public static IEnumerable<KeyValuePair<string, string>> Values => Table.Select(row => KeyValuePair.Create(row.Parameter.Name, row.Value));

    private static string? CheckScores(string text)
    {
        string[] scores = text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return scores.Length != 3 ? "wrong number of arguments"
            : scores.All(score => int.TryParse(score, out int value) && value is >= -ScoreMax and <= ScoreMax) ? null
            : $"Invalid oom-score-adj-values, elements must be between -{ScoreMax} and {ScoreMax}.";
    }

    /// <summary>A parameter that can only be set to the value that it has; what Redis would not take at all is refused as there.</summary>
    private static ConfigParameter Always(ConfigParameter ofRedis) =>
        new(
            ofRedis.Name,
            null,
            isFixed: false,
            s => s.Held[ofRedis.Name],
            (s, v) => v.Equals(s.Held[ofRedis.Name], StringComparison.OrdinalIgnoreCase) ? null : ofRedis.Change(new ServerSettings(), v) ?? $"it is always '{s.Held[ofRedis.Name]}' here")
        {
            HasOneValue = true,
            CheckAsRedis = v => ofRedis.Change(new ServerSettings(), v),
        };
}
