namespace AkkaKv.Proof.Fuzz;

/// <summary>
/// An endless, seeded sequence of inputs for one fuzz target. It yields the corpus first, and then mutations of corpus inputs, generated inputs and earlier
/// mutations.
/// </summary>
internal sealed class FuzzInputs(IFuzzTarget target, int seed)
{
    private const int PoolMax = 512;

    private readonly Random _random = new(seed);
    private readonly List<byte[]> _pool = [.. Corpus.Load(target.Name)];
    private readonly List<byte[]> _kept = [];
    private int _next;

    /// <summary>The number of fuzz inputs that were kept because they reached new branches.</summary>
    public int KeptCount => _kept.Count;

    /// <summary>Keeps an input that reached new branches, because its mutations may do so too.</summary>
    public void Keep(byte[] input) => _kept.Add(input);

    /// <summary>Returns the next fuzz input.</summary>
    public byte[] Next()
    {
        if (_next < _pool.Count && _next < PoolMax)
        {
            return _pool[_next++];
        }

        byte[] input = _random.Next(4) == 0 || _pool.Count == 0 ? target.Generate(_random)
            : _kept.Count > 0 && _random.Next(4) != 0 ? PickKept()
            : _pool[_random.Next(_pool.Count)];
        if (_random.Next(5) != 0)
        {
            input = FuzzInputMutator.Mutate(input, _pool.Count == 0 ? [] : _pool[_random.Next(_pool.Count)], target.Words, _random);
        }

        // Add about one in 20 fuzz inputs to the pool from which later inputs are mutated.
        if (_random.Next(20) == 0)
        {
            if (_pool.Count < PoolMax)
            {
                _pool.Add(input);
            }
            else
            {
                _pool[_random.Next(_pool.Count)] = input;
            }

            _next = _pool.Count;
        }
        return input;
    }

    /// <summary>Picks a recent fuzz input half of the time, because recent inputs have been mutated least.</summary>
    private byte[] PickKept()
    {
        var from = _random.Next(2) == 0 ? 0 : Math.Max(0, _kept.Count - 32);
        return _kept[_random.Next(from, _kept.Count)];
    }
}
