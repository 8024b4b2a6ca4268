using System.Globalization;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Sets;
using static AkkaKv.Tests.Keyspace.TestKeyHelpers;

namespace AkkaKv.Tests.Keyspace.Values;

/// <summary>
/// Applies the same operations to stored sets and to plain .NET sets, so that they can be compared. The store's allocator detects misuse of freed memory.
/// </summary>
internal sealed class SetsWithReferenceModel : IDisposable
{
    private const int KeyCount = 5;

    private readonly Random _random;
    private readonly int _memberCount;
    private readonly Dictionary<string, SortedSet<string>>[] _models = [new(StringComparer.Ordinal), new(StringComparer.Ordinal)];

    public SetsWithReferenceModel(int seed, int memberCount, long maxIntsetEntries)
    {
        _random = new Random(seed);
        _memberCount = memberCount;
        Store = new KeyValueStore(2, (ulong)seed, guarded: true);
        Store.Limits.SetMaxIntsetEntries = maxIntsetEntries;
    }

    public KeyValueStore Store { get; }

    public void Dispose()
    {
        Store.Clear();
        Assert.Equal(0, Store.UsedMemory);
        Store.Dispose();
    }

    /// <summary>Applies one random operation to the sets and their model.</summary>
    public void Step()
    {
        var index = _random.Next(2);
        var (database, model) = (Store[index], _models[index]);
        var key = RandomKey();
        switch (_random.Next(20))
        {
            case < 9:
                Add(database, model, key, _random.Next(_random.Next(8) == 0 ? 200 : 4));
                break;
            case < 13:
                Remove(database, model, key, _random.Next(_random.Next(8) == 0 ? 300 : 4));
                break;
            case < 15:
                RemoveAtRandom(database, model, key);
                break;
            case 15:
                Combine(database, model, key, RandomKey(), RandomKey());
                break;
            case 16:
                Transfer(index, key, RandomKey());
                break;
            case 17 when _random.Next(20) == 0:
                Assert.Equal(model.Remove(key), database.Remove(Of(key)));
                break;
            case 18 when _random.Next(300) == 0:
                database.Clear();
                model.Clear();
                break;
            default:
                Check(database, model, key);
                break;
        }
    }

    /// <summary>Compares all sets with the model.</summary>
    public void CheckAll()
    {
        for (var index = 0; index < _models.Length; index++)
        {
            Assert.Equal(_models[index].Count, Store[index].Count);
            foreach (var key in _models[index].Keys)
            {
                Check(Store[index], _models[index], key);
            }
        }
    }

    /// <summary>Copies the expected contents of all sets, to compare later with a snapshot that starts now.</summary>
    public Dictionary<string, SortedSet<string>>[] Copy() =>
        [.. _models.Select(model => model.ToDictionary(pair => pair.Key, pair => new SortedSet<string>(pair.Value, StringComparer.Ordinal)))];

    public SortedSet<string> Members(int database, KeyValueEntry entry)
    {
        SortedSet<string> members = new(StringComparer.Ordinal);
        foreach (var member in Store[database].ReadSet(entry))
        {
            Assert.True(members.Add(Read(member)));
        }

        return members;
    }

    /// <summary>Removes all sets, key by key.</summary>
    public void Drain()
    {
        for (var index = 0; index < _models.Length; index++)
        {
            foreach (var key in _models[index].Keys)
            {
                Assert.True(Store[index].Remove(Of(key)));
            }

            _models[index].Clear();
        }

        while (Store.ReclaimSome(10))
        {
            // Large values and flushed keys are freed incrementally.
        }

        Assert.Equal(0, Store.UsedMemory);
    }

    private void Add(Database database, Dictionary<string, SortedSet<string>> model, string key, int count)
    {
        for (; count >= 0; count--)
        {
            var member = RandomMember(model.GetValueOrDefault(key));
            var entry = database.Find(Of(key));
            Assert.Equal(model.ContainsKey(key), entry.Exists);
            var set = entry.Exists ? database.EditSet(entry) : database.CreateSet(Of(key));
            if (!entry.Exists)
            {
                model[key] = new SortedSet<string>(StringComparer.Ordinal);
            }

            Assert.Equal(model[key].Add(member), set.Add(Bytes(member)));
            Assert.Equal(model[key].Count, set.View.Count);
        }
    }

    private void Remove(Database database, Dictionary<string, SortedSet<string>> model, string key, int count)
    {
        for (; count >= 0 && model.ContainsKey(key); count--)
        {
            var member = RandomMember(model[key]);
            Assert.Equal(model[key].Remove(member), database.EditSet(database.Find(Of(key))).Remove(Bytes(member)));
            RemoveEmptied(database, model, key);
        }
    }

    /// <summary>Removes members in their stored order, as SPOP does.</summary>
    private void RemoveAtRandom(Database database, Dictionary<string, SortedSet<string>> model, string key)
    {
        for (var count = _random.Next(5); count > 0 && model.ContainsKey(key); count--)
        {
            var set = database.EditSet(database.Find(Of(key)));
            var member = set.View.Random((ulong)_random.NextInt64());
            Assert.True(model[key].Remove(Read(member)));
            Assert.True(set.Remove(member));
            RemoveEmptied(database, model, key);
        }
    }

    private void Combine(Database database, Dictionary<string, SortedSet<string>> model, string target, string left, string right)
    {
        using var result = database.BuildSet();
        SortedSet<string> expected = new(StringComparer.Ordinal);
        foreach (var key in (string[])[left, right])
        {
            if (!model.TryGetValue(key, out var members))
            {
                continue;
            }

            foreach (var member in database.ReadSet(database.Find(Of(key))))
            {
                Assert.True(expected.Add(Read(member)) == result.Editor.Add(member));
            }

            Assert.True(expected.IsSupersetOf(members));
        }

        Assert.Equal(expected.Count, result.View.Count);
        if (expected.Count > 0 && _random.Next(3) > 0)
        {
            result.Store(Of(target));
            model[target] = expected;
        }
    }

    private void Transfer(int index, string from, string to)
    {
        var (database, model) = (Store[index], _models[index]);
        var (other, otherModel) = (Store[1 - index], _models[1 - index]);
        var exists = model.TryGetValue(from, out var members);
        switch (_random.Next(3))
        {
            case 0:
                Assert.Equal(exists && from != to, database.CopyTo(Of(from), database, Of(to)));
                if (exists && from != to)
                {
                    model[to] = new SortedSet<string>(members!, StringComparer.Ordinal);
                }

                break;
            case 1:
                var moves = exists && !otherModel.ContainsKey(from);
                Assert.Equal(moves, database.MoveTo(Of(from), other));
                if (moves && model.Remove(from))
                {
                    otherModel[from] = members!;
                }

                break;
            default:
                Assert.Equal(exists, database.Rename(Of(from), Of(to)));
                if (exists && model.Remove(from))
                {
                    model[to] = members!;
                }

                break;
        }
    }

    private static void RemoveEmptied(Database database, Dictionary<string, SortedSet<string>> model, string key)
    {
        if (model[key].Count > 0)
        {
            return;
        }

        Assert.True(database.Remove(Of(key)));
        model.Remove(key);
    }

    private void Check(Database database, Dictionary<string, SortedSet<string>> model, string key)
    {
        var entry = database.Find(Of(key));
        Assert.Equal(model.TryGetValue(key, out var members), entry.Exists);
        if (members is null)
        {
            return;
        }

        Assert.True(members.SetEquals(Members(database.Index, entry)), $"The members of {key} differ.");
        var set = database.ReadSet(entry);
        Assert.Equal(members.Count, set.Count);
        var probe = RandomMember(members);
        Assert.Equal(members.Contains(probe), set.Contains(Bytes(probe)));
        Assert.Equal(members.Contains(probe), set.Contains(new CollectionElement(Bytes(probe))));
        Assert.Contains(Read(set.Random((ulong)_random.NextInt64())), members);
        Assert.True(!set.IsIntset || (members.All(IsInteger) && members.Count <= Store.Limits.SetMaxIntsetEntries));
        Assert.True(entry.MemoryUsage > (set.IsCompact ? 0 : members.Sum(member => Math.Max(16, 8 + member.Length) + 7)));

        SortedSet<string> scanned = new(StringComparer.Ordinal);
        var cursor = 0UL;
        do
        {
            cursor = set.Scan(cursor, ref scanned, static (ref SortedSet<string> seen, CollectionElement member) => seen.Add(Read(member)));
        }
        while (cursor != 0);
        Assert.True(members.SetEquals(scanned), $"The scan of {key} differs.");
    }

    private string RandomKey() => $"set:{_random.Next(KeyCount)}";

    private string RandomMember(SortedSet<string>? members)
    {
        // A set that holds only integers usually gets another integer, so that it stays integer-only for a while.
        var number = _random.Next(_memberCount);
        if (members is null || (AreIntegers(members) && _random.Next(200) > 0))
        {
            return (number % 3 == 0 ? number * 5_000_000_000 : number % 3 == 1 ? number * 50_000 : -number).ToString(CultureInfo.InvariantCulture);
        }

        return (number % 50) switch
        {
            0 => new string('m', 65) + number,
            1 => new string('l', 3_000) + number,
            2 => $"0{number}",
            3 => "",
            < 10 => number.ToString(CultureInfo.InvariantCulture),
            _ => $"member:{number}",
        };
    }

    /// <summary>
    /// Whether all members of a set are integers. Checking a few is enough, because every non-integer from <see cref="RandomMember"/> sorts first, sorts last,
    /// or begins with a zero.
    /// </summary>
    private static bool AreIntegers(SortedSet<string> members) =>
        members.Count == 0 || (IsInteger(members.Min!) && IsInteger(members.Max!) && members.GetViewBetween("00", "0:").Min is null);

    private static bool IsInteger(string member) =>
        long.TryParse(member, CultureInfo.InvariantCulture, out var value) && value.ToString(CultureInfo.InvariantCulture) == member;

    private static string Read(CollectionElement member)
    {
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        return Text(member.AsBytes(scratch));
    }

    private static byte[] Bytes(string text) => System.Text.Encoding.Latin1.GetBytes(text);
}
