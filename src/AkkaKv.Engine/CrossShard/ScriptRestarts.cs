using AkkaKv.Definitions;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.Scripts;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard;

/// <summary>Plans a request again after its run in a round has missed keys, or the replies of other shards.</summary>
internal sealed class ScriptRestarts(
    BlockedSessions waiting, CrossShardStatistics roundStatistics, RoundSteps roundSteps, CrossShardPlanner.Factory createPlanner)
{
    /// <summary>About the memory that a locked key takes, beside its name.</summary>
    private const int KeyBytes = 128;

    /// <summary>A script that makes its keys' names up would run for ever.</summary>
    private const int StallsMax = 40;

    /// <summary>
    /// After so many runs for keys that it had locked, or so many stalls, a script gets copies of its keys. It then needs runs only for further keys.
    /// </summary>
    private const int RunsWithCallsMax = 256, StallsWithCallsMax = 8;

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

        RemoteCalls calls = wait.Plan.Calls!;
        if (wait.Plan.Undeclared is { } earlier)
        {
            missed.Add(earlier, calls.HasKeptLocks);
        }

        roundStatistics.Retries++;
        if (calls.IsFull || (!calls.CopiesAll && (missed.RunsForReplies >= RunsWithCallsMax || missed.Stalls >= StallsWithCallsMax)))
        {
            calls.CopyAll();
        }

        CrossShardPlanner planner = createPlanner(wait.Session, missed, calls);
        BlockedOnShards next = wait with
        {
            Plan = wait.Plan.Bundle is { } bundle ? planner.PlanBundle(bundle) : planner.Plan(wait.Plan.Row, wait.Request.View),
        };
        waiting.Remove(wait.Session);
        wait.Session.Blocked = next;
        waiting.Add(wait.Session);
        if (missed.Refusal is { } refusal)
        {
            next.Error = new(ErrorKind.NotExecuted, refusal);
        }
        else if (BundleAdmission.IsBetterSingly(next.Plan))
        {
            next.Error = RoundErrors.Unavailable;
        }
        else if (missed.Keys.Sum(key => KeyBytes + key.LongLength) > CrossShardPlanner.BytesMax)
        {
            next.Error = new(ErrorKind.NotExecuted, "CROSSSLOT The locks of a script with keys on several shards exceed 128 MB; use fewer keys at a time");
        }
        else if (missed.Stalls >= StallsMax)
        {
            next.Error = new(ErrorKind.NotExecuted, $"ERR Script still reached a further undeclared key in its run {missed.Runs}, and nothing was "
                + $"executed: '{CommonErrorReplies.Shown(missed.Keys.LastOrDefault([]))}' is on another shard. {Remedy}");
        }
        else if (wait.Plan.Kind != LockKind.Read && next.Plan.Shards.Keys.ToHashSet().IsSupersetOf(wait.Plan.Shards.Keys))
        {
            return next;
        }

        roundSteps.Resume(next);
        return null;
    }
}
