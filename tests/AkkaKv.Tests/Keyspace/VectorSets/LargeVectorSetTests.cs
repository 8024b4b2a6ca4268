using AkkaKv.Keyspace;
using AkkaKv.Modules.Vectors;
using AkkaKv.Modules.VectorSets;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Files;
using AkkaKv.Platform;
using AkkaKv.Tests.Commands.Harness;
using static AkkaKv.Tests.Commands.Imports.SlotMoveFixture;
using static AkkaKv.Tests.Keyspace.VectorSets.SampleVectorSet;

namespace AkkaKv.Tests.Keyspace.VectorSets;

/// <summary>Tests vector sets so large that they move to another shard one element at a time.</summary>
public sealed class LargeVectorSetTests
{
    private static readonly VectorSetParameters Shape = new(6, Quantization.Q8, M: 4, ProjectedFrom: 9);

    [Fact]
    public unsafe void A_set_too_large_for_RESTORE_moves_with_its_bits_links_and_expiry()
    {
        using var set = new SampleVectorSet(Shape);
        using var source = new TestNode();
        set.Fill(200);
        foreach (var (name, attributes, record) in Records(set))
        {
            Assert.True(source.Store[0].TryLoadVector("hello"u8, source.Store[0].Find("hello"u8), name, attributes, record));
        }

        Assert.Equal(Dump(set.Entry), Dump(source.Store[0].Find("hello"u8)));
        source.Line("PEXPIRE hello 100000");

        // Fake the vector set's recorded size instead of filling it, to save the test memory and time.
        VectorSetHeader.Of(source.Store[0].Find("hello"u8).Block)->Bytes += 1L << 30;
        using var target = NodeOf("b", First, Begun);
        var connection = target.StartImport();
        using var snapshot = source.Store.TryBeginSnapshot()!;
        var dump = new SnapshotCommandDump(snapshot, _ => true, source.NowMs, SystemClock.Instance, SystemBackgroundWorkRunner.Instance);
        while (!dump.IsComplete)
        {
            target.Send(connection, dump.WritePiece());
        }

        Assert.Equal("OK", connection.Line("CLUSTER IMPORTSLOTS END m1"));
        target.Learn(Completed);

        Assert.Equal(200, target.Replication.PropagatedBytes.AsSpan().Count("VLOAD"u8));
        Assert.Equal(Dump(set.Entry), Dump(target.Store[0].Find("hello"u8)));
        Assert.Equal(DataDigest.Of(source.Store), DataDigest.Of(target.Store));
    }

    [Fact]
    public void A_record_that_is_damaged_or_out_of_turn_is_refused_or_leaves_a_valid_graph()
    {
        using var original = new SampleVectorSet(Shape);
        original.Fill(30);
        var records = Records(original);
        using var set = new SampleVectorSet(Shape, guarded: true);
        Assert.False(Load(records[1].Name, records[1].Record));
        Assert.All(records[..^1], element => Assert.True(Load(element.Name, element.Record)));
        var (name, _, last) = records[^1];
        Assert.False(Load(records[0].Name, last));
        for (var position = 0; position < last.Length; position++)
        {
            foreach (var record in (byte[][])[last[..position], With(1), With(16), With(29), With(0x80), With(0xFF)])
            {
                if (!Load(name, record))
                {
                    continue;
                }

                set.CheckGraph();
                set.Editor.Remove(name);
            }

            byte[] With(byte value) => [.. last[..position], value, .. last[(position + 1)..]];
        }

        Assert.Equal(29, set.CheckGraph());

        bool Load(byte[] element, byte[] record) => set.Database.TryLoadVector("set"u8, set.Entry, element, default, record);
    }

    [Fact]
    public void A_record_with_a_link_above_its_own_level_is_refused()
    {
        // The layout of a serialised vector set element: the third byte is its level in the HNSW graph, and each link to a neighbour takes one byte for the
        // layer plus four more.
        const int LevelAt = 2;
        const int LinkBytes = 5;
        using var original = new SampleVectorSet(Shape);
        original.Fill(100);
        var records = Records(original);
        var upper = records.FindLastIndex(element => element.Record[^LinkBytes] > 0);
        using var set = new SampleVectorSet(Shape, guarded: true);
        Assert.All(records[..upper], element => Assert.True(set.Database.TryLoadVector("set"u8, set.Entry, element.Name, default, element.Record)));
        var (name, _, record) = records[upper];
        Assert.NotEqual(0, record[LevelAt]);
        record[LevelAt] = 0;

        Assert.False(set.Database.TryLoadVector("set"u8, set.Entry, name, default, record));
    }

    private static unsafe List<(byte[] Name, byte[] Attributes, byte[] Record)> Records(SampleVectorSet set)
    {
        var root = VectorSetHeader.Of(set.Entry.Block);
        var buffer = new byte[VectorSetElementRecord.BytesMax(root->Graph.Format)];
        var records = new List<(byte[], byte[], byte[])>();
        for (var id = 0; id < root->Graph.Count; id++)
        {
            var element = new VectorElement(&root->Graph, root->Graph.Nodes[id]);
            records.Add((element.Name.ToArray(), element.Attributes.ToArray(), buffer[..VectorSetElementRecord.Write(root, element.Node, buffer)]));
        }

        return records;
    }
}
