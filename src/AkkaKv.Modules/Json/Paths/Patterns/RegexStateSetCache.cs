using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AkkaKv.Modules.Json.Paths.Patterns;

/// <summary>What the assertions of a regular expression need to know about the character on one side of a position.</summary>
internal enum RegexNeighbour
{
    /// <summary>The text begins or ends at the position.</summary>
    None,
    LineFeed,
    Word,
    Other,
}

/// <summary>
/// The sets of automaton states that the regular expressions of one command have reached, and the transitions between them: a DFA that is built as the text
/// needs it. A set is named by its position in one list of cells.
/// </summary>
/// <remarks>A full cache accepts nothing more and drops nothing, so the cost of filling it is paid at most once in a command.</remarks>
internal sealed class RegexStateSetCache
{
    /// <summary>Stands for a set or a transition that is not cached.</summary>
    public const int Unknown = 0;

    /// <summary>The target of a transition that finds the pattern.</summary>
    public const int Matched = -1;

    /// <summary>The target of a transition after which the pattern cannot be found.</summary>
    public const int Failed = -2;

    /// <summary>The symbol that follows the last character of a text. Every other symbol is a code point.</summary>
    public const int EndOfText = -1;

    private const int CellsMax = 1 << 20;
    private const int WideTransitionsMax = 1 << 16;
    private const int KeptCellsMax = 1 << 14;
    private const int KeptWideTransitionsMax = 1 << 10;

    // The cells of a set: the transition for the end of the text, one for each ASCII character, the neighbour, the number of states, and the states.
    private const int AsciiCount = 128;
    private const int NeighbourAt = AsciiCount;
    private const int CountAt = NeighbourAt + 1;
    private const int StatesAt = CountAt + 1;

    private readonly List<int> _cells = [];
    private readonly Dictionary<(long Automaton, ulong Hash), int> _sets = [];
    private readonly Dictionary<long, int> _wideTransitions = [];

    public void Clear()
    {
        bool wasLarge = _cells.Count > KeptCellsMax || _wideTransitions.Count > KeptWideTransitionsMax;
        _cells.Clear();
        _sets.Clear();
        _wideTransitions.Clear();
        if (wasLarge)
        {
            _cells.TrimExcess();
            _sets.TrimExcess();
            _wideTransitions.TrimExcess();
        }
    }

    public RegexNeighbour NeighbourOf(int set) => (RegexNeighbour)_cells[set + NeighbourAt];

    public ReadOnlySpan<int> StatesOf(int set) => CollectionsMarshal.AsSpan(_cells).Slice(set + StatesAt, _cells[set + CountAt]);

    /// <summary>
    /// Finds a set by its hash, or adds it. Returns <see cref="Unknown"/> if there is no room. The caller must compare the states, since hashes can collide.
    /// </summary>
    public int FindOrAdd(long automaton, RegexNeighbour before, ReadOnlySpan<int> states)
    {
        (long, ulong) key = (automaton, HashOf(before, states));
        if (_sets.TryGetValue(key, out int set))
        {
            return NeighbourOf(set) == before && _cells[set + CountAt] == states.Length ? set : Unknown;
        }

        set = _cells.Count - EndOfText;
        int end = set + StatesAt + states.Length;
        if (end > CellsMax)
        {
            return Unknown;
        }

        _cells.EnsureCapacity((int)BitOperations.RoundUpToPowerOf2((uint)end));
        CollectionsMarshal.SetCount(_cells, end);
        Span<int> cells = CollectionsMarshal.AsSpan(_cells);
        cells[(set + EndOfText)..(set + AsciiCount)].Fill(Unknown);
        cells[set + NeighbourAt] = (int)before;
        cells[set + CountAt] = states.Length;
        states.CopyTo(cells[(set + StatesAt)..]);
        _sets.Add(key, set);
        return set;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Follow(int set, int symbol)
    {
        if (symbol < AsciiCount)
        {
            return _cells[set + symbol];
        }

        return _wideTransitions.TryGetValue(WideKeyOf(set, symbol), out int target) ? target : Unknown;
    }

    public void Link(int set, int symbol, int target)
    {
        if (symbol < AsciiCount)
        {
            _cells[set + symbol] = target;
        }
        else if (_wideTransitions.Count < WideTransitionsMax)
        {
            _wideTransitions[WideKeyOf(set, symbol)] = target;
        }
    }

    // A code point has 21 bits.
    private static long WideKeyOf(int set, int symbol) => ((long)set << 21) + symbol;

    /// <summary>The order of the states does not count. There is no random seed, because a collision costs steps, and all servers must count alike.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static ulong HashOf(RegexNeighbour before, ReadOnlySpan<int> states)
    {
        const ulong Multiplier = 0x9E3779B97F4A7C15;
        ulong hash = (ulong)before;
        foreach (int state in states)
        {
            ulong mixed = (ulong)state * Multiplier;
            hash += (mixed ^ (mixed >> 29)) * Multiplier;
        }

        return hash;
    }
}
