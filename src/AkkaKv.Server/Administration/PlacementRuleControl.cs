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
        foreach (string line in RulesOf(state).Select(prefix => $"{prefix} {Describe(prefix, nodes)}").DefaultIfEmpty("There are no placement rules."))
        {
            session.Say(line);
        }

        if (state.Field("changing") is { Length: > 0 } changing)
        {
            session.Say($"The rule '{changing}' is being {(RulesOf(state).Contains(changing) ? "removed" : "added")}: {Progress(state)}.");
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
            ? $"Keys that begin with '{prefix}' and have no hash tag will be {Describe(prefix, nodes)}. Cluster clients will compute wrong slots for them."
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

    private static string Progress(RespValue state) =>
        $"{(state.Field("stage") == "closed" ? "refusing matching keys and looking again" : "looking for matching keys")}; "
        + $"shards without any: {(state.Field("empty_shards") is { Length: > 0 } shards ? shards : "none yet")}";

    private static string Describe(string prefix, List<ClusterNodesEntry> nodes)
    {
        int slot = KeySlot.Of(System.Text.Encoding.ASCII.GetBytes(prefix));
        return $"in slot {slot}" + (nodes.Find(one => one.Owned([new SlotRange(slot, slot)]).Count > 0) is { } owner ? $", at {owner.Address}" : "");
    }

    private Task<RespValue> ReadAsync(HostPort address) => session.CallAsync(address, "CLUSTER", "PLACEMENT", "LIST");
}
