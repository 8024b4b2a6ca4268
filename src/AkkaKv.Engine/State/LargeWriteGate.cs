namespace AkkaKv.Engine.State;

/// <summary>Spaces out the large writes of a filling shard, such as a bulk load's transactions, which cannot be slowed halfway through.</summary>
/// <remarks>One that does not fit into the room passes, and the next waits until the shard may have grown by as much. Small writes go on meanwhile.</remarks>
public sealed class LargeWriteGate
{
    private const long SmallBytesMax = 16 * 1024;

    private long _roomBytes = long.MaxValue;
    private double _owedBytes;

    /// <summary>Whether a request of this size is subject to the gate.</summary>
    public static bool IsLarge(long requestBytes) => requestBytes > SmallBytesMax;

    /// <summary>Takes the host's latest figures; call several times a second.</summary>
    /// <param name="roomBytes">The bytes by which the keys may grow now; <see cref="long.MaxValue"/> if growth is not slowed.</param>
    /// <param name="earnedBytes">The growth that the time since the last call allows.</param>
    public void Update(long roomBytes, double earnedBytes) =>
        (_roomBytes, _owedBytes) = (roomBytes, roomBytes == long.MaxValue ? 0 : Math.Max(0, _owedBytes - earnedBytes));

    /// <summary>Whether <see cref="TryPass"/> would succeed.</summary>
    public bool IsOpenFor(long requestBytes) => requestBytes <= _roomBytes || _owedBytes == 0;

    /// <summary>Takes room for a write, if there is enough.</summary>
    public bool TryFit(long requestBytes)
    {
        if (requestBytes > _roomBytes)
        {
            return false;
        }

        _roomBytes -= requestBytes;
        return true;
    }

    /// <summary>Lets a large write pass, unless it must wait.</summary>
    public bool TryPass(long requestBytes)
    {
        if (!IsOpenFor(requestBytes))
        {
            return false;
        }

        _owedBytes += TryFit(requestBytes) ? 0 : requestBytes;
        return true;
    }
}
