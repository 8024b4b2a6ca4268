using AkkaKv.Backup.Archives.Format;

namespace AkkaKv.Backup.Archives.Writing;

/// <summary>
/// Finds the time before which backups have expired. A clock that jumps ahead leaves a gap in the archive, so gaps must not make the data before them older.
/// </summary>
internal static class RetentionStart
{
    /// <summary>For a follower only the time counts in which it has recorded.</summary>
    public static long? OfFollower(IReadOnlyList<RestorableTimeRange> periods, long retentionMs)
    {
        foreach (var period in periods.Reverse())
        {
            if (period.ToMs - retentionMs >= period.FromMs)
            {
                return period.ToMs - Math.Max(0, retentionMs);
            }

            retentionMs -= period.ToMs - period.FromMs + RestorableTimeRange.GapMaxMs;
        }

        return null;
    }

    /// <summary>Between single backups, the longest gap counts only as much as the second longest. That changes nothing for a regular schedule.</summary>
    public static long OfSingleBackups(IEnumerable<long> timesMs, long keepFromMs)
    {
        var times = timesMs.Order().ToList();
        return times.Zip(times.Skip(1), (from, to) => (To: to, Length: to - from)).OrderByDescending(gap => gap.Length).ToList() is [var longest, var next, ..]
            && longest.To > keepFromMs
            ? keepFromMs - (longest.Length - next.Length)
            : keepFromMs;
    }
}
