using AkkaKv.Keyspace.Memory;
using AkkaKv.Search.Indexes.Structures;

namespace AkkaKv.Tests.Search.Indexes;

public sealed class OrderedTreeTests
{
    [Theory]
    [InlineData(1, 300)]
    [InlineData(2, 30_000)]
    public void A_tree_agrees_with_a_sorted_list_while_it_grows_and_shrinks(int seed, int range)
    {
        var random = new Random(seed);
        using var heap = new NativeHeap();
        var tree = new OrderedTree<ulong>(heap);
        List<ulong> expected = [];
        ulong[] read = new ulong[200];
        for (int step = 0; step < 40_000; step++)
        {
            bool adds = random.Next(10) < (step < 20_000 ? 9 : 1);
            ulong value = adds || expected.Count == 0 || random.Next(9) == 0 ? (ulong)random.Next(range) : expected[random.Next(expected.Count)];
            int position = expected.BinarySearch(value);
            if (step % 50 == 0)
            {
                int rank = position < 0 ? ~position : position;
                Assert.Equal((expected.Count, rank), (tree.Count, tree.Rank(value)));
                Assert.True(read.Take(tree.Read(value, read)).SequenceEqual(expected.Skip(rank).Take(read.Length)));
            }

            if (adds)
            {
                tree.Add(value, value);
                expected.InsertRange(Math.Max(~position, 0), position < 0 ? [value] : []);
            }
            else
            {
                tree.Remove(value);
                expected.RemoveRange(Math.Max(position, 0), position < 0 ? 0 : 1);
            }
        }

        expected.ForEach(value => tree.Remove(value));
        Assert.Equal(0, heap.UsedBytes);
    }

    [Fact]
    public void Ascending_entries_fill_their_nodes_and_sparse_nodes_are_merged()
    {
        using var heap = new NativeHeap();
        var tree = new OrderedTree<ulong>(heap);
        for (ulong value = 0; value < 50_000; value++)
        {
            tree.Add(value, value);
        }

        Assert.InRange(heap.UsedBytes / tree.Count, 8, 10);
        for (ulong value = 0; value < 50_000; value++)
        {
            tree.Remove(value % 50 == 0 ? ulong.MaxValue : value);
        }

        Assert.InRange(heap.UsedBytes / tree.Count, 8, 32);
    }
}
