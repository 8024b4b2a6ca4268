using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.CrossShard;
using AkkaKv.Engine.Placement;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.Cluster;

/// <summary>CLUSTER PLACEMENT LIST, ADD prefix, REMOVE prefix and CANCEL. A <see cref="PlacementChange"/> only begins here; LIST shows its end.</summary>
/// <remarks>
/// <para><c>KeyPlacement</c> gives a key's slot by the rules. They are one entry of the catalog, together with their running change.</para>
/// <para>Each master writes every stage into its stream (<c>ShardPlacement</c>), and scans for a matching key (<c>PlacementCheck</c>). It confirms a stage
/// once its majority has the stream up to the end of the scan. A slot move cancels a change, and a target imports only when it has the source's rules. Routers
/// learn the rules from the masters' reports (<c>PlacementRefresh</c>), and until then get <c>MOVED</c>.</para>
/// <para>A <c>RestorePoint</c> has the source's rules, which select the keys of each chain. <c>TargetMasters</c> has the target's.</para>
/// <para>akkakv cluster placement cancels a change after 45 s without progress. A running copy writes all keys again when the source's rules change.</para>
/// </remarks>
internal sealed class PlacementCommand(ShardPlacement placement, CatalogGate catalog, CrossShardTransactions crossShard)
{
    /// <summary>Answers the request. The catalog already has its change.</summary>
    public void Run(CommandContext context)
    {
        if (context.Cluster is null)
        {
            context.Reply.Error("ERR This instance has cluster support disabled"u8);
        }
        else if (context.Args.Count == 3 && context.IsWord(2, "LIST"u8))
        {
            List(context.Reply, placement.State.Generation > placement.Agreed.Generation ? placement.State : placement.Agreed);
        }
        else if (Plan(context.Args, out _) is { } error)
        {
            context.Reply.Error(error);
        }
        else
        {
            context.Reply.Ok();
        }
    }

    /// <summary>Works out the catalog's next state, which is null if the request changes nothing. Returns the error, or null.</summary>
    public string? Plan(in RequestArguments request, out PlacementState? next)
    {
        next = null;
        (bool adds, bool cancels) = (Ascii.EqualsIgnoreCase(request[2], "ADD"u8), Ascii.EqualsIgnoreCase(request[2], "CANCEL"u8));
        if (request.Count != (cancels ? 3 : 4) || !(adds || cancels || Ascii.EqualsIgnoreCase(request[2], "REMOVE"u8)))
        {
            return Encoding.ASCII.GetString(CommonErrorReplies.Syntax);
        }

        if (catalog.Host is not { TakesChanges: true } || crossShard.Peers is null)
        {
            return "ERR Placement rules need shards with a quorum, and feature level 2";
        }

        PlacementState state = placement.Agreed;
        if (cancels)
        {
            next = state.Changing.Length > 0 ? PlacementChange.Cancel(state, "the change was cancelled") : null;
            return null;
        }

        string prefix = Encoding.Latin1.GetString(request[3]);
        string? error = FindRefusal(state, prefix, adds);
        next = error is null && state.Changing.Length == 0 && state.Prefixes.Contains(prefix) != adds ? PlacementChange.Begin(state, prefix) : null;
        return error;
    }

    private static void List(ReplyWriter reply, PlacementState state)
    {
        reply.Map(5);
        reply.Field("rules"u8, string.Join(' ', state.Prefixes));
        reply.Field("changing"u8, state.Changing);
        reply.Field("stage"u8, state.Changing.Length == 0 ? "settled" : state.IsClosed ? "closed" : "surveying");
        reply.Field("empty_shards"u8, state.Changing.Length == 0 ? "" : string.Join(' ', state.EmptyShards));
        reply.Field("refusal"u8, state.Refusal);
    }

    private string? FindRefusal(PlacementState state, string prefix, bool adds)
    {
        if (!KeyPlacement.IsValidPrefix(prefix))
        {
            return $"ERR A prefix has 1 to {KeyPlacement.PrefixLengthMax} printable ASCII characters, without spaces and braces";
        }

        if (placement.State.Generation > state.Generation)
        {
            return "TRYAGAIN The catalog does not have this shard's placement rules yet";
        }

        // A request may be repeated.
        if (state.Changing.Length > 0 && (state.Changing != prefix || state.Prefixes.Contains(prefix) == adds))
        {
            return $"ERR The rule '{state.Changing}' is being changed. Wait for that, or cancel it";
        }

        return adds && !state.Prefixes.Contains(prefix) && state.Prefixes.Count >= KeyPlacement.RulesMax
            ? $"ERR A cluster has at most {KeyPlacement.RulesMax} placement rules"
            : null;
    }
}
