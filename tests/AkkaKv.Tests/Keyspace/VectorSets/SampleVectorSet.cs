using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Modules.Vectors;
using AkkaKv.Modules.VectorSets;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Tests.Keyspace.VectorSets;

/// <summary>A test store with one vector set under the key "set", and a seeded generator of clustered vectors to fill it.</summary>
internal sealed class SampleVectorSet : IDisposable
{
    private readonly float[][] _centres;

    public SampleVectorSet(VectorSetParameters shape, bool guarded = false, NativeMemorySource? source = null)
    {
        Store = new KeyValueStore(1, hashSeed: 0x5EED, guarded, source);
        Database.CreateVectorSet("set"u8, shape);
        _centres = [.. Enumerable.Range(0, 12).Select(_ => Near(new float[shape.Dimensions], 1))];
    }

    public Random Random { get; } = new(7);

    public KeyValueStore Store { get; }

    public Database Database => Store[0];

    public KeyValueEntry Entry => Database.Find("set"u8);

    public VectorSetEditor Editor => Database.EditVectorSet(Entry);

    public VectorSetView View => Entry.ReadVectorSet();

    public static byte[] Name(int number) => Encoding.ASCII.GetBytes($"e{number}");

    public static byte[] Dump(KeyValueEntry entry) => DumpPayload.Create(entry, compress: false).ToArray();

    public float[] NextVector() => Near(_centres[Random.Next(_centres.Length)], 0.4f);

    public void Fill(int count)
    {
        for (var number = 0; number < count; number++)
        {
            Editor.Add(Name(number), NextVector(), ef: 48, Encoding.ASCII.GetBytes(number % 2 == 0 ? $"{number % 100}" : ""));
        }
    }

    /// <summary>The recall of vector searches: the fraction of the ten true nearest elements that they find.</summary>
    public double Recall(int ef, IAttributeFilter? filter = null)
    {
        const int queries = 100;
        var found = 0;
        for (var query = 0; query < queries; query++)
        {
            var vector = NextVector();
            var tenth = View.Scan(vector, 10, filter).DistanceAt(9);
            var matches = View.Search(vector, ef, filter);
            for (var index = 0; index < Math.Min(10, matches.Count); index++)
            {
                found += matches.DistanceAt(index) <= tenth ? 1 : 0;
            }
        }

        return found / (10.0 * queries);
    }

    /// <summary>
    /// Checks that every link in the HNSW graph is bidirectional and has the right distance. Returns how many elements are reachable from the entry point on
    /// layer 0.
    /// </summary>
    public unsafe int CheckGraph()
    {
        var graph = &VectorSetHeader.Of(Entry.Block)->Graph;
        for (var id = 0; id < graph->Count; id++)
        {
            var node = graph->Nodes[id];
            Assert.True(node->Id == id && VectorSetElementData.Of(node)->Node == node);
            for (var layer = 0; layer <= node->Level; layer++)
            {
                var links = node->Links(layer);
                for (var index = 0; index < links.Count; index++)
                {
                    Assert.True(links.Ids[index] > (index == 0 ? -1 : links.Ids[index - 1]) && links.Ids[index] < graph->Count && links.Ids[index] != id);
                    var other = graph->Nodes[links.Ids[index]];
                    Assert.True(other->Level >= layer && other->Links(layer).Ids.Contains(id) && links.Distances[index] == graph->Distance(node, other));
                }
            }
        }

        return graph->Count == 0
            ? 0
            : HnswGraphSearch.Current.InLayer(graph, graph->Entry, graph->Entry, 0, graph->Count, default(AcceptAllNodesFilter), long.MaxValue).Length;
    }

    public void Dispose() => Store.Dispose();

    private float[] Near(float[] centre, float spread) =>
        Array.ConvertAll(centre, component => component + (spread * (Random.NextSingle() - Random.NextSingle())));
}
