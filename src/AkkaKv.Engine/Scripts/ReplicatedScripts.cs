using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Scripts;

/// <summary>
/// Replicates the scripts that routed clients call by SHA-1, so that they still exist on the new master after a planned failover. Scripts of direct clients are
/// not replicated, as in Redis 7: those clients are disconnected at a failover, and their libraries then reload the scripts.
/// </summary>
internal sealed class ReplicatedScripts(CommandEngine engine)
{
    /// <summary>
    /// Only this many scripts from EVAL are replicated before a client calls them by SHA-1. An application that generates a new script for each call never
    /// uses EVALSHA, so it does not need them replicated.
    /// </summary>
    private const int EvalScriptsMax = 1_000;

    /// <summary>The most bytes of scripts from EVAL that a slot move sends. Its target cannot tell them from loaded scripts, and never evicts them.</summary>
    private const long MovedEvalBytesMax = 1024 * 1024;

    private readonly CommandRow _load = engine.Table.FindServed("script|load"u8)!;
    private readonly CommandRow _flush = engine.Table.FindServed("script|flush"u8)!;
    private int _evaluatedCount;

    /// <summary>
    /// Tells a replica that it may evict a script. It is sent with the SHA-1 as <c>REPLCONF capa</c>, whose unknown values Redis and earlier releases ignore.
    /// </summary>
    private static ReadOnlySpan<byte> EvictableMark => "eval-script "u8;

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
        if (by.IsRouted && engine.MaySendToReplicas)
        {
            Send("SCRIPT"u8.ToArray(), "FLUSH"u8.ToArray());
        }
    }

    /// <summary>Sends all Lua scripts that are marked for replication to the replicas again.</summary>
    public void ResendAll()
    {
        foreach (CachedScript script in engine.Scripts.Cache.All)
        {
            if (script.IsShared)
            {
                Send(script);
            }
        }
    }

    /// <summary>The source code of the replicated Lua scripts. A slot move sends them to the target shard, because clients will call them there next.</summary>
    public IEnumerable<byte[]> GetSources()
    {
        ScriptCache cache = engine.Scripts.Cache;
        long bytes = 0;
        var recent = cache.Evictable.Reverse().Where(script => script.IsShared).TakeWhile(script => (bytes += script.Bytes) <= MovedEvalBytesMax);
        return [.. cache.All.Where(script => script is { IsShared: true, Use: null }).Concat(recent).Select(script => script.Source)];
    }

    /// <summary>Handles the master's <see cref="EvictableMark"/>. Returns false for any other REPLCONF.</summary>
    public bool TryTakeMark(ClientSession session, in RequestArguments request)
    {
        if (session.Kind != SessionKind.Master || request.Count != 3 || !request[2].StartsWith(EvictableMark))
        {
            return false;
        }

        if (engine.Scripts.Cache.Find(request[2][EvictableMark.Length..]) is { } script)
        {
            engine.Scripts.Cache.MakeEvictable(script);
        }

        return true;
    }

    private static bool NeedsSharing(ClientSession by) => by.IsRouted || by.Import is not null || by.Kind == SessionKind.Master;

    private void Share(ClientSession by, CachedScript script)
    {
        if (by.Kind == SessionKind.Master)
        {
            script.IsShared = true;
        }
        else if (engine.MaySendToReplicas)
        {
            script.IsShared = true;
            Send(script);
        }
    }

    private void Send(CachedScript script)
    {
        Send("SCRIPT"u8.ToArray(), "LOAD"u8.ToArray(), script.Source);
        if (script.Use is not null)
        {
            Send("REPLCONF"u8.ToArray(), "capa"u8.ToArray(), [.. EvictableMark, .. script.Digits]);
        }
    }

    private void Send(params byte[][] request) => engine.Propagation.SendToReplicas(new OwnedRequestArguments(request).View);
}
