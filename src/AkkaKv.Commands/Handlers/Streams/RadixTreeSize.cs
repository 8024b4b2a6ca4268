using System.Numerics;
using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>
/// Calculates the node count of the radix tree that Redis would use for a stream. XINFO reports it, but there is no such tree here. Keys are 16-byte ids, and a
/// run of bytes without a branch is one node (rax.c).
/// </summary>
internal static class RadixTreeSize
{
    private const int KeySize = 16;

    /// <summary>The number of radix tree nodes that Redis would need for a stream's keys; 1 for an empty tree.</summary>
    public static long NodesFor(StreamNodeEnumerator keys)
    {
        // A branch is identified by its depth. The stack holds the branches on the path to the last key.
        Span<int> branches = stackalloc int[KeySize + 1];
        int depth = 0;
        long nodes = 0;
        StreamId previous = default;
        bool isFirst = true;
        while (keys.MoveNext())
        {
            StreamId key = keys.MasterId;
            if (!isFirst)
            {
                // The keys diverge at this byte, so the subtrees of deeper branches are complete.
                int common = CommonBytes(previous, key);
                int lower = KeySize;
                while (depth > 0 && branches[depth - 1] > common)
                {
                    int branch = branches[--depth];
                    nodes += NodesBetween(branch, lower);
                    lower = branch;
                }

                nodes += NodesBetween(common, lower);
                if (depth == 0 || branches[depth - 1] != common)
                {
                    branches[depth++] = common;
                }
            }

            previous = key;
            isFirst = false;
        }

        if (isFirst)
        {
            return 1;
        }

        int end = KeySize;
        while (depth > 0)
        {
            int branch = branches[--depth];
            nodes += NodesBetween(branch, end);
            end = branch;
        }

        // Count the radix tree's root: the bytes that precede the first branch, or the bytes of the only key.
        return nodes + 1 + (end > 0 ? 1 : 0);
    }

    /// <summary>
    /// Counts the radix tree nodes on one edge of a branch: an optional node for bytes without branching, and the branch or leaf at the edge's end.
    /// </summary>
    private static int NodesBetween(int branch, int lower) => (lower > branch + 1 ? 1 : 0) + 1;

    private static int CommonBytes(StreamId left, StreamId right)
    {
        ulong difference = left.Ms ^ right.Ms;
        return difference != 0
            ? BitOperations.LeadingZeroCount(difference) / 8
            : 8 + (BitOperations.LeadingZeroCount(left.Sequence ^ right.Sequence) / 8);
    }
}
