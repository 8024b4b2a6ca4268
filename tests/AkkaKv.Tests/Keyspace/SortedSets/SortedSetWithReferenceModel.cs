using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.SortedSets;

namespace AkkaKv.Tests.Keyspace.SortedSets;

/// <summary>
/// Applies the same operations to a stored sorted set and to a plain dictionary, so that they can be compared. The store's allocator detects misuse of freed
/// memory.
/// </summary>
internal sealed class SortedSetWithReferenceModel : IDisposable
{
    private readonly Dictionary<string, double> _scores = [];

    public SortedSetWithReferenceModel(int packedEntries)
    {
        Store.Limits.ZsetMaxListpackEntries = packedEntries;
    }

    public KeyValueStore Store { get; } = new(2, 1, guarded: true);

    public static byte[] Key => "zset"u8.ToArray();

    public int Count => _scores.Count;

    private Database Database => Store[0];

    // Each character of a member's name represents one byte.
    private List<(double Score, string Member)> Ordered => [.. _scores
        .Select(pair => (Score: pair.Value, Member: pair.Key))
        .OrderBy(element => element.Score).ThenBy(element => element.Member, StringComparer.Ordinal)];

    public void Set(byte[] member, double score)
    {
        var entry = Database.Find(Key);
        var editor = entry.Exists ? Database.EditSortedSet(entry) : Database.CreateSortedSet(Key);
        editor.Set(member, score);
        _scores[Name(member)] = score;
    }

    public void Remove(byte[] member)
    {
        var entry = Database.Find(Key);
        if (!entry.Exists)
        {
            return;
        }

        var editor = Database.EditSortedSet(entry);
        Assert.Equal(_scores.Remove(Name(member)), editor.Remove(member));
        RemoveIfEmpty(editor.View.Count);
    }

    public void RemoveRange(Random random)
    {
        var entry = Database.Find(Key);
        if (!entry.Exists)
        {
            return;
        }

        var ordered = Ordered;
        var first = random.Next(ordered.Count);
        var count = random.Next(ordered.Count - first + 1);
        var editor = Database.EditSortedSet(entry);
        editor.Remove(new RankRange(first, count));
        foreach (var (_, member) in ordered.GetRange(first, count))
        {
            _scores.Remove(member);
        }

        RemoveIfEmpty(editor.View.Count);
    }

    /// <summary>Runs every kind of query on the stored sorted set, and compares the results with the dictionary that serves as its model.</summary>
    public void Check(Random random, byte[] missing)
    {
        var entry = Database.Find(Key);
        Assert.Equal(_scores.Count > 0, entry.Exists);
        if (!entry.Exists)
        {
            return;
        }

        var view = Database.ReadSortedSet(entry);
        var ordered = Ordered;
        Assert.Equal(ordered, Elements(view.GetEnumerator()));
        ordered.Reverse();
        Assert.Equal(ordered, Elements(view.Walk(ordered.Count - 1, long.MaxValue, downwards: true)));
        ordered.Reverse();
        var rank = random.Next(ordered.Count);
        Assert.Equal(rank, view.RankOf(Bytes(ordered[rank].Member)));
        Assert.True(view.TryGetScore(Bytes(ordered[rank].Member), out var score));
        Assert.Equal(ordered[rank].Score, score);
        if (!_scores.ContainsKey(Name(missing)))
        {
            Assert.Equal(-1, view.RankOf(missing));
            Assert.False(view.TryGetScore(missing, out _));
        }

        var range = new ScoreRange(random.Next(-20, 20), random.Next(-20, 20), random.Next(2) == 0, random.Next(2) == 0);
        var inRange = ordered.Where(element => !range.IsBefore(element.Score) && !range.IsAfter(element.Score)).ToList();
        var found = view.InRange(range);
        Assert.Equal(inRange.Count, found.Count);
        Assert.Equal(inRange, Elements(view.Walk(found.First, found.Count, downwards: false)));
    }

    /// <summary>Checks that the sorted set survives being copied, renamed and moved, and that a snapshot keeps its old contents while it is modified.</summary>
    public void CheckCopies(Random random)
    {
        if (Count == 0)
        {
            return;
        }

        var before = Ordered;
        using (var snapshot = Store.TryBeginSnapshot()!)
        {
            Set([1, 2, 3], 5);
            Remove(Bytes(before[random.Next(before.Count)].Member));
            var seen = new List<(double, string)>();
            while (!snapshot.Continue(
                1, ref seen,
                (ref List<(double, string)> list, int _, KeyValueEntry entry) => list.AddRange(Elements(Database.ReadSortedSet(entry).GetEnumerator()))))
            {
                // The loop body is empty because each call of Continue in the condition reads the next part of the snapshot.
            }

            Assert.Equal(before, seen);
        }

        var now = Ordered;
        Store.ReclaimSome(int.MaxValue);
        var used = Store.UsedMemory;
        Assert.True(Database.CopyTo(Key, Database, "copy"u8));
        Assert.True(Database.Rename("copy"u8, "renamed"u8));
        Assert.True(Database.MoveTo("renamed"u8, Store[1]));
        Assert.Equal(now, Elements(Store[1].ReadSortedSet(Store[1].Find("renamed"u8)).GetEnumerator()));
        Assert.True(Store[1].Find("renamed"u8).MemoryUsage > Count * 8);
        Assert.True(Store[1].Remove("renamed"u8));
        while (Store.ReclaimSome(100))
        {
            // Each call of ReclaimSome frees part of the removed sorted set's memory.
        }

        Assert.Equal(used, Store.UsedMemory);
    }

    public void Dispose()
    {
        Database.Remove(Key);
        while (Store.ReclaimSome(1000))
        {
            // Each call of ReclaimSome frees part of the removed sorted set's memory.
        }

        Assert.Equal(0, Store.UsedMemory);
        Store.Dispose();
    }

    private static string Name(ReadOnlySpan<byte> member) => System.Text.Encoding.Latin1.GetString(member);

    private static byte[] Bytes(string name) => System.Text.Encoding.Latin1.GetBytes(name);

    private static List<(double Score, string Member)> Elements(SortedSetEnumerator walk)
    {
        var elements = new List<(double, string)>();
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        while (walk.MoveNext())
        {
            elements.Add((walk.Score, Name(walk.Member.AsBytes(scratch))));
        }

        return elements;
    }

    private void RemoveIfEmpty(long count)
    {
        Assert.Equal(_scores.Count, count);
        if (count == 0)
        {
            Assert.True(Database.Remove(Key));
        }
    }
}
