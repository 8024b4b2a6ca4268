using AkkaKv.Proof.Transactions;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads.Scenarios;

/// <summary>
/// An operator who adds and removes placement rules for the keys that the clients of <see cref="TransactionWorkload"/> are about to create. So each change
/// races with a first write, which the history would show as lost if the key ended up at the wrong shard. In some worlds the rules also match keys
/// that are in use, and lie within each other.
/// </summary>
internal sealed class PlacementRuleChanger(WorkloadContext context, SimulationRandom random, Func<TransactionPlanner> planner)
{
    private const long MeanPauseMs = 2_000;

    private readonly HashSet<string> _seen = [];
    private string[] _rules = [];

    /// <summary>The number of rules that have been in force.</summary>
    public int Added => _seen.Count;

    public void Start() => context.Repeat(random, MeanPauseMs, next =>
    {
        if (!context.ChangesRules)
        {
            next();
            return;
        }

        var link = context.NewLink(random.Pick([.. context.Target.Routers]));
        string[] change = context.Options.ChangesRulesOfUsedKeys ? DrawLiveChange()
            : _rules.Length > 0 && random.Chance(0.4) ? ["REMOVE", _rules[^1]]
            : random.Chance(0.1) ? ["CANCEL"]
            : ["ADD", planner().PrefixOfFutureKey((int)random.Between(0, 6))];
        context.Trace.Note("operator", $"sends CLUSTER PLACEMENT {string.Join(' ', change)}");
        link.Call(["CLUSTER", "PLACEMENT", .. change], context.Options.TimeoutMaxMs, _ => link.Call(["CLUSTER", "PLACEMENT", "LIST"],
            context.Options.TimeoutMaxMs, state =>
            {
                _rules = state is { IsError: false } ? state.Field("rules").Split(' ', StringSplitOptions.RemoveEmptyEntries) : _rules;
                _seen.UnionWith(_rules);
                link.Close();
                next();
            }));
    });

    private string[] DrawLiveChange()
    {
        var newest = planner().PrefixOfFutureKey(0);
        var prefix = random.Pick("ruled", "ledger:", "ledger:1", newest[..(newest.IndexOf(':') + 1)], newest[..^1], planner().PrefixOfFutureKey(-1));
        return random.Chance(0.1) ? ["CANCEL"]
            : _rules.Length > 0 && random.Chance(0.4) ? ["REMOVE", random.Pick(_rules)]
            : [_rules.Contains(prefix) ? "REMOVE" : "ADD", prefix];
    }
}
