namespace AkkaKv.Node.Moves;

/// <summary>Keeps automatic moves away from a shard to which a move has failed, for twice as long after each failure. Moves that an operator asks for do not wait.</summary>
/// <remarks>Time is monotonic milliseconds.</remarks>
internal sealed class TargetBackOff
{
    private const long DelayMinMs = 5_000;
    private const long DelayMaxMs = 300_000;

    private readonly Dictionary<string, (long DelayMs, long Until)> _failed = new(StringComparer.Ordinal);

    /// <summary>Whether an automatic move to the shard may begin.</summary>
    public bool Allows(string shardName, long now) => !_failed.TryGetValue(shardName, out var failed) || now >= failed.Until;

    /// <summary>A move to the shard has failed.</summary>
    public void Failed(string shardName, long now)
    {
        var delayMs = _failed.TryGetValue(shardName, out var failed) ? Math.Min(2 * failed.DelayMs, DelayMaxMs) : DelayMinMs;
        _failed[shardName] = (delayMs, now + delayMs);
    }

    /// <summary>A move to the shard has succeeded.</summary>
    public void Succeeded(string shardName) => _failed.Remove(shardName);

    /// <summary>An operator asks for another try, and may have removed the cause.</summary>
    public void Clear() => _failed.Clear();
}
