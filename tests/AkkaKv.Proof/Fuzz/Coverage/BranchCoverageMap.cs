using System.Numerics;
using System.Runtime.InteropServices;
using AkkaKv.Protocol;

namespace AkkaKv.Proof.Fuzz.Coverage;

/// <summary>
/// Records which branches of the instrumented assemblies were taken, and roughly how often. The fuzzer uses this to keep mutating inputs that reach new code.
/// </summary>
internal sealed unsafe class BranchCoverageMap
{
    private const int Size = 1 << 16;

    private readonly byte* _taken = (byte*)NativeMemory.AllocZeroed(Size);

    /// <summary>For each branch, a bit mask of the hit count ranges (1, 2 to 3, 4 to 7, and so on) that individual fuzz inputs have reached so far.</summary>
    private readonly byte[] _seen = new byte[Size];

    private BranchCoverageMap()
    {
    }

    /// <summary>The number of distinct branches that fuzz inputs have taken so far.</summary>
    public int Count { get; private set; }

    /// <summary>Starts recording branch coverage; null if the assemblies are not instrumented.</summary>
    public static BranchCoverageMap? Attach()
    {
        if (!Array.Exists(typeof(RequestParser).Assembly.GetReferencedAssemblies(), name => name.Name == "SharpFuzz.Common"))
        {
            return null;
        }

        var map = new BranchCoverageMap();
        SharpFuzz.Common.Trace.SharedMem = map._taken;
        return map;
    }

    /// <summary>Resets the branch counters before a new input is run.</summary>
    public void Clear() => new Span<byte>(_taken, Size).Clear();

    /// <summary>Whether the last fuzz input took a new branch, or took a known branch a new number of times.</summary>
    public bool TakeNewCoverage()
    {
        var isNew = false;
        var words = new ReadOnlySpan<ulong>(_taken, Size / sizeof(ulong));
        for (var word = 0; word < words.Length; word++)
        {
            if (words[word] == 0)
            {
                continue;
            }

            for (var index = word * sizeof(ulong); index < (word + 1) * sizeof(ulong); index++)
            {
                isNew |= _taken[index] != 0 && Note(index, (byte)(1 << BitOperations.Log2(_taken[index])));
            }
        }
        return isNew;
    }

    private bool Note(int branch, byte times)
    {
        if ((_seen[branch] & times) != 0)
        {
            return false;
        }

        if (_seen[branch] == 0)
        {
            Count++;
        }

        _seen[branch] |= times;
        return true;
    }
}
