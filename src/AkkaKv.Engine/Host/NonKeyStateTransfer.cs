using AkkaKv.Definitions.Access;
using AkkaKv.Engine.Access;
using AkkaKv.Engine.Execution;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.Host;

/// <summary>
/// Exports and imports the state other than keys (users, functions, scripts and settings) for files, replicas and other shards.
/// </summary>
public sealed class NonKeyStateTransfer(CommandEngine engine)
{
    /// <summary>The passwords set in the node's configuration.</summary>
    public ConfiguredPasswords Passwords { get; } = new(engine);

    /// <summary>The current users in ACL file format, one line "user NAME rules" each; each character is one byte.</summary>
    public string GetUserLines() => AclFile.Format(engine.Access);

    /// <summary>The source of all function libraries, for a file or a replica.</summary>
    public IReadOnlyList<byte[]> GetFunctionLibraries() => [.. engine.Scripts.Functions.All.Select(library => library.Code)];

    /// <summary>The source of the scripts that routers' clients run with EVALSHA, to be sent to a shard that takes over slots.</summary>
    public IEnumerable<byte[]> GetSharedScripts() => engine.Scripts.Shared.GetSources();

    /// <summary>The commands that give a new shard the cluster-wide users and settings.</summary>
    public IEnumerable<byte[][]> GetShardSettings() => engine.ShardSettings.GetRequests(forOtherShard: true);

    /// <summary>Replaces all function libraries, outside of any command. Returns null, or the error in a library, in which case nothing changes.</summary>
    public string? ReplaceFunctionLibraries(IReadOnlyList<byte[]> libraries) => LoadFunctionLibraries(libraries, keepsOthers: false, replaces: false);

    /// <summary>Loads function libraries, outside of any command. Returns an error, or null.</summary>
    /// <param name="libraries">The libraries' source code.</param>
    /// <param name="keepsOthers">Whether existing libraries are kept.</param>
    /// <param name="replaces">Whether a library replaces an existing one of the same name.</param>
    public string? LoadFunctionLibraries(IReadOnlyList<byte[]> libraries, bool keepsOthers, bool replaces) =>
        engine.Scripts.Functions.LoadAll(libraries, keepsOthers, replaces, out _);

    /// <summary>The records that rebuild the state that records have built. Call it in the turn in which a snapshot begins.</summary>
    public IReadOnlyList<StreamRecord> GetRecords() =>
        [.. engine.Scripts.Shared.GetRecords(), .. engine.Results.GetRecords(), .. engine.CrossShard.Records.GetRecords(), .. engine.Placement.GetRecords()];

    /// <summary>Replaces the state that records have built by that of a snapshot.</summary>
    public void ReplaceRecords(IReadOnlyList<StreamRecord> records)
    {
        const int warning = 3;
        engine.Scripts.Shared.ForgetRecords();
        engine.Results.ForgetRecords();
        engine.CrossShard.Records.Clear();
        if (records.All(record => record.Placement is null))
        {
            engine.Placement.Apply(new PlacementState());
        }

        foreach (StreamRecord record in records)
        {
            // A script may not fit into this node's memory for scripts. That must not keep the keys from loading, and a router loads it again.
            if (StreamRecordHandler.ApplyState(engine.Scripts.Shared, engine.Results, engine.CrossShard.Records, engine.Placement, record) is { } error)
            {
                engine.Server.Log(warning, $"A record of the loaded data ({record.KindCase}) is left out: {error}");
            }
        }
    }
}
