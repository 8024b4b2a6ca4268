using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Hashes;
using static AkkaKv.Tests.Keyspace.TestKeyHelpers;

namespace AkkaKv.Tests.Keyspace.Hashes;

/// <summary>
/// Applies the same operations to stored hashes in two databases and to plain dictionaries, so that they can be compared. The store's allocator detects misuse
/// of freed memory.
/// </summary>
internal sealed class HashesWithReferenceModel(int seed, int fieldCount) : IDisposable
{
    private readonly Random _random = new(seed);

    public KeyValueStore Store { get; } = new(2, (ulong)seed, guarded: true);

    /// <summary>Whether the test's random operations include setting expiry times on hash fields.</summary>
    public bool Expires { get; init; }

    public Dictionary<string, Dictionary<string, ExpectedHashField>>[] Models { get; } = [[], []];

    public void Dispose() => Store.Dispose();

    public void Step()
    {
        var index = _random.Next(2);
        var key = RandomKey();
        switch (_random.Next(40))
        {
            case < 20:
                Set(index, key, RandomField(), RandomValue(), keepsExpiry: _random.Next(3) == 0);
                break;
            case < 24 when Expires:
                SetExpiry(index, key, RandomField(), _random.Next(4) == 0 ? Database.NoExpiry : _random.Next(1, 1_000));
                break;
            case < 25 when Expires:
                RemoveExpired(index, key, _random.Next(500), _random.Next(1, 50));
                break;
            case < 34:
                RemoveField(index, key, RandomField());
                break;
            case 34 when _random.Next(8) == 0:
                Assert.Equal(Models[index].Remove(key), Store[index].Remove(Of(key)));
                break;
            case 35:
                Assert.Equal(Models[index].ContainsKey(key), Store[index].SetExpiry(Of(key), _random.Next(2) == 0 ? 1000 : Database.NoExpiry));
                break;
            case 36:
                Rename(index, key, RandomKey());
                break;
            case 37:
                Move(index, key);
                break;
            case 38:
                Copy(index, key, RandomKey());
                break;
            default:
                Store.ReclaimSome(_random.Next(300));
                var budget = 50;
                Store[index].Compact(ref budget);
                Check(index, key);
                break;
        }
    }

    public void CheckAll()
    {
        for (var index = 0; index < Models.Length; index++)
        {
            Assert.Equal(Models[index].Count, Store[index].Count);
            foreach (var key in Models[index].Keys)
            {
                Check(index, key);
            }
        }
    }

    /// <summary>Removes every key, and checks that all memory is freed.</summary>
    public void RemoveAll()
    {
        for (var index = 0; index < Models.Length; index++)
        {
            foreach (var key in Models[index].Keys)
            {
                Assert.True(Store[index].Remove(Of(key)));
            }

            Models[index].Clear();
        }

        while (Store.ReclaimSome(100))
        {
        }

        Assert.Equal(0, Store.UsedMemory);
    }

    public void Set(int index, string key, string field, string value, bool keepsExpiry = false)
    {
        var entry = Store[index].Find(Of(key));
        var editor = entry.Exists ? Store[index].EditHash(entry) : Store[index].CreateHash(Of(key));
        var model = Models[index].TryGetValue(key, out var found) ? found : Models[index][key] = [];
        var expireAtMs = keepsExpiry && model.TryGetValue(field, out var old) ? old.ExpireAtMs : Database.NoExpiry;
        Assert.Equal(!model.ContainsKey(field), editor.Set(Of(field), Of(value), keepsExpiry));
        model[field] = new ExpectedHashField(value, expireAtMs);
        Assert.Equal(model.Count, editor.View.Count);
    }

    public void RemoveField(int index, string key, string field)
    {
        var entry = Store[index].Find(Of(key));
        Assert.Equal(Models[index].TryGetValue(key, out var model), entry.Exists);
        if (model == null)
        {
            return;
        }

        Assert.Equal(model.Remove(field), Store[index].EditHash(entry).Remove(Of(field)));
        if (model.Count > 0)
        {
            return;
        }

        Models[index].Remove(key);
        Assert.True(Store[index].Remove(Of(key)));
    }

    public void SetExpiry(int index, string key, string field, long expireAtMs)
    {
        var entry = Store[index].Find(Of(key));
        if (!entry.Exists)
        {
            return;
        }

        var model = Models[index][key];
        Assert.Equal(model.ContainsKey(field), Store[index].EditHash(entry).SetExpiry(Of(field), expireAtMs));
        if (model.TryGetValue(field, out var old))
        {
            model[field] = old with { ExpireAtMs = expireAtMs };
        }
    }

    /// <summary>Checks that each database's count of hashes with expiring fields, and its earliest field expiry time, match the reference model.</summary>
    public void CheckNextExpiries()
    {
        for (var index = 0; index < Models.Length; index++)
        {
            var expiring = Models[index].Values.Where(model => model.Values.Any(field => field.Expires)).ToList();
            var next = expiring.SelectMany(model => model.Values).Where(field => field.Expires).Select(field => field.ExpireAtMs)
                .DefaultIfEmpty(Database.NoExpiry).Min();
            Assert.Equal(expiring.Count, Store[index].ExpiringHashCount);
            Assert.Equal(next, Store[index].NextFieldExpiryMs);
        }
    }

    public static string Text(CollectionElement element) => TestKeyHelpers.Text(element.AsBytes(new byte[CollectionElement.ScratchSize]));

    private void Check(int index, string key)
    {
        var entry = Store[index].Find(Of(key));
        Assert.Equal(Models[index].TryGetValue(key, out var model), entry.Exists);
        if (model == null)
        {
            return;
        }

        var view = Store[index].ReadHash(entry);
        Assert.Equal(model.Count, view.Count);
        Assert.True(entry.MemoryUsage > model.Sum(pair => pair.Key.Length / 3));
        Assert.Equal(model.Values.Any(field => field.Expires), entry.HasExpiringFields);
        var seen = new Dictionary<string, ExpectedHashField>();
        foreach (var field in view)
        {
            seen.Add(Text(field.Name), new ExpectedHashField(Text(field.Value), field.ExpireAtMs));
        }

        Assert.Equal(model.OrderBy(pair => pair.Key), seen.OrderBy(pair => pair.Key));
        foreach (var (field, value) in model)
        {
            Assert.True(view.TryGet(Of(field), out var found, out var expireAtMs) && view.Contains(Of(field)));
            Assert.Equal(value, new ExpectedHashField(Text(found), expireAtMs));
        }

        Assert.False(view.TryGet("no such field"u8, out _));
        Assert.Equal(model.ContainsKey("f1"), view.Contains("f1"u8));
        var random = view.Random((ulong)_random.NextInt64());
        Assert.Equal(model[Text(random.Name)].Value, Text(random.Value));
        if (Expires)
        {
            CheckAt(_random.Next(1, 1_000), Store[index], entry, model);
        }
    }

    /// <summary>Checks that reading a hash at the given time does not return fields that have expired by then.</summary>
    private void CheckAt(long nowMs, Database database, KeyValueEntry entry, Dictionary<string, ExpectedHashField> model)
    {
        var view = database.ReadHash(entry, nowMs);
        var left = model.Where(pair => !pair.Value.IsExpired(nowMs)).Select(pair => pair.Key).Order().ToList();
        Assert.Equal(left.Count, view.Count);
        Assert.Equal(model.Count - left.Count, view.CountExpired(nowMs));
        var seen = new List<string>();
        foreach (var field in view)
        {
            seen.Add(Text(field.Name));
        }

        Assert.Equal(left, seen.Order());
        var scanned = new HashSet<string>();
        for (var cursor = view.Scan(0, ref scanned, Note); cursor != 0;)
        {
            cursor = view.Scan(cursor, ref scanned, Note);
        }

        Assert.Equal(left, scanned.Order());
        Assert.All(model, pair => Assert.Equal(!pair.Value.IsExpired(nowMs), database.ReadHash(entry, nowMs).Contains(Of(pair.Key))));
        if (left.Count > 0)
        {
            Assert.Contains(Text(view.Random((ulong)_random.NextInt64()).Name), left);
        }

        static void Note(ref HashSet<string> all, HashField field) => all.Add(Text(field.Name));
    }

    private void RemoveExpired(int index, string key, long nowMs, int max)
    {
        var entry = Store[index].Find(Of(key));
        if (!entry.Exists)
        {
            return;
        }

        var model = Models[index][key];
        var expired = model.Where(pair => pair.Value.IsExpired(nowMs)).Select(pair => pair.Value.ExpireAtMs).Order().Take(max).ToList();
        var told = new List<(string Field, long ExpireAtMs)>();
        Assert.Equal(expired.Count, Store[index].EditHash(entry).RemoveExpired(nowMs, max, ref told, Note));
        Assert.Equal(expired, told.Select(field => field.ExpireAtMs));
        Assert.All(told, field => Assert.True(model.Remove(field.Field)));
        if (model.Count > 0)
        {
            return;
        }

        Models[index].Remove(key);
        Assert.True(Store[index].Remove(Of(key)));

        static void Note(ref List<(string Field, long ExpireAtMs)> all, HashField field) => all.Add((Text(field.Name), field.ExpireAtMs));
    }

    private void Rename(int index, string from, string to)
    {
        Assert.Equal(Models[index].ContainsKey(from), Store[index].Rename(Of(from), Of(to)));
        if (Models[index].Remove(from, out var model))
        {
            Models[index][to] = model;
        }
    }

    private void Move(int index, string key)
    {
        var possible = Models[index].ContainsKey(key) && !Models[1 - index].ContainsKey(key);
        Assert.Equal(possible, Store[index].MoveTo(Of(key), Store[1 - index]));
        if (possible && Models[index].Remove(key, out var model))
        {
            Models[1 - index][key] = model;
        }
    }

    private void Copy(int index, string from, string to)
    {
        var target = _random.Next(2);
        var possible = Models[index].TryGetValue(from, out var model) && (index != target || from != to);
        Assert.Equal(possible, Store[index].CopyTo(Of(from), Store[target], Of(to)));
        if (possible)
        {
            Models[target][to] = new(model!);
        }
    }

    private string RandomKey() => $"hash{_random.Next(6)}";

    private string RandomField()
    {
        var number = _random.Next(fieldCount);
        return number % 3 == 0 ? $"{number}" : number % 50 == 1 ? new string('f', 70) + number : $"f{number}";
    }

    private string RandomValue() => _random.Next(30) switch
    {
        0 => new string('v', _random.Next(10_000)),
        1 => new string('w', _random.Next(100)),
        < 10 => $"{_random.NextInt64() >> _random.Next(64)}",
        _ => new string('x', _random.Next(30)),
    };
}
