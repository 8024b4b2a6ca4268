using AkkaKv.Commands;
using AkkaKv.Commands.Search;
using AkkaKv.Engine;
using AkkaKv.Engine.Host;
using AkkaKv.Keyspace;

namespace AkkaKv.DataNode.Saving;

/// <summary>Loads the RDB file for DEBUG RELOAD. No other command runs meanwhile.</summary>
internal static class RdbReload
{
    /// <summary>Loads the RDB file instead of the engine's data, or in addition to them. Returns the error reply, or null.</summary>
    public static string? Run(RdbFileLoad load, CommandEngine engine, DebugReloadOptions options)
    {
        if (load.Load() is { } problem)
        {
            return $"ERR Error trying to load the RDB dump: {problem}";
        }

        if (!options.Flushes && !TryKeepData(engine.Store, load.Store, options.Merges))
        {
            return "ERR Error trying to load the RDB dump: a key of the file is there already, and MERGE was not given";
        }

        if (engine.Definitions.LoadFunctionLibraries(load.FunctionLibraries, keepsOthers: !options.Flushes, replaces: options.Merges) is { } wrong)
        {
            return $"ERR Error trying to load the RDB dump: {wrong}";
        }

        engine.Events.DataReplaced(engine.Server.UnixTimeMicroseconds / 1000);
        engine.Store.AdoptDetached(load.Store).Dispose();
        engine.Definitions.ReplaceRecords(load.Records);
        engine.Indexes.Replace(options.Flushes ? load.Indexes : load.Indexes.Union(IndexDefinitionSet.Of(engine.Indexes.GetDefinitionRequests())));
        return null;
    }

    /// <summary>
    /// Copies the keys that are in memory but not in the RDB file into the newly loaded data set. Returns false if a key is in both and DEBUG RELOAD was not
    /// given MERGE.
    /// </summary>
    private static bool TryKeepData(KeyValueStore present, KeyValueStore loaded, bool merges)
    {
        for (var i = 0; i < loaded.DatabaseCount; i++)
        {
            var (source, target) = (present[i], loaded[i]);
            var state = (source, target, merges, Failed: false);
            var cursor = 0ul;
            do
            {
                cursor = source.Scan(cursor, ref state, static (ref (Database Source, Database Target, bool Merges, bool Failed) it, KeyValueEntry entry) =>
                {
                    if (!it.Target.Find(entry.Key).Exists)
                    {
                        it.Source.CopyTo(entry.Key, it.Target, entry.Key);
                    }
                    else if (!it.Merges)
                    {
                        it.Failed = true;
                    }
                });
            }
            while (cursor != 0 && !state.Failed);
            if (state.Failed)
            {
                return false;
            }
        }

        return true;
    }
}
