using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Storage;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.Scripts;

/// <summary>
/// Replicates the scripts that routed clients call by SHA-1, so that they still exist on the new master after a planned failover. Scripts of direct clients are
/// not replicated, as in Redis 7: those clients are disconnected at a failover, and their libraries then reload the scripts.
/// </summary>
internal sealed class ReplicatedScripts(
    IReplicationControl replication, WriteAuthority authority, CommandEffects effects, LazyFree lazyFree, ScriptCache scriptCache)
{
    /// <summary>
    /// Only this many scripts from EVAL are replicated before a client calls them by SHA-1. An application that generates a new script for each call never
    /// uses EVALSHA, so it does not need them replicated.
    /// </summary>
    private const int EvalScriptsMax = 1_000;

    /// <summary>The most bytes of scripts from EVAL that a slot move sends. Its target cannot tell them from loaded scripts, and never evicts them.</summary>
    private const long MovedEvalBytesMax = 1024 * 1024;

    private readonly CommandRow _load = CommandTable.Default.FindServed("script|load"u8)!;
    private readonly CommandRow _flush = CommandTable.Default.FindServed("script|flush"u8)!;
    private int _evaluatedCount;

    private bool UsesRecords => replication.FeatureLevel >= FeatureLevels.StreamRecords;

    /// <summary>Whether the command is SCRIPT LOAD or SCRIPT FLUSH, which change the shard's replicated scripts when they are sent through a router.</summary>
    public bool Has(CommandRow row) => row == _load || row == _flush;

    /// <summary>Replicates a script that was loaded or called by SHA-1, if the client needs it to survive a failover.</summary>
    public void Used(ClientSession by, CachedScript script)
    {
        if (!script.IsShared && NeedsSharing(by))
        {
            Share(by, script);
        }
    }

    /// <summary>Sends a script that EVAL has just compiled to the replicas, if the client relies on the script still being cached after a failover.</summary>
    public void Evaluated(ClientSession by, CachedScript script)
    {
        if (NeedsSharing(by) && _evaluatedCount < EvalScriptsMax)
        {
            _evaluatedCount++;
            Share(by, script);
        }
    }

    /// <summary>Sends a SCRIPT FLUSH that arrived through a router on to the replicas.</summary>
    public void Flushed(ClientSession by)
    {
        _evaluatedCount = 0;
        if (!by.IsRouted || !authority.MaySendToReplicas)
        {
            return;
        }

        if (UsesRecords)
        {
            effects.PropagateRecord(new() { ScriptsFlushed = true });
        }
        else
        {
            ScriptsAsCommands.SendFlush(effects);
        }
    }

    /// <summary>Sends the shared scripts that no record has carried, because a replica that attaches may have missed them.</summary>
    public void SendUnrecorded()
    {
        foreach (CachedScript script in scriptCache.All.Where(script => script is { IsShared: true, IsRecorded: false }))
        {
            Send(script);
            effects.Flush();
        }
    }

    /// <summary>The records that rebuild the recorded scripts, in the order of their eviction.</summary>
    public IEnumerable<StreamRecord> GetRecords() =>
        scriptCache.All.Where(script => script.Use is null).Concat(scriptCache.Evictable).Where(script => script.IsRecorded).Select(RecordOf);

    /// <summary>Call it before the records of another history are applied. The scripts stay cached, but that history may lack them.</summary>
    public void ForgetRecords()
    {
        foreach (CachedScript script in scriptCache.All)
        {
            script.IsRecorded = false;
        }
    }

    /// <summary>Caches the script of a record. Returns the error, or null.</summary>
    public string? Apply(SharedScript record)
    {
        ScriptDigest digest = ScriptDigest.Of(record.Source.Span);
        string? error = null;
        if ((scriptCache.Find(digest) ?? scriptCache.Add(digest, record.Source.Span, isEvictable: false, out error)) is not { } script)
        {
            return error;
        }

        scriptCache.Keep(script);
        (script.IsShared, script.IsRecorded) = (true, true);
        if (record.IsEvictable)
        {
            scriptCache.MakeEvictable(script);
        }

        return null;
    }

    /// <summary>Removes all scripts, as the master has done.</summary>
    public void ApplyFlush()
    {
        int count = scriptCache.Count;
        _evaluatedCount = 0;
        if (scriptCache.Clear() is { } lua)
        {
            lazyFree.FreeInBackground(lua, count);
        }
    }

    /// <summary>The source code of the replicated Lua scripts. A slot move sends them to the target shard, because clients will call them there next.</summary>
    public IEnumerable<byte[]> GetSources()
    {
        long bytes = 0;
        var recent = scriptCache.Evictable.Reverse().Where(script => script.IsShared).TakeWhile(script => (bytes += script.Bytes) <= MovedEvalBytesMax);
        return [.. scriptCache.All.Where(script => script is { IsShared: true, Use: null }).Concat(recent).Select(script => script.Source)];
    }

    private static StreamRecord RecordOf(CachedScript script) =>
        new() { Script = new() { Source = UnsafeByteOperations.UnsafeWrap(script.Source), IsEvictable = script.Use is not null } };

    private static bool NeedsSharing(ClientSession by) => by.IsRouted || by.Import is not null || by.Kind == SessionKind.Master;

    private void Share(ClientSession by, CachedScript script)
    {
        if (by.Kind == SessionKind.Master)
        {
            script.IsShared = true;
        }
        else if (authority.MaySendToReplicas)
        {
            script.IsShared = true;
            Send(script);
        }
    }

    private void Send(CachedScript script)
    {
        if (UsesRecords)
        {
            script.IsRecorded = true;
            effects.PropagateRecord(RecordOf(script));
        }
        else
        {
            ScriptsAsCommands.Send(effects, script);
        }
    }
}
