using AkkaKv.Keyspace.Memory;
using AkkaKv.Search.Schema;
using AkkaKv.Tests.Keyspace;
using AkkaKv.Tests.Protocol;
using AkkaKv.Tests.Support;
using static AkkaKv.Tests.Search.Vectors.SampleVectorField;

namespace AkkaKv.Tests.Search.Vectors;

[Collection(AllocationTestCollection.Name)]
public sealed class VectorIndexTests
{
    [Fact]
    public void A_write_leaves_the_graph_alone_and_an_unchanged_vector_causes_no_work()
    {
        using var field = new SampleVectorField(Hnsw(metric: VectorMetric.Cosine));
        field.Fill(50);
        var vector = field.NextVector();
        field.Set(7, vector);
        field.Set(60);
        field.Remove(8);
        Assert.Equal((50, 2, 50), (field.Index.Count, field.Index.UnlinkedCount, field.Index.GraphCount));
        Assert.Equal((true, false), (field.Index.Contains(60), field.Index.Contains(8)));

        field.LinkAll();
        var (used, changes) = (field.Heap.UsedBytes, field.Index.Changes);
        field.Set(7, vector);
        Assert.Equal((used, changes, false), (field.Heap.UsedBytes, field.Index.Changes, field.Index.LinkSome()));
    }

    [Fact]
    public void A_flat_field_has_no_graph()
    {
        using var field = new SampleVectorField(Hnsw(100) with { Algorithm = VectorAlgorithm.Flat });
        field.Fill(2000);
        Assert.Equal((2000, 0, 0), (field.Index.Count, field.Index.UnlinkedCount, field.Index.GraphCount));
        Assert.InRange(field.Heap.UsedBytes / 2000, 400, 470);
        Assert.Equal(1, field.Recall(ef: 10));
    }

    [Fact]
    public void Long_vectors_are_linked_and_removed_in_several_steps_each()
    {
        using var field = new SampleVectorField(Hnsw(8192));
        field.Fill(40);
        field.Set(40);
        Assert.InRange(field.LinkAll(), 4, 40);
        field.Remove(3);
        Assert.InRange(field.LinkAll(), 2, 100);
    }

    [Fact]
    public void Random_changes_at_any_point_of_the_linking_keep_the_graph_whole_and_leak_nothing()
    {
        using var field = new SampleVectorField(Hnsw(1500) with { M = 4, EfConstruction = 8 }, new NativeHeap(guarded: true));
        var vectors = Enumerable.Range(0, 100).Select(_ => field.Bytes(field.NextVector())).ToArray();
        for (var step = 0; step < 3000; step++)
        {
            var document = 100 * field.Random.Next(step < 2000 ? 60 : 3);
            if (field.Random.Next(3) == 0)
            {
                field.Remove(document);
            }
            else
            {
                field.Index.Set(document, vectors[field.Random.Next(vectors.Length)]);
                field.Documents.Add(document);
            }

            for (var turns = field.Random.Next(4); turns > 0; turns--)
            {
                field.Index.LinkSome();
            }

            Assert.Equal(field.Documents.Count, field.Index.Count);
            if (step % 500 == 0)
            {
                CheckGraph(field);
            }
        }

        foreach (var document in field.Documents.ToArray())
        {
            field.Remove(document);
        }

        CheckGraph(field);
        Assert.InRange(field.Heap.UsedBytes, 0, 5000);
    }

    [Fact]
    public void A_document_keeps_its_vector_when_memory_runs_out()
    {
        var memory = new LimitedMemorySource();
        using var field = new SampleVectorField(Hnsw(1000), new NativeHeap(new SharedHeapState(memory)));
        var (kept, other) = (field.NextVector(), field.NextVector());
        field.Set(0, kept);
        memory.Limit = memory.Taken;
        Assert.Throws<OutOfMemoryException>(void () =>
        {
            while (true)
            {
                field.Set(field.Documents.Count, other);
            }
        });
        Assert.Throws<OutOfMemoryException>(() => field.Set(0, other));
        Assert.Equal((field.Documents.Count, 0), (field.Index.Count, field.Query(kept).DistanceTo(0)));
    }

    [Fact]
    public void Writes_and_their_linking_allocate_no_managed_memory()
    {
        using var field = new SampleVectorField(Hnsw(metric: VectorMetric.Cosine));
        field.Fill(200);
        var (first, second) = (field.Bytes(field.NextVector()), field.Bytes(field.NextVector()));
        Assert.Equal(0, ManagedAllocationMeter.TakenBy(() =>
        {
            field.Index.Set(300, first);
            field.LinkAll();
            field.Index.Set(300, second);
            field.LinkAll();
            field.Index.Remove(300);
            field.LinkAll();
        }));
    }

    private static unsafe void CheckGraph(SampleVectorField field)
    {
        field.LinkAll();
        var graph = field.Index.Graph;
        var copies = field.Query().DuplicatesWithin(() => double.PositiveInfinity).ToList();
        Assert.Equal((field.Documents.Count - copies.Count, copies.Count), (graph->Count, field.Index.Duplicates.Count));
        foreach (var document in field.Documents.Except(copies))
        {
            var node = field.Index.NodeOf(document);
            Assert.True(graph->Nodes[node->Id] == node);
            for (var layer = 0; layer <= node->Level; layer++)
            {
                foreach (var id in node->Links(layer).Ids)
                {
                    Assert.True(id < graph->Count && graph->Nodes[id]->Level >= layer && graph->Nodes[id]->Links(layer).Ids.Contains(node->Id));
                }
            }
        }
    }
}
