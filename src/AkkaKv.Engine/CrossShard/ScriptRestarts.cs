using AkkaKv.Definitions;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.Scripts;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard;

/// <summary>Plans a request again after its script has reached further undeclared keys in a round.</summary>
internal sealed class ScriptRestarts(
    BlockedSessions waiting, CrossShardStatistics roundStatistics, RoundSteps roundSteps, CrossShardPlanner.Factory createPlanner)
{
    /// <summary>A script needs one run for each key whose name it finds in a key of another shard. One that makes names up would run for ever.</summary>
    private const int RunsMax = 32;

    private const string Remedy = "Declare the key in KEYS, give the keys a common hash tag, or add a placement rule for their prefix";

    /// <summary>
    /// Begins a request again after its <see cref="TentativeRun"/>. Returns it if its round should keep its locks and add the missed keys; otherwise the
    /// request is dispatched anew. Without those locks, the counter or list from which a script takes a key's name could change before every run.
    /// </summary>
    public BlockedOnShards? Repeat(BlockedOnShards wait, UndeclaredKeys missed)
    {
        if (!wait.IsCurrent)
        {
            return null;
        }

        if (wait.Plan.Undeclared is { } earlier)
        {
            missed.Add(earlier);
        }

        roundStatistics.Retries++;
        BlockedOnShards next = wait with { Plan = createPlanner(wait.Session, missed).Plan(wait.Plan.Row, wait.Request.View) };
        waiting.Remove(wait.Session);
        wait.Session.Blocked = next;
        waiting.Add(wait.Session);
        if (missed.Refusal is { } refusal)
        {
            next.Error = new(ErrorKind.NotExecuted, refusal);
        }
        else if (missed.Runs >= RunsMax)
        {
            next.Error = new(ErrorKind.NotExecuted, $"ERR Script still reached a further undeclared key in its run {RunsMax}, and nothing was executed: "
                + $"'{CommonErrorReplies.Shown(missed.Keys.LastOrDefault([]))}' is on another shard. {Remedy}");
        }
        else if (wait.Plan.Kind != LockKind.Read && next.Plan.Shards.Keys.ToHashSet().IsSupersetOf(wait.Plan.Shards.Keys))
        {
            return next;
        }

        roundSteps.Resume(next);
        return null;
    }
}
