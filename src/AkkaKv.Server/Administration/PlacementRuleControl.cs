using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Server.Administration;

/// <summary>Lists, adds and removes placement rules. The masters carry a change out, so it also ends if this command is interrupted.</summary>
/// <param name="session">The command's connections and output.</param>
/// <param name="node">The address of any data node of the cluster.</param>
internal sealed class PlacementRuleControl(AdminSession session, HostPort node)
{
    /// <summary>Prints the rules with their slots and masters, and the running change.</summary>
    public async Task ListAsync()
    {
        List<ClusterNodesEntry> nodes = await ClusterNodesEntry.AskAsync(session, node).ConfigureAwait(false);
        RespValue state = await ReadAsync(node).ConfigureAwait(false);
        var rules = KeyPlacement.Parse($"{state.Field("learned")} {state.Field("rules")}");
        foreach (string line in rules.Rules.Select(rule => $"{rule.Prefix} {Describe(rule, nodes)}").DefaultIfEmpty("There are no placement rules."))
        {
            session.Say(line);
        }

        if (state.Field("changing") is { Length: > 0 } changing)
        {
            session.Say($"The rule '{changing}' is being changed: {Progress(state)}.");
        }
        else if (state.Field("refusal") is { Length: > 0 } refusal)
        {
            session.Say($"The last change was not made: {refusal}.");
        }
    }

    /// <summary>Adds or removes a rule, and returns once the cluster has decided.</summary>
    /// <exception cref="AdminException">The rules are not as wanted.</exception>
    public async Task ChangeAsync(string prefix, bool adds)
    {
        if (!KeyPlacement.IsValidPrefix(prefix))
        {
            throw new AdminException($"A prefix has 1 to {KeyPlacement.PrefixLengthMax} printable ASCII characters, without spaces and braces.");
        }

        List<ClusterNodesEntry> nodes = await ClusterNodesEntry.AskAsync(session, node).ConfigureAwait(false);
        HostPort master = FindMaster(nodes) ?? throw new AdminException($"{node} knows no master that is up.") { IsTransient = true };
        session.Say(adds
            ? $"Keys that begin with '{prefix}' and have no hash tag will be {Describe(PlacementRule.Parse(prefix), nodes)}. "
                + "Cluster clients will compute wrong slots for them."
            : $"Keys that begin with '{prefix}' will be placed like any others.");
        if (!session.MayChange())
        {
            return;
        }

        await session.CallAsync(master, "CLUSTER", "PLACEMENT", adds ? "ADD" : "REMOVE", prefix).ConfigureAwait(false);
        RespValue? state = null;
        bool isOver = await session.FollowAsync(async () =>
        {
            try
            {
                state = await ReadAsync(master).ConfigureAwait(false);
            }
            catch (AdminException failure) when (failure.IsTransient && session.Entrance is { } entrance)
            {
                // The rules are in the catalog, so the master's successor knows the outcome.
                HostPort other = await new MachineChoice(session, entrance.Machines).FindDataNodeAsync().ConfigureAwait(false);
                master = FindMaster(await ClusterNodesEntry.AskAsync(session, other).ConfigureAwait(false)) ?? master;
                throw;
            }

            return state.Field("changing") == prefix ? Progress(state) : null;
        }).ConfigureAwait(false);
        if (!isOver && state?.Field("stage") is "moving" or "fenced")
        {
            throw new AdminException($"The rule '{prefix}' is still being changed, and the cluster goes on by itself. akkakv status shows the moves. "
                + "CLUSTER PLACEMENT CANCEL takes the keys back.");
        }

        if (!isOver)
        {
            await session.CallAsync(master, "CLUSTER", "PLACEMENT", "CANCEL").ConfigureAwait(false);
            state = await ReadAsync(master).ConfigureAwait(false);
        }

        string done = adds ? "added" : "removed";
        if (RulesOf(state!).Contains(prefix) != adds)
        {
            string reason = !isOver ? "not every shard has answered. akkakv status shows which one is down"
                : state!.Field("refusal") is { Length: > 0 } refusal ? refusal : "another change has come between";
            throw new AdminException($"The rule '{prefix}' was not {done}: {reason}.");
        }

        session.Say($"The rule '{prefix}' is {done}.");
    }

    private static HostPort? FindMaster(List<ClusterNodesEntry> nodes) => nodes.Find(one => one is { SlotCount: > 0, IsDown: false })?.Address;

    private static IReadOnlyList<string> RulesOf(RespValue state) => KeyPlacement.Parse(state.Field("rules")).Prefixes;

    private static string Progress(RespValue state) => state.Field("stage") switch
    {
        "moving" => "moving matching keys",
        var stage => $"{stage switch { "fenced" => "switching the rules", "closed" => "refusing matching keys", _ => "looking at matching keys" }}; "
            + $"shards that are ready: {(state.Field("empty_shards") is { Length: > 0 } shards ? shards : "none yet")}",
    };

    private static string Describe(PlacementRule rule, List<ClusterNodesEntry> nodes)
    {
        int slot = rule.Slot.GetValueOrDefault();
        return $"in slot {slot}" + (nodes.Find(one => one.Owned([new SlotRange(slot, slot)]).Count > 0) is { } owner ? $", at {owner.Address}" : "")
            + (rule.IsLearned ? " (learned)" : "");
    }

    private Task<RespValue> ReadAsync(HostPort address) => session.CallAsync(address, "CLUSTER", "PLACEMENT", "LIST");
}
