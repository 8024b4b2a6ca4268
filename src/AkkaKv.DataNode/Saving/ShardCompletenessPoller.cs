using AkkaKv.Cluster;
using AkkaKv.Network;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Saving;

/// <summary>
/// Repeatedly queries the other quorum members and the current master for their replication state, until the answers prove that those nodes have every
/// acknowledged write (<see cref="ShardCompletenessCheck"/>) or a timeout expires.
/// </summary>
/// <param name="machine">The node's clock, timers and network.</param>
/// <param name="own">This node's name and the members of its shard's quorum.</param>
/// <param name="shard">Returns this node's current cluster id, shard name and master. May be called on any thread.</param>
/// <param name="others">Asks one quorum member for its replication state.</param>
/// <param name="done">Called once, on any thread, with whether the other nodes have every acknowledged write.</param>
/// <param name="cancellation">Stops asking the other quorum members before the next round.</param>
internal sealed class ShardCompletenessPoller(
    MachineServices machine, QuorumReport own, Func<StartingNodeShardIdentity> shard, PeerReplicationInfoClient others, Action<bool> done,
    CancellationToken cancellation)
{
    /// <summary>
    /// How long to keep querying the other quorum members. They may not answer at first, because they may be starting at the same time as this node.
    /// </summary>
    private static readonly TimeSpan WaitTimeMax = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(250);

    private readonly long _startedAt = machine.Clock.Nanoseconds;

    /// <summary>Begins a round of asking the other quorum members for their replication state.</summary>
    public void Ask()
    {
        if (cancellation.IsCancellationRequested)
        {
            done(false);
            return;
        }

        var members = own.Members.Where(member => member != own.Name).ToList();
        var known = shard();
        List<string> asked = known.Master is { } master && !members.Contains(master) ? [.. members, master] : members;
        var answers = new string[asked.Count];
        var missing = asked.Count;
        if (missing == 0)
        {
            Evaluate(known, answers, members.Count);
        }

        foreach (var (index, member) in asked.Index())
        {
            others.Ask(member, answer =>
            {
                answers[index] = answer;
                if (Interlocked.Decrement(ref missing) == 0)
                {
                    Evaluate(known, answers, members.Count);
                }
            });
        }
    }

    private void Evaluate(StartingNodeShardIdentity known, string[] answers, int fromMembers)
    {
        var isComplete = ShardCompletenessCheck.IsComplete(own.Name, own.Members.Count, answers.Take(fromMembers))
            || answers.Any(answer => ShardCompletenessCheck.IsServedBy(known, answer));
        if (isComplete || machine.Clock.Since(_startedAt) >= WaitTimeMax)
        {
            done(isComplete);
        }
        else
        {
            machine.Workers.RunAfter(AskInterval, Ask);
        }
    }
}
