namespace AkkaKv.Node.Cluster;

/// <summary>Keeps lines of the log that would come again and again to one a minute each.</summary>
internal sealed class RepeatedLines
{
    /// <summary>For how long a line is not said again.</summary>
    public const long SilenceMs = 60_000;

    /// <summary>Different lines that are remembered. Beyond it new ones are left out until old ones may be said again: strangers must not fill the log, nor the memory.</summary>
    private const int CountMax = 256;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, long> _saidAt = [];

    /// <summary>Whether a line is to be written; then it counts as said.</summary>
    /// <param name="line">The line, without what changes each time.</param>
    /// <param name="now">Milliseconds of a clock that does not jump.</param>
    public bool IsDue(string line, long now)
    {
        lock (_gate)
        {
            if (_saidAt.TryGetValue(line, out var at) && now - at < SilenceMs)
                return false;
            if (_saidAt.Count >= CountMax)
            {
                foreach (var (old, saidAt) in _saidAt.ToArray())
                {
                    if (now - saidAt >= SilenceMs)
                        _saidAt.Remove(old);
                }
                if (_saidAt.Count >= CountMax)
                    return false;
            }
            _saidAt[line] = now;
            return true;
        }
    }
}
