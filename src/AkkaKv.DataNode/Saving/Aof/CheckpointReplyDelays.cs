namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>
/// Tracks the periods during which a backup's CHECKPOINT MARK delays client replies. They are numbered in order, and a reply waits only for those that began
/// before it was written, so overlapping periods cannot starve a client.
/// </summary>
internal sealed class CheckpointReplyDelays
{
    private readonly List<(long Number, Func<bool> HasLaterWrites)> _active = [];
    private long _lastNumber;

    /// <summary>The number of the newest backup checkpoint that a client reply written now must wait for; 0 if the reply need not wait.</summary>
    public long Newest => _active.Count > 0 && _active[0].HasLaterWrites() ? _lastNumber : 0;

    /// <summary>Starts holding back client replies for a backup checkpoint. Returns a number by which the caller ends this delay.</summary>
    public long Begin(Func<bool> hasLaterWrites)
    {
        _active.Add((++_lastNumber, hasLaterWrites));
        return _lastNumber;
    }

    /// <summary>Stops delaying client replies for one backup checkpoint. Returns false if that delay had already ended.</summary>
    public bool End(long number) => _active.RemoveAll(hold => hold.Number == number) > 0;

    /// <summary>Stops delaying client replies for all backup checkpoints. Returns false if no checkpoint was delaying them.</summary>
    public bool EndAll() => _active.RemoveAll(static _ => true) > 0;

    /// <summary>Whether the backup checkpoint with the given number, or an older one, is still delaying client replies.</summary>
    public bool HasActiveUpTo(long number) => _active.Count > 0 && _active[0].Number <= number;
}
