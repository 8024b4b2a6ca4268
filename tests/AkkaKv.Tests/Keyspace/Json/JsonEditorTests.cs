using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaKv.Keyspace;
using AkkaKv.Modules.Json;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using JsonValue = AkkaKv.Modules.Json.JsonValue;

namespace AkkaKv.Tests.Keyspace.Json;

/// <summary>
/// Tests that editing a stored JSON document gives the same result as the same edits in System.Text.Json, in every memory layout of the document.
/// </summary>
public sealed class JsonEditorTests : IDisposable
{
    private readonly LimitedMemorySource _memory = new();
    private readonly KeyValueStore _store;
    private readonly JsonParser _parser = new();
    private JsonNode? _expected;

    public JsonEditorTests() => _store = new KeyValueStore(1, hashSeed: 0x5EED, guarded: true, _memory);

    private KeyValueEntry Entry => _store[0].Find("doc"u8);

    private JsonEditor Editor => _store[0].EditJson(Entry);

    public void Dispose()
    {
        _parser.Reset();
        _store.Dispose();
    }

    [Theory]
    [InlineData(1, 3)]
    [InlineData(2, 30)]
    [InlineData(3, 80)]
    [InlineData(4, 400)]
    public void Random_edits_agree_with_the_library_and_leak_nothing(int seed, int size)
    {
        var random = new Random(seed);
        _store[0].SetString("other"u8, "1"u8, Database.NoExpiry);
        var before = _store[0].UsedMemory;
        for (var document = 0; document < 6; document++)
        {
            Create(RandomJson.Value(random, size));
            for (var edit = 1; edit <= 150; edit++)
            {
                Edit(random);
                if (edit % 10 == 0)
                {
                    AssertAsExpected();
                }
            }

            _store[0].Remove("doc"u8);
            while (_store.ReclaimSome(10))
            {
            }

            Assert.Equal(before, _store[0].UsedMemory);
        }
    }

    [Fact]
    public void A_snapshot_keeps_the_document_through_every_kind_of_edit()
    {
        var random = new Random(5);
        Create(RandomJson.Value(random, 100));
        for (var round = 0; round < 60; round++)
        {
            var digest = DataDigest.Of(_store);
            var file = new OutputBuffer();
            using var snapshot = _store.TryBeginSnapshot(false)!;
            var dump = new StoreRdbWriter(snapshot, file, new RdbPreamble(RdbPreamble.CompatibleVersion, 1_700_000_000, 12345, Replication: null));
            do
            {
                Edit(random);
            }
            while (!dump.Continue(1000));

            using var loaded = new KeyValueStore(1, hashSeed: 0x5EED);
            var reader = new RdbReader(new RdbKeyspaceLoader(loaded));
            reader.Feed(file.ToArray());
            reader.Complete();
            Assert.Equal(digest, DataDigest.Of(loaded));
        }
    }

    [Fact]
    public void A_large_object_keeps_its_order_and_size_while_members_come_and_go()
    {
        Create(new JsonObject(Enumerable.Range(0, 1000).Select(number => KeyValuePair.Create($"member{number}", (JsonNode?)number))));
        var before = Entry.MemoryUsage;
        for (var number = 0; number < 5000; number++)
        {
            var name = Encoding.ASCII.GetBytes($"member{number % 700}");
            Assert.True(Editor.Root.TryGetMember(name, out var position, out var value));
            var copy = _parser.Integer(value.Integer);
            Editor.RemoveChildren([], [position]);
            Assert.False(Editor.Root.TryGetMember(name, out _, out _));
            Editor.AddMember([], name, copy);
            _expected!.AsObject().Remove($"member{number % 700}", out var moved);
            _expected[$"member{number % 700}"] = moved;
        }

        AssertAsExpected();
        Assert.InRange(Entry.MemoryUsage, before, 2 * before);
    }

    [Fact]
    public void A_copy_of_a_large_document_outlives_the_original()
    {
        var random = new Random(6);
        Create(new JsonObject(Enumerable.Range(0, 300).Select(number => KeyValuePair.Create($"member{number}", RandomJson.Value(random, 4)))));
        for (var edit = 0; edit < 50; edit++)
        {
            Edit(random);
        }

        Assert.True(_store[0].CopyTo("doc"u8, _store[0], "copy"u8));
        _store[0].Remove("doc"u8);
        while (_store.ReclaimSome(10))
        {
        }

        Assert.True(_store[0].ReadJson(_store[0].Find("copy"u8)).DeepEquals(Parse(_expected)));
    }

    [Fact]
    public void A_large_array_gives_memory_back_as_it_is_drained()
    {
        Create(new JsonArray([.. Enumerable.Range(0, 20_000).Select(number => (JsonNode)number)]));
        for (var number = 0; number < 19_999; number++)
        {
            Editor.RemoveRange([], 0, 1);
        }

        Assert.Equal(19_999, Editor.Root.ElementAt(0).Integer);
        Assert.InRange(Entry.MemoryUsage, 0, 1000);
    }

    [Fact]
    public void An_edit_that_gets_no_memory_changes_nothing()
    {
        Create(new JsonObject { ["list"] = new JsonArray([.. Enumerable.Range(0, 3000).Select(number => (JsonNode)number)]), ["text"] = "abc" });
        var large = Parse(new string('x', 4_000_000));
        var nested = Parse(new JsonObject { ["a"] = new string('y', 100), ["b"] = new JsonArray(1, new string('x', 4_000_000)) });
        _memory.Limit = _memory.Taken + 1_000_000;
        Action[] edits =
        [
            () => Editor.Replace([], nested),
            () => Editor.Replace([0, 7], nested),
            () => Editor.AddMember([], "a long name that needs a block"u8, large),
            () => Editor.Insert([0], 5, [_parser.String("a text that needs a block"u8), large]),
            () => Editor.AppendText([1], large.Text),
        ];
        foreach (var edit in edits)
        {
            Assert.ThrowsAny<OutOfMemoryException>(edit);
            Assert.True(JsonReferenceComparison.AreEqual(JsonSerializer.SerializeToElement(_expected), Editor.Root));
        }
    }

    [Fact]
    public void A_location_that_does_not_exist_throws_instead_of_writing_elsewhere()
    {
        Create(JsonNode.Parse("""{"a":[1],"b":2}"""));
        Assert.All(
            (int[][])[[2], [-1], [0, 1], [1, 0]], location => Assert.Throws<ArgumentOutOfRangeException>(() => Editor.Replace(location, _parser.Null())));
        AssertAsExpected();
    }

    private void Create(JsonNode? node)
    {
        _expected = node;
        _store[0].CreateJson("doc"u8, Parse(node));
    }

    private JsonValue Parse(JsonNode? node)
    {
        Assert.True(_parser.TryParse(Encoding.UTF8.GetBytes(node?.ToJsonString() ?? "null"), out var value, out var error), error);
        return value;
    }

    private void AssertAsExpected()
    {
        var root = Editor.Root;
        Assert.True(JsonReferenceComparison.AreEqual(JsonSerializer.SerializeToElement(_expected), root));
        Assert.True(root.DeepEquals(Parse(_expected)));
        var room = JsonLimits.TextSizeMax - root.TextSize;
        Assert.Equal((true, false), (Editor.HasRoomFor(room), Editor.HasRoomFor(room + 1)));
    }

    private void Edit(Random random)
    {
        _parser.Reset();
        var (node, value, location) = (_expected, Editor.Root, new List<int>());
        while (value.Count > 0 && random.Next(4) > 0)
        {
            var index = random.Next(value.Count);
            var child = ChildrenOf(value)[index];
            location.Add(child.Position);
            if (random.Next(6) == 0)
            {
                Editor.Replace([.. location], Parse(node![index] = NewValue(random)));
                return;
            }

            (node, value) = (node![index], child.Value);
        }

        if (node is JsonArray elements)
        {
            EditArray(random, [.. location], elements);
        }
        else if (node is JsonObject members)
        {
            EditObject(random, [.. location], members);
        }
        else if (value.Kind == JsonKind.String && location.Count > 0)
        {
            AppendText(random, [.. location], node!);
        }
        else if (location.Count == 0)
        {
            Editor.Replace([], Parse(_expected = NewValue(random)));
        }
    }

    private void AppendText(Random random, int[] location, JsonNode node)
    {
        var text = RandomJson.Text(random);
        Editor.AppendText(location, Encoding.UTF8.GetBytes(text));
        node.ReplaceWith(node.GetValue<string>() + text);
    }

    private void EditArray(Random random, int[] location, JsonArray elements)
    {
        var index = random.Next(elements.Count + 1);
        switch (random.Next(4))
        {
            case 0:
                var count = random.Next(Math.Min(4, elements.Count - index) + 1);
                Editor.RemoveRange(location, index, count);
                elements.RemoveRange(index, count);
                break;
            case 1:
                RemoveSome(random, location, elements.RemoveAt);
                break;
            default:
                var added = Enumerable.Range(0, random.Next(1, 4)).Select(_ => NewValue(random)).ToList();
                Editor.Insert(location, index, [.. added.Select(Parse)]);
                added.ForEach(element => elements.Insert(index++, element));
                break;
        }
    }

    private void EditObject(Random random, int[] location, JsonObject members)
    {
        var name = RandomJson.Name(random);
        if (members.ContainsKey(name) || random.Next(4) == 0)
        {
            RemoveSome(random, location, members.RemoveAt);
        }
        else
        {
            Editor.AddMember(location, Encoding.UTF8.GetBytes(name), Parse(members[name] = NewValue(random)));
        }
    }

    private void RemoveSome(Random random, int[] location, Action<int> removeExpected)
    {
        var share = random.Next(10) == 0 ? 0.9 : 0.15;
        var chosen = ChildrenOf(Editor.At(location)).Index().Where(_ => random.NextDouble() < share).ToList();
        Editor.RemoveChildren(location, [.. chosen.Select(child => child.Item.Position)]);
        foreach (var child in Enumerable.Reverse(chosen))
        {
            removeExpected(child.Index);
        }
    }

    private static JsonNode? NewValue(Random random) => RandomJson.Value(random, random.Next(30) == 0 ? 150 : random.Next(5));

    private static List<JsonChild> ChildrenOf(JsonValue value)
    {
        var children = new List<JsonChild>();
        foreach (var child in value)
        {
            children.Add(child);
        }

        return children;
    }
}
