namespace AkkaKv.Definitions.Access;

/// <summary>An ACL LOG entry: one denial, or several identical ones.</summary>
internal sealed record AclLogEntry(AclDenialReason Reason, AclRequestOrigin Origin, string Object, string User)
{
    /// <summary>How many times the denial occurred.</summary>
    public long Count { get; set; } = 1;

    /// <summary>The id of the ACL LOG entry. It does not change when the same denial occurs again.</summary>
    public long Id { get; set; }

    /// <summary>When the denial first occurred, in Unix milliseconds.</summary>
    public long CreatedAtMs { get; set; }

    /// <summary>When the denial last occurred, in Unix milliseconds.</summary>
    public long AtMs { get; set; }

    /// <summary>The client that was last denied, as CLIENT LIST shows it.</summary>
    public string Client { get; set; } = "";
}

/// <summary>ACL LOG: the latest denied commands and logins, newest first. Repetitions within a minute share one entry.</summary>
internal sealed class AclLog
{
    private const int ComparedEntries = 10;
    private const long SameWithinMs = 60_000;

    private readonly List<AclLogEntry> _entries = [];
    private readonly long[] _totals = new long[Enum.GetValues<AclDenialReason>().Length];
    private long _nextId;

    /// <summary>The ACL LOG entries, newest first.</summary>
    public IReadOnlyList<AclLogEntry> Entries => _entries;

    /// <summary>The number of ACL denials with the given reason since the server started. As in Redis, the count is never reset.</summary>
    public long TotalOf(AclDenialReason reason) => _totals[(int)reason];

    public void Clear() => _entries.Clear();

    /// <summary>Records a denial in ACL LOG.</summary>
    /// <param name="entry">The denial to record.</param>
    /// <param name="client">The denied client, as CLIENT LIST shows it.</param>
    /// <param name="nowMs">The time of the denial, in Unix milliseconds.</param>
    /// <param name="maxLength">The maximum number of log entries (acllog-max-len).</param>
    public void Add(AclLogEntry entry, string client, long nowMs, long maxLength)
    {
        _totals[(int)entry.Reason]++;
        for (int i = 0; i < Math.Min(_entries.Count, ComparedEntries); i++)
        {
            AclLogEntry known = _entries[i];
            if (known.Reason == entry.Reason && known.Origin == entry.Origin && known.Object == entry.Object && known.User == entry.User
                && nowMs - known.AtMs <= SameWithinMs)
            {
                _entries.RemoveAt(i);
                known.Count++;
                entry = known;
                break;
            }
        }

        if (entry.Count == 1)
        {
            (entry.Id, entry.CreatedAtMs) = (_nextId++, nowMs);
        }

        entry.AtMs = nowMs;
        entry.Client = client;
        _entries.Insert(0, entry);
        if (_entries.Count > maxLength)
        {
            _entries.RemoveRange((int)maxLength, _entries.Count - (int)maxLength);
        }
    }
}
