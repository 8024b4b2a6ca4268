namespace AkkaKv.Node.Saving.Aof;

/// <summary>
/// The holds of CHECKPOINT MARK, numbered in their order. A reply waits only for those that began before it, so overlapping holds cannot starve a client.
/// </summary>
internal sealed class CheckpointHolds
{
    private readonly List<(long Number, Func<bool> HasLaterWrites)> _active = [];
    private long _lastNumber;

    /// <summary>The newest hold that a reply written now must wait for; 0: none.</summary>
    public long Newest => _active.Count > 0 && _active[0].HasLaterWrites() ? _lastNumber : 0;

    /// <summary>Begins a hold and returns its number.</summary>
    public long Begin(Func<bool> hasLaterWrites)
    {
        _active.Add((++_lastNumber, hasLaterWrites));
        return _lastNumber;
    }

    /// <summary>Ends a hold. Returns false if it had already ended.</summary>
    public bool End(long number) => _active.RemoveAll(hold => hold.Number == number) > 0;

    /// <summary>Ends all holds. Returns false if there was none.</summary>
    public bool EndAll() => _active.RemoveAll(static _ => true) > 0;

    /// <summary>Whether this hold or an older one is still active.</summary>
    public bool LastsUpTo(long number) => _active.Count > 0 && _active[0].Number <= number;
}
