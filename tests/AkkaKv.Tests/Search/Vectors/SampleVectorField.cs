using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Vectors;

namespace AkkaKv.Tests.Search.Vectors;

/// <summary>
/// A vector index for tests, with its own memory heap and a seeded generator of clustered vectors. It also tracks which documents have a vector.
/// </summary>
internal sealed class SampleVectorField : IDisposable
{
    private readonly double[][] _centres;

    public SampleVectorField(VectorField field, NativeHeap? heap = null)
    {
        Heap = heap ?? new NativeHeap();
        Index = new VectorIndex(field, Heap);
        _centres = [.. Enumerable.Range(0, 12).Select(_ => Near(new double[field.Dimensions], 1))];
    }

    public Random Random { get; } = new(11);

    public NativeHeap Heap { get; }

    public VectorIndex Index { get; }

    public HashSet<int> Documents { get; } = [];

    public static VectorField Hnsw(int dimensions = 8, VectorMetric metric = VectorMetric.L2, VectorType type = VectorType.Float32) => new()
    {
        Number = 0,
        Identifier = "v",
        Name = "v",
        Algorithm = VectorAlgorithm.Hnsw,
        Type = type,
        Dimensions = dimensions,
        Metric = metric,
        M = 8,
        EfConstruction = 40,
    };

    /// <summary>Builds a nearest-neighbour request whose ties go to the higher document id, an order that no scan would produce by accident.</summary>
    public static KnnSearchOptions Request(int count, int? ef = null, bool isExact = false) => new(count, (left, right) => right.CompareTo(left), ef, isExact);

    /// <summary>Runs a search to its end, with an action between its steps.</summary>
    public static List<VectorHit> Run(Func<Func<VectorHit, bool>, IEnumerable<WorkYieldPoint>> search, Action? betweenSteps = null)
    {
        List<VectorHit> hits = [];
        foreach (var _ in search(hit => { hits.Add(hit); return true; }))
        {
            betweenSteps?.Invoke();
        }

        return hits;
    }

    public double[] NextVector() => Near(_centres[Random.Next(_centres.Length)], 0.4);

    public byte[] Bytes(double[] vector) => Index.Field.Type switch
    {
        VectorType.Float64 => MemoryMarshal.AsBytes<double>(vector).ToArray(),
        VectorType.Float32 => MemoryMarshal.AsBytes<float>(Array.ConvertAll(vector, component => (float)component)).ToArray(),
        _ => MemoryMarshal.AsBytes<Half>(Array.ConvertAll(vector, component => (Half)component)).ToArray(),
    };

    public VectorQuery Query(double[]? vector = null) => new(Index, Bytes(vector ?? NextVector()));

    public void Set(int document, double[]? vector = null)
    {
        Index.Set(document, Bytes(vector ?? NextVector()));
        Documents.Add(document);
    }

    public void Remove(int document)
    {
        Index.Remove(document);
        Documents.Remove(document);
    }

    public void Fill(int count)
    {
        for (var document = 0; document < count; document++)
        {
            Set(document);
        }

        LinkAll();
    }

    /// <summary>Links all pending vectors into the graph, and returns how many steps that took.</summary>
    public int LinkAll()
    {
        var steps = 0;
        while (Index.LinkSome())
        {
            steps++;
        }

        return steps;
    }

    /// <summary>Returns all documents, nearest to the query vector first, as an exact KNN search would order them.</summary>
    public IEnumerable<VectorHit> Scan(VectorQuery query) =>
        Documents.Select(document => new VectorHit(document, query.DistanceTo(document))).OrderBy(hit => hit.Distance).ThenByDescending(hit => hit.Document);

    /// <summary>The recall of vector searches: the fraction of the ten true nearest documents that they find.</summary>
    public double Recall(int ef, Func<int, bool>? filter = null) => Enumerable.Range(0, 40).Average(_ =>
    {
        var query = Query();
        var hits = Run(accept => query.Nearest(Request(10, ef), filter, accept));
        Assert.Equal(10, hits.DistinctBy(hit => hit.Document).Count());
        return hits.Intersect(Scan(query).Where(hit => filter?.Invoke(hit.Document) ?? true).Take(10)).Count() / 10.0;
    });

    public void Dispose() => Heap.Dispose();

    private double[] Near(double[] centre, double spread) =>
        Array.ConvertAll(centre, component => component + (spread * (Random.NextDouble() - Random.NextDouble())));
}
