using System.Numerics;
using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>
/// Calculates the node count of the radix tree that Redis would use for a stream. XINFO reports it, but there is no such tree here. Keys are 16-byte ids, and a
/// run of bytes without a branch is one node (rax.c).
/// </summary>
internal static class RedisRadixTreeSizeCalculator
{
    private const int KeySize = 16;

    /// <summary>The number of radix tree nodes that Redis would need for a stream's keys; 1 for an empty tree.</summary>
    public static long NodesFor(StreamNodeEnumerator keys)
    {
        // This stack holds the depths of the radix tree's branch nodes on the path from the root to the last key visited.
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
                // Find the first byte at which this key differs from the previous one. Keys come in order, so the radix tree's branches below that depth are
                // complete and can be counted.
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

        // Add the top of the radix tree: the first branch or the only leaf, plus one node if any key bytes precede it.
        return nodes + 1 + (end > 0 ? 1 : 0);
    }

    /// <summary>
    /// Counts the radix tree nodes from a branch node down to the next branch or leaf: that branch or leaf, plus one node if there are bytes in between.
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
