namespace AkkaKv.Node.Saving.Aof;

/// <summary>
/// The periods in which CHECKPOINT MARK holds back replies for a backup, numbered in their order. A reply waits only for the periods that began before it, so
/// overlapping periods cannot starve a client.
/// </summary>
internal sealed class CheckpointHolds
{
    private readonly List<(long Number, Func<bool> HasLaterWrites)> _active = [];
    private long _lastNumber;

    /// <summary>The newest checkpoint hold that a reply written now must wait for; 0 if there is none.</summary>
    public long Newest => _active.Count > 0 && _active[0].HasLaterWrites() ? _lastNumber : 0;

    /// <summary>Begins holding replies for a checkpoint, and returns the hold's number.</summary>
    public long Begin(Func<bool> hasLaterWrites)
    {
        _active.Add((++_lastNumber, hasLaterWrites));
        return _lastNumber;
    }

    /// <summary>Ends one checkpoint's hold on replies. Returns false if the hold had already ended.</summary>
    public bool End(long number) => _active.RemoveAll(hold => hold.Number == number) > 0;

    /// <summary>Ends all checkpoints' holds on replies. Returns false if there was none.</summary>
    public bool EndAll() => _active.RemoveAll(static _ => true) > 0;

    /// <summary>Whether the checkpoint hold with the given number, or an older hold, is still active.</summary>
    public bool LastsUpTo(long number) => _active.Count > 0 && _active[0].Number <= number;
}
