using System.Collections;

namespace AkkaKv.Sentinel.Messages;

/// <summary>
/// The ordered list of actions, such as sending messages, that the sentinel's state machine asks its caller to perform. The caller reuses the list; it is not
/// thread-safe.
/// </summary>
public sealed class SentinelOutbox : IReadOnlyList<SentinelEffect>
{
    private readonly List<SentinelEffect> _effects = [];

    /// <inheritdoc/>
    public int Count => _effects.Count;

    /// <inheritdoc/>
    public SentinelEffect this[int index] => _effects[index];

    /// <summary>Appends an effect for the monitor's host to perform.</summary>
    public void Add(SentinelEffect effect) => _effects.Add(effect);

    /// <summary>Empties the outbox after its effects have been performed.</summary>
    public void Clear() => _effects.Clear();

    /// <inheritdoc/>
    public IEnumerator<SentinelEffect> GetEnumerator() => _effects.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
