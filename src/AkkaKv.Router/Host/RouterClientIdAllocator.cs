using AkkaKv.Platform;

namespace AkkaKv.Router.Host;

/// <summary>
/// Assigns ids to a router's clients. Clients of several routers share a master, so each router starts at a random number. All ids are small enough for
/// JavaScript to represent exactly.
/// </summary>
internal sealed class RouterClientIdAllocator(IRandomSource random)
{
    private const int BlockSize = 1 << 20;
    private const int FirstBlock = 1 << 20;
    private const int BlockLimit = 1 << 30;

    private long _last = (FirstBlock + (long)random.Next(BlockLimit - FirstBlock)) * BlockSize;

    /// <summary>A new client id. Safe from any thread.</summary>
    public long Next() => Interlocked.Increment(ref _last);
}
