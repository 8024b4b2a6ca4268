using AkkaKv.Commands.Access;
using AkkaKv.Commands.Search;

namespace AkkaKv.Commands.Host;

/// <summary>What operators and clients have defined beside the keys (users, functions, scripts, search indexes and settings), in the forms that files, replicas and other shards take.</summary>
public sealed class Definitions(CommandEngine engine)
{
    /// <summary>The passwords of the configuration.</summary>
    public ConfiguredPasswords Passwords { get; } = new(engine);

    /// <summary>The users as they are now, in lines of "user NAME rules", as a file of users has them; each character is one byte.</summary>
    public string GetUserLines() => AclFile.Format(engine.Access);

    /// <summary>The texts of all libraries of functions, for a file or a replica.</summary>
    public IReadOnlyList<byte[]> GetFunctionLibraries() => [.. engine.Scripts.Functions.All.Select(library => library.Code)];

    /// <summary>The scripts that clients of routers call by their digests, for a shard that takes over slots.</summary>
    public IEnumerable<byte[]> GetSharedScripts() => engine.Scripts.Shared.GetSources();

    /// <summary>Requests by which a new shard gets the users and settings that were set for all shards.</summary>
    public IEnumerable<byte[][]> GetShardSettings() => engine.ShardSettings.GetRequests(forOtherShard: true);

    /// <summary>
    /// Loads libraries of functions in the place of those that there are, outside of any command. Returns what is wrong with one, in which case everything is as it was, or null.
    /// </summary>
    public string? ReplaceFunctionLibraries(IReadOnlyList<byte[]> libraries) => LoadFunctionLibraries(libraries, keepsOthers: false, replaces: false);

    /// <summary>The same, beside those that there are.</summary>
    /// <param name="libraries">Their texts.</param>
    /// <param name="keepsOthers">Whether those stay that there are.</param>
    /// <param name="replaces">Whether one takes the place of one of its name.</param>
    public string? LoadFunctionLibraries(IReadOnlyList<byte[]> libraries, bool keepsOthers, bool replaces) => engine.Scripts.Functions.LoadAll(libraries, keepsOthers, replaces, out _);

    /// <summary>Puts the search indexes of loaded data in the place of those that there are, outside of any command, and logs what could not be taken over.</summary>
    public void ReplaceIndexes(IndexSet indexes)
    {
        foreach (string loss in indexes.Losses.Concat(engine.Indexes.ReplaceDefinitions(indexes.Requests).Select(problem => $"A search index is left out: {problem}")))
        {
            engine.Server.Log(3, loss);
        }
    }
}
