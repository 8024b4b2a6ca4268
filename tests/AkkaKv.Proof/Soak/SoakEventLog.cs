namespace AkkaKv.Proof.Soak;

/// <summary>A chronological log of a soak run: injected faults, sentinel events, and what the test's monitors observed.</summary>
internal sealed class SoakEventLog(RunClock clock, TextWriter? echo)
{
    private readonly Lock _gate = new();
    private readonly List<(long AtUs, string Text)> _entries = [];

    /// <summary>Adds an entry to the timeline at the current time.</summary>
    public void Note(string text)
    {
        lock (_gate)
        {
            long now = clock.NowUs;
            _entries.Add((now, text));
            echo?.WriteLine($"{RunClock.Show(now)} {text}");
        }
    }

    /// <summary>All timeline entries so far, oldest first.</summary>
    public IReadOnlyList<(long AtUs, string Text)> Entries()
    {
        lock (_gate)
        {
            return [.. _entries];
        }
    }
}
