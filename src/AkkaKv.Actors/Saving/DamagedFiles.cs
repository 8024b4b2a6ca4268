using System.Diagnostics;
using Akka.Event;
using AkkaKv.Persistence.Files;
using AkkaKv.Sentinel;

namespace AkkaKv.Actors.Saving;

/// <summary>
/// What a starting node does about data files that are damaged. If the other members of its quorum show that they have every acknowledged write, it moves the files aside and starts like a node
/// with a new disk: it does not count, and cannot lead, until it has resynchronised. Otherwise the files stay and the node does not start. Used on the loader's thread.
/// </summary>
/// <param name="files">The node's files.</param>
/// <param name="quorum">The node's name and the members; null: the shard has no quorum.</param>
/// <param name="others">Asks the other members.</param>
/// <param name="log">Where to say what happens.</param>
internal sealed class DamagedFiles(DataFiles files, QuorumReport? quorum, MemberInfo others, ILoggingAdapter log)
{
    private const string Repair = "Restore a backup. To keep the commands before the damage in the last increment instead, copy the files and truncate that increment at the named offset.";

    /// <summary>The other nodes may be starting at the same time.</summary>
    private static readonly TimeSpan WaitTimeMax = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Returns null if the files are out of the way, or else why the node does not start and what to do.</summary>
    /// <param name="damage">What is wrong with the files.</param>
    /// <param name="cancellation">The node is to stop.</param>
    public string? MoveAside(string damage, CancellationToken cancellation)
    {
        if (quorum is null)
            return $"{damage}. The files are unchanged. If this node is a replica and its master has the data, move its data files away and start it again. Otherwise: {Repair}";
        log.Warning("{0}. Asking the other data nodes whether the shard has a complete copy.", damage);
        if (!AwaitCompleteCopy(quorum, cancellation))
        {
            return $"{damage}. The files are unchanged, because no master serves and no majority of the data nodes answers that it has lost nothing. Start the other data nodes, then this one again. "
                + $"If they have lost their data, too: {Repair} Delete quorum.json in either case.";
        }

        try
        {
            var kept = files.MoveAside($"of damage: {damage}", DateTimeOffset.UtcNow);
            log.Warning("The damaged files are moved to {0}, and this node resynchronises from its shard. Check the disk, and delete that directory when it is no longer needed.", kept);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"{damage}. The shard has a complete copy, but the files cannot be moved aside: {e.Message}. Repair the disk and start this node again.";
        }
    }

    private bool AwaitCompleteCopy(QuorumReport own, CancellationToken cancellation)
    {
        var start = Stopwatch.GetTimestamp();
        do
        {
            var answers = Task.WhenAll(own.Members.Where(member => member != own.Name).Select(others.AskAsync)).GetAwaiter().GetResult();
            if (ShardCopy.IsComplete(own.Name, own.Members.Count, answers))
                return true;
        }
        while (Stopwatch.GetElapsedTime(start) < WaitTimeMax && !cancellation.WaitHandle.WaitOne(AskInterval));
        return false;
    }
}
