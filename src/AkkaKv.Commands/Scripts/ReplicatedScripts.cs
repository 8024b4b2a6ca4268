using AkkaKv.Commands.Sessions;
using AkkaKv.Commands.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Scripts;

/// <summary>
/// Replicates the scripts that routed clients call by SHA-1, so that they still exist on the new master after a planned failover. Scripts of direct clients are
/// not replicated, as in Redis 7: those clients are disconnected at a failover, and their libraries then reload the scripts.
/// </summary>
internal sealed class ReplicatedScripts(CommandEngine engine)
{
    /// <summary>
    /// Scripts from EVAL are replicated only while the script cache holds at most this many. An application that generates a new script for each call never
    /// uses EVALSHA, so it does not need them replicated.
    /// </summary>
    private const int EvalScriptsMax = 1_000;

    private readonly CommandRow _load = engine.Table.FindServed("script|load"u8)!;
    private readonly CommandRow _flush = engine.Table.FindServed("script|flush"u8)!;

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
        if (NeedsSharing(by) && engine.Scripts.Cache.Count <= EvalScriptsMax)
        {
            Share(by, script);
        }
    }

    /// <summary>Sends a SCRIPT FLUSH that arrived through a router on to the replicas.</summary>
    public void Flushed(ClientSession by)
    {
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

    /// <summary>The source code of all replicated Lua scripts. A slot move sends them to the target shard, because clients will call them there next.</summary>
    public IEnumerable<byte[]> GetSources() => engine.Scripts.Cache.All.Where(script => script.IsShared).Select(script => script.Source);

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

    private void Send(CachedScript script) => Send("SCRIPT"u8.ToArray(), "LOAD"u8.ToArray(), script.Source);

    private void Send(params byte[][] request) => engine.Propagation.SendToReplicas(new OwnedRequestArguments(request).View);
}
