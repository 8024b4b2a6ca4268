using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Arrays;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Files;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Router.Harness;
using static AkkaKv.Tests.Commands.Imports.SlotMoveFixture;

namespace AkkaKv.Tests.Commands.Arrays;

/// <summary>What the comparison with Redis 8.8 leaves out: the tree, large arrays, the greatest indexes, events and the feature level.</summary>
public sealed class ArrayTests : IDisposable
{
    private const int Kinds = 5;

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(1, 8)]
    [InlineData(2, 14)]
    [InlineData(3, 64)]
    public void The_tree_has_the_elements_of_a_sorted_dictionary(int seed, int bits)
    {
        var (random, model, database) = (new Random(seed), new SortedDictionary<ulong, byte[]>(), _node.Store[0]);
        var array = new ArrayEditor(database, "k"u8, default);
        ulong Index() => Math.Min((((ulong)random.NextInt64() << 1) | (uint)random.Next(2)) >> random.Next(64 - bits, 64), ArrayView.IndexMax);
        for (var step = 0; step < 2000; step++)
        {
            var (start, end) = (Index(), Index());
            var (low, high) = (Math.Min(start, end), Math.Max(start, end));
            var inside = model.Keys.Where(index => index >= low && index <= high).ToList();
            List<ulong> visited = [];
            for (var elements = array.View.Between(start, end); elements.MoveNext(); visited.Add(elements.Index))
            {
                Assert.Equal(model[elements.Index], TextOf(elements.Element));
            }

            Assert.Equal(start <= end ? inside : Enumerable.Reverse(inside), visited);
            List<string> inLeaves = [];
            for (var elements = array.View.Between(start, end); elements.MoveNextLeaf(out var leaf);)
            {
                inLeaves.InsertRange(start <= end ? inLeaves.Count : 0, leaf.ToArray().Select(element => Convert.ToHexString(TextOf(element))));
            }

            Assert.Equal(inside.Select(index => Convert.ToHexString(model[index])), inLeaves);
            Assert.Equal((model.Count, model.Count == 0 ? 0 : model.Keys.Last() + 1), ((int)array.View.Count, array.View.Length));
            if (step % 100 == 99)
            {
                Assert.Equal(inside.Count(model.Remove), array.Remove(low, high));
                continue;
            }

            Assert.Equal(model.ContainsKey(start), array.View.TryGet(start, out _));
            var value = random.GetItems<byte>([0, 1, 255], random.Next(12));
            Assert.Equal(!model.ContainsKey(start), array.Set(start, value));
            model[start] = value;
        }
    }

    [Fact]
    public void An_element_gives_back_its_bytes_however_much_they_look_like_a_number()
    {
        var (random, array) = (new Random(1), new ArrayEditor(_node.Store[0], "k"u8, default));
        byte[] symbols = [.. "--00001234567899/:+... "u8, 0, 0xB0, 0xFF];
        for (var round = 0; round < 100_000; round++)
        {
            var text = round % 2 == 0 ? random.GetItems(symbols, random.Next(10)) : Encoding.ASCII.GetBytes(RandomNumber(random, random.Next(Kinds)));
            array.Set(0, text);

            Assert.True(array.View.TryGet(0, out var element));
            Assert.Equal(text, TextOf(element));
            Assert.Equal(DecimalNumber.TryParse(text, out var number) && number is >= -(1L << 61) and < 1L << 61, element.IsInteger);
            Assert.Equal(1, ArrayElement.Count(array.View.Between(0, 0), text));
        }
    }

    [Fact]
    public void Numbers_in_their_slots_are_combined_as_their_texts_are()
    {
        var random = new Random(1);
        for (var round = 0; round < 400; round++)
        {
            var (kinds, count) = (random.GetItems([.. Enumerable.Range(0, Kinds)], random.Next(1, 3)), random.Next(1, 300));
            string[] texts = [.. Enumerable.Range(0, count).Select(_ => RandomNumber(random, kinds[random.Next(kinds.Length)]))];

            // With an exponent, a number stays a text. A decimal that needs rounding may count as a double in its plain form, so it keeps that.
            _node.Line("DEL packed texts");
            _node.Do(["ARSET", "packed", "5", .. texts]);
            _node.Do(["ARSET", "texts", "5", .. texts.Select(text => kinds.Contains(Kinds - 1) && text.Contains('.') ? text : text + "e0")]);
            foreach (var operation in (string[])["SUM", "MIN", "MAX", "AND", "OR", "XOR"])
            {
                var range = round % 2 == 0 ? "0 400" : "400 0";
                Assert.Equal(_node.Line($"AROP texts {range} {operation}"), _node.Line($"AROP packed {range} {operation}"));
            }
        }
    }

    [Fact]
    public void A_copy_of_a_sparse_array_outlives_its_source_and_grows()
    {
        _node.Line($"ARMSET k 0 a 63 a-longer-value 64 c 5000000 d {ArrayView.IndexMax} e");
        var digest = DataDigest.OfValue(_node.Store[0].Find("k"u8));
        _node.Line("COPY k copy");
        _node.Line("DEL k");

        Assert.Equal(digest, DataDigest.OfValue(_node.Store[0].Find("copy"u8)));
        Assert.Equal(3, _node.Do("ARSET", "copy", "1", "x", "y", "z").Integer);
        Assert.Equal((8, "a-longer-value"), (_node.Do("ARCOUNT", "copy").Integer, _node.Do("ARGET", "copy", "63").Text));
    }

    [Fact]
    public void A_large_array_is_saved_and_moved_in_slices_while_it_changes()
    {
        var array = new ArrayEditor(_node.Store[0], "hello"u8, default);
        for (var index = 0UL; index < 40_000; index++)
        {
            array.Set(index * index * index * 250_000, "a value in a block of its own"u8);
        }

        Array.ForEach(["ARSEEK hello 18446744073709551615", "PEXPIRE hello 100000"], line => _node.Line(line));
        var digest = DataDigest.Of(_node.Store);
        using var target = NodeOf("b", First, Begun);
        var (connection, file) = (target.StartImport(), new OutputBuffer());
        using var moved = _node.Store.TryBeginSnapshot(inParts: true)!;
        using var saved = _node.Store.TryBeginSnapshot(inParts: true)!;
        var commands = new SnapshotCommandDump(moved, _ => true, _node.NowMs, SystemClock.Instance, SystemBackgroundWorkRunner.Instance);
        var writer = new StoreRdbWriter(saved, file, new RdbPreamble(RdbPreamble.CompatibleVersion, 1_700_000_000, 12345, Replication: null));
        for (var round = 0; !writer.Continue(1000) || !commands.IsComplete; round++)
        {
            target.Send(connection, commands.IsComplete ? new OutputBuffer() : commands.WritePiece());
            _node.Line($"ARSET hello {round} changed");
        }

        Assert.Equal("OK", connection.Line("CLUSTER IMPORTSLOTS END m1"));
        target.Learn(Completed);
        using var loaded = new KeyValueStore(16, hashSeed: 1);
        var reader = new RdbReader(new RdbKeyspaceLoader(loaded));
        reader.Feed(file.ToArray());
        reader.Complete();
        Assert.Equal((digest, digest), (DataDigest.Of(target.Store), DataDigest.Of(loaded)));
        Assert.Equal(PostRedis70ValueFeature.Array, Assert.Single(writer.NewerKeys).Feature);
    }

    [Theory]
    [InlineData("ARSET k 18446744073709551614 a|ARLEN k|ARSCAN k 18446744073709551614 0", "1|18446744073709551615|[[18446744073709551614 a]]")]
    [InlineData("ARSET k 18446744073709551614 a b|ARSET k 18446744073709551615 a|EXISTS k", "-ERR|-ERR|0")]
    [InlineData("ARSET k 0 a|ARSEEK k 18446744073709551614|ARINSERT k b c|ARINSERT k b|ARNEXT k|ARINSERT k c", "1|1|-ERR|18446744073709551614|nil|-ERR")]
    [InlineData("ARMSET k 1 a 4095 b 4096 c|ARINFO k|ARINFO none",
        "3|[count 3 len 4097 next-insert-index 0 slices 2 directory-size 0 super-dir-entries 0 slice-size 4096]|-ERR")]
    [InlineData("ARSET k 0 a|ARGREP k - + RE (|ARGREP k - + RE (a{999}){999}|ARGREP k - + RE A NOCASE", "1|-ERR|-ERR|[0]")]
    public void A_router_passes_on_the_replies_at_the_limits(string requests, string replies)
    {
        using var world = new RouterSimulation(shards: 3);
        Assert.Equal(replies, world.Connect().Ask(requests));
    }

    [Fact]
    public void Writes_publish_their_events_and_are_propagated_as_they_are()
    {
        string[] writes = ["ARSET k 0 a", "ARMSET k 1 b", "ARSEEK k 2", "ARINSERT k c", "ARRING k 9 d", "ARDEL k 0", "ARDELRANGE k 9 0"];
        var listener = _node.Listen();
        _node.Replication.DropPropagated();
        Array.ForEach([.. writes, "ARDEL k 0", "ARSEEK k 0"], line => _node.Line(line));

        Assert.Equal(writes, _node.Propagated);
        Assert.Equal(
            "new arset armset arseek arinsert arring ardel ardelrange del",
            string.Join(' ', listener.Received().Select(message => message[2].Text.Split("__:")[1])));
    }

    private static byte[] TextOf(ArrayElement element) => element.ToText(new byte[ArrayElement.BufferLength]).ToArray();

    private static string RandomNumber(Random random, int kind) => (random.Next(4) == 0 ? "-" : "") + kind switch
    {
        0 => $"{random.Next(1000)}",
        1 => $"{random.NextInt64() >> random.Next(12)}",
        2 => $"{random.NextInt64(1L << 56)}",
        3 => $"{random.NextInt64() >> random.Next(24, 64)}.{random.Next(16) * 625:D4}",
        _ => $"{random.NextInt64() >> random.Next(64)}.{random.GetString("00123456789", random.Next(1, 19))}",
    };
}
