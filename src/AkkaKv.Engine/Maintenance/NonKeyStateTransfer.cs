using AkkaKv.Definitions.Access;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.CrossShard;
using AkkaKv.Engine.Dispatch;
using AkkaKv.Engine.Feeds;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Placement;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.Scripts;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.Maintenance;

/// <summary>
/// Exports and imports the state other than keys (users, functions, scripts and settings) for files, replicas and other shards.
/// </summary>
public sealed class NonKeyStateTransfer
{
    private readonly IServerControl _server;
    private readonly AccessControl _access;
    private readonly FunctionLibraries _functions;
    private readonly ReplicatedScripts _sharedScripts;
    private readonly RouterResults _results;
    private readonly ShardSettings _shardSettings;
    private readonly ShardPlacement _placement;
    private readonly RoundRecords _roundRecords;
    private readonly FeedOutboxes _outboxes;
    private readonly PendingCatalogWrites _catalogWrites;

    internal NonKeyStateTransfer(
        IServerControl server, AccessControl access, FunctionLibraries functions, ReplicatedScripts sharedScripts, RouterResults results,
        ConfiguredPasswords configuredPasswords, ShardSettings shardSettings, ShardPlacement placement, RoundRecords roundRecords, FeedOutboxes outboxes,
        PendingCatalogWrites catalogWrites)
    {
        _server = server;
        _access = access;
        _functions = functions;
        _sharedScripts = sharedScripts;
        _results = results;
        _shardSettings = shardSettings;
        _placement = placement;
        _roundRecords = roundRecords;
        _outboxes = outboxes;
        _catalogWrites = catalogWrites;
        Passwords = configuredPasswords;
    }

    /// <summary>The passwords set in the node's configuration.</summary>
    public ConfiguredPasswords Passwords { get; }

    /// <summary>The current users in ACL file format, one line "user NAME rules" each; each character is one byte.</summary>
    public string GetUserLines() => AclFile.Format(_access);

    /// <summary>The source of all function libraries, for a file or a replica.</summary>
    public IReadOnlyList<byte[]> GetFunctionLibraries() => [.. _functions.All.Select(library => library.Code)];

    /// <summary>The source of the scripts that routers' clients run with EVALSHA, to be sent to a shard that takes over slots.</summary>
    public IEnumerable<byte[]> GetSharedScripts() => _sharedScripts.GetSources();

    /// <summary>The commands that give a new shard the cluster-wide users and settings.</summary>
    public IEnumerable<byte[][]> GetShardSettings() => _shardSettings.GetRequests(forOtherShard: true);

    /// <summary>Replaces all function libraries, outside of any command. Returns null, or the error in a library, in which case nothing changes.</summary>
    public string? ReplaceFunctionLibraries(IReadOnlyList<byte[]> libraries) => LoadFunctionLibraries(libraries, keepsOthers: false, replaces: false);

    /// <summary>Loads function libraries, outside of any command. Returns an error, or null.</summary>
    /// <param name="libraries">The libraries' source code.</param>
    /// <param name="keepsOthers">Whether existing libraries are kept.</param>
    /// <param name="replaces">Whether a library replaces an existing one of the same name.</param>
    public string? LoadFunctionLibraries(IReadOnlyList<byte[]> libraries, bool keepsOthers, bool replaces) =>
        _functions.LoadAll(libraries, keepsOthers, replaces, out _);

    /// <summary>The records that rebuild the state that records have built. Call it in the turn in which a snapshot begins.</summary>
    public IReadOnlyList<StreamRecord> GetRecords() =>
        [.. _sharedScripts.GetRecords(), .. _results.GetRecords(), .. _roundRecords.GetRecords(), .. _placement.GetRecords(),
            .. _catalogWrites.GetRecords(), .. _outboxes.GetRecords()];

    /// <summary>Replaces the state that records have built by that of a snapshot.</summary>
    public void ReplaceRecords(IReadOnlyList<StreamRecord> records)
    {
        const int warning = 3;
        _sharedScripts.ForgetRecords();
        _results.ForgetRecords();
        _roundRecords.Clear();
        _outboxes.Clear();
        _catalogWrites.ForgetRecords();
        if (records.All(record => record.Placement is null))
        {
            _placement.Apply(new PlacementState());
        }

        foreach (StreamRecord record in records)
        {
            // A script may not fit into this node's memory for scripts. That must not keep the keys from loading, and a router loads it again.
            if (StreamRecordHandler.ApplyState(_sharedScripts, _results, _roundRecords, _placement, _outboxes, _catalogWrites, record) is { } error)
            {
                _server.Log(warning, $"A record of the loaded data ({record.KindCase}) is left out: {error}");
            }
        }
    }
}
