namespace AkkaKv.Engine.Scripts;

/// <summary>Decides when a scout takes the place of a request's next run, and how far it goes.</summary>
/// <remarks>
/// A scout needs a round trip for each reply, whereas a run gets independent replies together. So it only follows runs that have each got just a little
/// further. It goes a multiple of their way, which ends an endless script, and makes the number of lock records grow with the logarithm of a chain's length.
/// </remarks>
internal sealed class ScoutSchedule
{
    /// <summary>A run is slow if it misses a key before it has made so much more progress than the run before it.</summary>
    private const int SlowProgress = 256;

    private const int SlowRunsBeforeFirst = 16, SlowRunsBetween = 4;
    private const int Growth = 16;
    private const int CallsMax = 4_000_000;

    private int _slowRunsLeft = SlowRunsBeforeFirst;
    private int _pause = SlowRunsBetween;
    private int? _progressBeforeScout;

    /// <summary>How many calls the scout may make; 0 if a run is next.</summary>
    public int CallsDue { get; private set; }

    /// <summary>Notes a discarded run.</summary>
    public void AfterRun(int progress, int formerProgress, bool hasMissedKey)
    {
        if (!hasMissedKey || progress - formerProgress is <= 0 or >= SlowProgress || --_slowRunsLeft > 0)
        {
            return;
        }

        // Scouts that do not help get ever rarer.
        _slowRunsLeft = _pause = progress / 2 < _progressBeforeScout ? _pause * 2 : SlowRunsBetween;
        _progressBeforeScout = progress;
        CallsDue = (int)Math.Min(CallsMax, (long)progress * Growth);
    }

    public void AfterScout() => CallsDue = 0;
}
