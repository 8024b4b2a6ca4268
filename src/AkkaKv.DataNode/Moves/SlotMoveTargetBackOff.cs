namespace AkkaKv.DataNode.Moves;

/// <summary>
/// Delays automatic moves to a shard after a move to it has failed, doubling the delay with each failure. Moves requested by an operator are not delayed.
/// </summary>
/// <remarks>All timestamps used to delay automatic slot moves are milliseconds of the monotonic clock.</remarks>
internal sealed class SlotMoveTargetBackOff
{
    private const long DelayMinMs = 5_000;
    private const long DelayMaxMs = 300_000;

    private readonly Dictionary<string, (long DelayMs, long Until)> _failed = new(StringComparer.Ordinal);

    /// <summary>Whether an automatic slot move to the shard may begin, that is, the shard is not in a back-off period after a failed move.</summary>
    public bool Allows(string shardName, long now) => !_failed.TryGetValue(shardName, out var failed) || now >= failed.Until;

    /// <summary>Records that a slot move to the shard has failed, which delays the next automatic move.</summary>
    public void Failed(string shardName, long now)
    {
        var delayMs = _failed.TryGetValue(shardName, out var failed) ? Math.Min(2 * failed.DelayMs, DelayMaxMs) : DelayMinMs;
        _failed[shardName] = (delayMs, now + delayMs);
    }

    /// <summary>Records that a slot move to the shard has succeeded, which clears the shard's delay.</summary>
    public void Succeeded(string shardName) => _failed.Remove(shardName);

    /// <summary>Clears the delays of all automatic slot moves, because an operator has asked for another try and may have fixed the cause.</summary>
    public void Clear() => _failed.Clear();
}
