using System.Globalization;
using AkkaKv.Backup.Servers;
using AkkaKv.Client;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Targets;

/// <summary>The INFO and CONFIG GET values of one master of the cluster that is being restored or copied into.</summary>
internal sealed class TargetMasterInfo(ParsedInfoReply info, Dictionary<string, string> settings)
{
    private static readonly string[] DropCounters = ["expired_keys", "expired_subkeys", "evicted_keys", "rdb_last_load_keys_expired"];
    private static readonly string[] OverheadFields = ["used_memory_startup", "mem_replication_backlog", "mem_clients_normal", "used_memory_scripts"];

    /// <summary>The limits of the compact encodings. A collection beyond them takes several times the memory.</summary>
    public static IReadOnlyList<Setting<long>> EncodingSettings { get; } =
    [
        Setting.HashMaxListpackEntries, Setting.HashMaxListpackValue, Setting.SetMaxIntsetEntries, Setting.SetMaxListpackEntries,
        Setting.SetMaxListpackValue, Setting.ZsetMaxListpackEntries, Setting.ZsetMaxListpackValue,
    ];

    public string RunId => info["run_id"];

    public long UptimeMs => (long)info.Number("uptime_in_seconds") * 1000;

    public bool HasQuorum => info["quorum_standing"].Length > 0;

    /// <inheritdoc cref="IReplayTarget.HasCatalog"/>
    public bool HasCatalog => info.Number("feature_level") >= FeatureLevels.Catalog;

    public bool AllowsRulesAcrossSlots => info.Number("feature_level") >= FeatureLevels.RulesAcrossSlots;

    public bool WasPromoted => info.Number("second_repl_offset") > 0;

    /// <summary>The replication id of the master that this one has succeeded.</summary>
    public string FormerReplicationId => info["master_replid2"];

    /// <summary>Whether the master's process has ever expired or evicted any data.</summary>
    public bool HasDroppedData => DropCounters.Any(name => info.Number(name) > 0);

    public long UnixMs => (long)info.Number("server_time_usec") / 1000;

    public bool AcceptsRestores => info["restore_incomplete"].Length > 0;

    public long EvictedKeys => (long)info.Number("evicted_keys");

    public bool EvictsAnyKey => info["maxmemory_policy"].StartsWith("allkeys", StringComparison.Ordinal);

    public bool EvictsExpiringKeys => info["maxmemory_policy"] != "noeviction";

    public long MaxMemory => (long)info.Number("maxmemory");

    /// <summary>The bytes that count towards maxmemory.</summary>
    public long CountedMemory => (long)(info.Number("used_memory") - info.Number("mem_not_counted_for_evict"));

    public long MemoryWithoutKeys => (long)OverheadFields.Sum(info.Number);

    public long UnusedBacklogBytes =>
        info["repl_backlog_active"] == "1" ? (long)Math.Max(0, info.Number("repl_backlog_size") - info.Number("mem_replication_backlog")) : 0;

    public bool Imports => settings["import-mode"] == "yes";

    public int Databases { get; } = (int)ParsedInfoReply.NumberOf(settings["databases"]);

    public long ArgumentBytesMax { get; } = (long)ParsedInfoReply.NumberOf(settings["proto-max-bulk-len"]);

    public long RequestBytesMax { get; } = (long)ParsedInfoReply.NumberOf(settings["client-query-buffer-limit"]);

    /// <summary>The size to which a batch may grow. A queued transaction counts towards the limits of the client and of the server.</summary>
    public long BatchBytesMax => settings.GetValueOrDefault("maxmemory-clients", "0") != "0" ? CommandBatch.FullBytes : Math.Clamp(
        Math.Min(RequestBytesMax / 16, MaxMemory > 0 ? MaxMemory / 256 : long.MaxValue), CommandBatch.FullBytes, 16 * CommandBatch.FullBytes);

    public string MasterUser => settings["masteruser"];

    public bool HasRedisAclCategories => settings.GetValueOrDefault("acl-categories") == "redis";

    public IEnumerable<int> UsedDatabases => Enumerable.Range(0, Databases).Where(database => KeysIn(database) > 0);

    /// <summary>The number of keys on the master, including the keys that mark an unfinished restore or copy.</summary>
    public long Keys => UsedDatabases.Sum(KeysIn);

    public static async Task<TargetMasterInfo> ReadAsync(ServerConnection connection, CancellationToken stop)
    {
        var info = await connection.RequireAsync(["INFO", "server", "memory", "persistence", "stats", "replication", "keyspace"], stop);
        var settings = await connection.RequireAsync(
            ["CONFIG", "GET", "import-mode", "databases", "masteruser", "proto-max-bulk-len", "client-query-buffer-limit", "acl-categories",
                "maxmemory-clients", .. EncodingSettings.Select(setting => setting.Name)], stop);
        return new TargetMasterInfo(new ParsedInfoReply(info.Text), settings.Items.Chunk(2).ToDictionary(pair => pair[0].Text, pair => pair[1].Text));
    }

    public long ValueOf(Setting<long> setting) => (long)ParsedInfoReply.NumberOf(settings.GetValueOrDefault(setting.Name, ""));

    public long KeysIn(int database) =>
        (long)ParsedInfoReply.NumberOf(ParsedInfoReply.Parts(info[string.Create(CultureInfo.InvariantCulture, $"db{database}")]).GetValueOrDefault("keys", ""));
}
