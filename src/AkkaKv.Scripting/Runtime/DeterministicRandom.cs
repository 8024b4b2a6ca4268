namespace AkkaKv.Scripting.Runtime;

/// <summary>
/// The generator for math.random: drand48 with its initial state, so that scripts get the same numbers as in Redis. As in Redis, the sequence continues from
/// script to script.
/// </summary>
internal sealed class DeterministicRandom
{
    private const ulong Mask = (1UL << 48) - 1;

    private ulong _state = 0x1234_ABCD_330E;

    public void Seed(uint seed) => _state = ((ulong)seed << 16) | 0x330E;

    /// <summary>Returns the next 31 random bits.</summary>
    public uint Next()
    {
        _state = (_state * 0x5DEECE66D + 0xB) & Mask;
        return (uint)(_state >> 17);
    }
}
