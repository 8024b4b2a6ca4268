namespace AkkaKv.Replication;

/// <summary>
/// The votes by which a master may lead after a majority has lost power. Every member must vote, because any one of them may have the best log, and none may
/// have lost more than the end of its log. An operator would have no other choice then.
/// </summary>
internal sealed class PowerLossVotes
{
    private const long NothingLost = long.MaxValue;

    private readonly Dictionary<string, long> _completeUntil = new(StringComparer.Ordinal);

    /// <summary>Begins an election with the master's own vote.</summary>
    public void Begin(QuorumMemberState self)
    {
        _completeUntil.Clear();
        Record(self.Name, self.HasAllConfirmedWrites, self.ResumesAfterPowerLoss ? self.CompleteUntil : null);
    }

    /// <summary>Records the report of a member that has no more data than the master.</summary>
    public void Record(string name, bool isWhole, long? completeUntil)
    {
        Withdraw(name);
        if ((isWhole ? NothingLost : completeUntil) is { } time)
        {
            _completeUntil[name] = time;
        }
    }

    /// <summary>Forgets a member's vote.</summary>
    public void Withdraw(string name) => _completeUntil.Remove(name);

    /// <summary>The Unix time in seconds from which the master may lack acknowledged writes; null if a vote is missing, or no member has lost power.</summary>
    public long? FindWritesMissingFrom(IReadOnlyList<string> members)
    {
        if (!members.All(_completeUntil.ContainsKey))
        {
            return null;
        }

        // A missing write was confirmed by a majority, by each after the end of its log. So a member that had been down for long does not set the time.
        var majority = (members.Count / 2) + 1;
        return members.Select(name => _completeUntil[name]).Where(time => time != NothingLost).Order().Take(majority).Max(time => (long?)time);
    }
}
