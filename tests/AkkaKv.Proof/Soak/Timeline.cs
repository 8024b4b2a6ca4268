namespace AkkaKv.Proof.Soak;

/// <summary>What happened when: faults, events of sentinels, what the watchers saw.</summary>
internal sealed class Timeline(RunClock clock, TextWriter? echo)
{
    private readonly Lock _gate = new();
    private readonly List<(long AtUs, string Text)> _entries = [];

    /// <summary>Notes something that happens now.</summary>
    public void Note(string text)
    {
        lock (_gate)
        {
            long now = clock.NowUs;
            _entries.Add((now, text));
            echo?.WriteLine($"{RunClock.Show(now)} {text}");
        }
    }

    /// <summary>Everything so far, in its order.</summary>
    public IReadOnlyList<(long AtUs, string Text)> Entries()
    {
        lock (_gate)
        {
            return [.. _entries];
        }
    }
}
