using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.CrossShard;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Placement;
using AkkaKv.Engine.Upgrade;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.Cluster;

/// <summary>CLUSTER PLACEMENT LIST, ADD prefix, REMOVE prefix and CANCEL. A <see cref="PlacementChange"/> only begins here; LIST shows its end.</summary>
/// <remarks>
/// <para><c>KeyPlacement</c> gives a key's slot by the rules. They are one entry of the catalog, together with their running change.</para>
/// <para>Each master writes every stage into its stream (<c>ShardPlacement</c>), and does its part (<c>PlacementCheck</c>). Keys reach another shard in
/// ordinary slot moves (<c>PlacementPlanner</c>). Routers learn the rules from the masters' reports (<c>PlacementRefresh</c>).</para>
/// <para>A <c>RestorePoint</c> has the source's rules, which select the keys of each chain. <c>TargetMasters</c> has the target's.</para>
/// </remarks>
internal sealed class PlacementCommand(ShardPlacement placement, CatalogGate catalog, CrossShardTransactions crossShard, IReplicationControl replication)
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
            const string Reason = "the change was cancelled";
            next = state.Changing.Length > 0 ? EmptyPrefixChange.Cancel(state, Reason)
                : state.Change is { } change && !change.Goal.Equals(change.Origin) ? PlacementChange.Cancel(state, Reason)
                : null;
            return null;
        }

        string prefix = Encoding.Latin1.GetString(request[3]);
        string? error = FindRefusal(state, prefix, adds);
        next = error is null && PlacementChange.ChangingPrefixes(state).Length == 0 ? Begin(state, prefix, adds) : null;
        return error;
    }

    private static void List(ReplyWriter reply, PlacementState state)
    {
        KeyPlacement rules = PlacementChange.SettledRules(state);
        reply.Map(6);
        reply.Field("rules"u8, string.Join(' ', rules.Prefixes));
        reply.Field("changing"u8, PlacementChange.ChangingPrefixes(state));
        reply.Field("stage"u8, state switch
        {
            { Change.Stage: RuleChangeStage.Moving } => "moving",
            { Change.Stage: RuleChangeStage.Fenced } => "fenced",
            { IsClosed: true } => "closed",
            { Change: null, Changing: "" } => "settled",
            _ => "surveying",
        });
        reply.Field("empty_shards"u8, string.Join(' ', state.Change?.Shards ?? (state.Changing.Length > 0 ? state.EmptyShards : [])));
        reply.Field("refusal"u8, state.Refusal);
        reply.Field("learned"u8, string.Join(' ', rules.Rules.Where(rule => rule.IsLearned)));
    }

    /// <summary>Returns null if the rules are as wanted. Adding a learned rule makes it the operator's.</summary>
    private PlacementState? Begin(PlacementState state, string prefix, bool adds)
    {
        var rules = new KeyPlacement(state.Rules);
        PlacementRule? present = rules.Rules.FirstOrDefault(rule => rule.Prefix == prefix);
        if (adds ? present is { IsLearned: false } : present is null)
        {
            return null;
        }

        if (replication.FeatureLevel < FeatureLevels.LivePlacement && state.RulesSince == 0)
        {
            return EmptyPrefixChange.Begin(state, prefix);
        }

        var goal = new KeyPlacement([.. rules.Rules.Where(rule => rule != present), .. adds ? [PlacementRule.Parse(prefix)] : (PlacementRule[])[]]);
        PlacementState next = PlacementChange.Begin(state, goal, isLearned: false);
        next.Declined.Clear();
        next.Declined.AddRange(state.Declined.Except([prefix]).Concat(!adds && present!.IsLearned ? [prefix] : []).TakeLast(KeyPlacement.RulesMax));
        return next;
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
        string changing = PlacementChange.ChangingPrefixes(state);
        bool isAdding = state.Change?.Goal.Contains(prefix) ?? !state.Rules.Contains(prefix);
        if (changing.Length > 0 && (changing != prefix || isAdding != adds || state.Change is { IsLearned: true }))
        {
            return $"ERR The rule '{changing}' is being changed. Wait for that, or cancel it";
        }

        IReadOnlyList<string> prefixes = PlacementChange.SettledRules(state).Prefixes;
        return adds && !prefixes.Contains(prefix) && prefixes.Count >= KeyPlacement.RulesMax
            ? $"ERR A cluster has at most {KeyPlacement.RulesMax} placement rules"
            : null;
    }
}
