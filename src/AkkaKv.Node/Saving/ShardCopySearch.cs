using AkkaKv.Platform;
using AkkaKv.Sentinel;

namespace AkkaKv.Node.Saving;

/// <summary>Asks the other members of a quorum, in rounds, until their answers prove a complete <see cref="ShardCopy"/> or the time is over.</summary>
/// <param name="machine">The node's machine.</param>
/// <param name="own">The node's name and the members.</param>
/// <param name="others">Asks one member.</param>
/// <param name="done">Called once, on any thread, with whether there is such a copy.</param>
/// <param name="cancellation">Ends the search before its next round.</param>
internal sealed class ShardCopySearch(Machine machine, QuorumReport own, MemberInfo others, Action<bool> done, CancellationToken cancellation)
{
    /// <summary>The other nodes may be starting at the same time.</summary>
    private static readonly TimeSpan WaitTimeMax = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(250);

    private readonly long _startedAt = machine.Clock.Nanoseconds;

    /// <summary>Begins a round.</summary>
    public void Ask()
    {
        if (cancellation.IsCancellationRequested)
        {
            done(false);
            return;
        }

        var members = own.Members.Where(member => member != own.Name).ToList();
        var answers = new string[members.Count];
        var missing = members.Count;
        if (missing == 0)
            Judge(answers);
        foreach (var (index, member) in members.Index())
        {
            others.Ask(member, answer =>
            {
                answers[index] = answer;
                if (Interlocked.Decrement(ref missing) == 0)
                    Judge(answers);
            });
        }
    }

    private void Judge(string[] answers)
    {
        var isComplete = ShardCopy.IsComplete(own.Name, own.Members.Count, answers);
        if (isComplete || machine.Clock.Since(_startedAt) >= WaitTimeMax)
            done(isComplete);
        else
            machine.Workers.RunAfter(AskInterval, Ask);
    }
}
