namespace AkkaKv.Keyspace.Memory;

/// <summary>
/// How far a structure of several blocks has been compacted. The structure may change or be replaced between steps, so the cursor holds only numbers, and every
/// structure accepts any of them.
/// </summary>
internal sealed class CompactionCursor
{
    /// <summary>About how many blocks one step examines.</summary>
    public const int BlocksPerStep = 64;

    /// <summary>Which of the structure's tables or trees is being compacted.</summary>
    public int Part { get; private set; }

    /// <summary>A rank, id or scan cursor within the part.</summary>
    public ulong Position { get; private set; }

    /// <summary>The second half of a stream id.</summary>
    public ulong Sequence { get; private set; }

    /// <summary>The rows that lead to the position in a JSON document.</summary>
    public List<int> Path { get; } = [];

    /// <summary>Sets the position at which the next step begins; 0 ends the part.</summary>
    public void Advance(ulong position, ulong sequence = 0)
    {
        (Position, Sequence) = (position, sequence);
        Part += (position | sequence) == 0 ? 1 : 0;
    }

    public void Reset()
    {
        (Part, Position, Sequence) = (0, 0, 0);
        Path.Clear();
    }
}
