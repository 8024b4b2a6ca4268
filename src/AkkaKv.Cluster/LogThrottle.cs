namespace AkkaKv.Cluster;

/// <summary>Limits each recurring log line to once a minute.</summary>
internal sealed class LogThrottle
{
    /// <summary>How long a repeated log line is suppressed.</summary>
    public const long SilenceMs = 60_000;

    /// <summary>
    /// The maximum number of distinct log lines that the throttle tracks. At this limit, new lines are not logged until tracked ones expire, so that unknown
    /// peers cannot fill the log or the memory.
    /// </summary>
    private const int CountMax = 256;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, long> _loggedAt = [];

    /// <summary>Whether a recurring log line should be logged now. If so, records the line as logged.</summary>
    /// <param name="line">The log line without its variable parts.</param>
    /// <param name="now">The current monotonic time in milliseconds.</param>
    public bool IsDue(string line, long now)
    {
        lock (_gate)
        {
            if (_loggedAt.TryGetValue(line, out var at) && now - at < SilenceMs)
            {
                return false;
            }

            if (_loggedAt.Count >= CountMax)
            {
                foreach (var (old, saidAt) in _loggedAt.ToArray())
                {
                    if (now - saidAt >= SilenceMs)
                    {
                        _loggedAt.Remove(old);
                    }
                }
                if (_loggedAt.Count >= CountMax)
                {
                    return false;
                }
            }
            _loggedAt[line] = now;
            return true;
        }
    }
}
