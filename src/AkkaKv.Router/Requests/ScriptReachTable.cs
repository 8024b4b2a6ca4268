using AkkaKv.Definitions.Table;
using AkkaKv.Router.Clients;

namespace AkkaKv.Router.Requests;

/// <summary>Whether a request's scripts use undeclared keys of other shards, as far as the router knows. Later values need more care.</summary>
internal enum ScriptReach
{
    /// <summary>Their source rules it out, or there are none. The request is pipelined with those for other shards.</summary>
    OwnShard,

    /// <summary>One could, but has not done so yet. The writes that are pipelined behind the request must take the same connection.</summary>
    OwnShardSoFar,

    /// <summary>One is new to the router. The request runs alone, so that it can be repeated if the master refuses it.</summary>
    Unknown,

    /// <summary>One has done so. The request runs alone, and the master is told that it may let the script reach any shard.</summary>
    AnyShard,
}

/// <summary>
/// Remembers which scripts reach other shards. Such a script must not run beside its client's other requests, which could use the same keys in the wrong order.
/// To hold every script to that would cost a pipeline a round trip for each, so a master refuses the first one that turns out to need it,
/// and the requests behind it. The router then repeats them in order.
/// </summary>
/// <remarks>A script is known by a hash of its text, digest or function name. A wrong entry costs time or a refusal, never the order.</remarks>
internal sealed class ScriptReachTable(ClientLoopContext loop)
{
    private const int ScriptsMax = 16 * 1024;

    private readonly Dictionary<int, ScriptReach> _byName = [];

    /// <summary>Whether a script can reach other shards at all.</summary>
    public bool IsNeeded => loop.Shards.All.Count > 1 && loop.Common.HasCatalog && loop.Shards.HasTransactions;

    /// <summary>The name of the script that a request runs; null if it runs none.</summary>
    public int? NameOf(RoutedRequest request)
    {
        if (request.Command.Row?.Has(CommandFlags.RunsScript) != true || !loop.Shards.HasSlots)
        {
            return null;
        }

        var hash = new HashCode();
        hash.AddBytes(loop.Requests.Parse(request)[1]);
        return hash.ToHashCode();
    }

    public ScriptReach Of(RoutedRequest request)
    {
        if (UsesUnnamedKeys(request) && IsNeeded)
        {
            return ScriptReach.AnyShard;
        }

        if (request.Transaction is not { } transaction)
        {
            return NameOf(request) is { } name && IsNeeded ? Of(name) : ScriptReach.OwnShard;
        }

        return !request.IsQueued && transaction.Scripts is { } names && IsNeeded ? names.Max(Of) : ScriptReach.OwnShard;
    }

    /// <summary>Asks the master about a request's script if that is new. Call it before the request is written to the connection.</summary>
    public void AskIfNew(RoutedRequest request, DedicatedConnection connection)
    {
        if ((request.Reach == ScriptReach.Unknown || request.IsQueued) && NameOf(request) is { } name && IsNeeded && Of(name) == ScriptReach.Unknown)
        {
            Ask(name, request, connection);
        }
    }

    /// <summary>Notes that a request was refused, because one of its scripts has reached another shard.</summary>
    public void NoteOtherShard(RoutedRequest request)
    {
        foreach (var name in request.Transaction?.Scripts ?? (NameOf(request) is { } own ? [own] : []))
        {
            Learn(name, ScriptReach.AnyShard);
        }
    }

    private bool UsesUnnamedKeys(RoutedRequest request) => request.Transaction is { } transaction
        ? transaction.UsesUnnamedKeys && !request.IsQueued
        : request.Command.Row is { } row && KeyspaceCommands.Sorts(row) && KeyspaceCommands.SortsByPattern(row, loop.Requests.Parse(request));

    private void Ask(int name, RoutedRequest request, DedicatedConnection connection)
    {
        // A function's source can be replaced under its name.
        if (request.Command.Action is not (RouterAction.DefineScript or RouterAction.NameScript) || connection.Link is null)
        {
            Learn(name, ScriptReach.OwnShardSoFar);
            return;
        }

        var form = request.Command.Action == RouterAction.DefineScript ? "TEXT" : "SHA";
        connection.Ask(RouterRequestBuilder.Routed("DECLARES", form, loop.Requests.Parse(request).Text(1)).View, reply =>
        {
            // An older master answers with an error.
            if (!reply.IsNull)
            {
                Learn(name, reply is { IsError: false, Integer: 1 } ? ScriptReach.OwnShard : ScriptReach.OwnShardSoFar);
            }
        });
    }

    private void Learn(int name, ScriptReach reach)
    {
        if (_byName.Count >= ScriptsMax)
        {
            _byName.Clear();
        }

        _byName[name] = Of(name) == ScriptReach.AnyShard ? ScriptReach.AnyShard : reach;
    }

    private ScriptReach Of(int name) => _byName.GetValueOrDefault(name, ScriptReach.Unknown);
}
