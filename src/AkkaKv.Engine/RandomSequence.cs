namespace AkkaKv.Engine;

/// <summary>Random bits, the same sequence for the same seed (splitmix64). Not fit for secrets.</summary>
internal sealed class RandomSequence(ulong seed)
{
    private const ulong Step = 0x9E3779B97F4A7C15;

    private ulong _state = seed;

    /// <summary>Continues with the sequence of another seed.</summary>
    public void Restart(ulong from) => _state = from;

    /// <summary>Returns the next 64 random bits.</summary>
    public ulong Next()
    {
        ulong random = Peek(1);
        _state += Step;
        return random;
    }

    /// <summary>Predicts the value that a future call of <see cref="Next"/> will return. The argument counts calls ahead: 1 means the next call.</summary>
    public ulong Peek(int number)
    {
        ulong mixed = _state + ((ulong)number * Step);
        mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9;
        mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EB;
        return mixed ^ (mixed >> 31);
    }
}
