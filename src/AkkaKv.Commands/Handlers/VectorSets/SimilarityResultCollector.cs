using AkkaKv.Modules.VectorSets;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.VectorSets;

/// <summary>A copy of a vector set element, taken when a similarity search visited it.</summary>
internal readonly record struct SimilaritySearchMatch(byte[] Name, float Distance, byte[] Attributes);

/// <summary>
/// The nearest elements that an incremental search has found, without duplicates. They are copies, because the set may change before the reply is written.
/// </summary>
internal sealed class SimilarityResultCollector(int countMax, VectorSimilarityOptions options) : IMatchCollector
{
    // The search results so far, queued by the bitwise complement of their distance rank, so that the farthest is dequeued first. This queue and the set of
    // result names are preallocated, because a resize would make one step of the incremental search too slow.
    private readonly PriorityQueue<SimilaritySearchMatch, long> _matches = new(countMax);
    private readonly HashSet<byte[]> _names = new(countMax, ByteKeyComparer.Instance);

    public int Count => _matches.Count;

    public bool Wants(long rank) => Count < countMax || (_matches.TryPeek(out _, out long farthest) && rank < ~farthest);

    public void Add(VectorElement element, float distance, long rank)
    {
        if (!options.IsNearEnough(distance) || _names.GetAlternateLookup<ReadOnlySpan<byte>>().Contains(element.Name))
        {
            return;
        }

        if (Count == countMax)
        {
            _names.Remove(TakeFarthest().Name);
        }

        var match = new SimilaritySearchMatch(element.Name.ToArray(), distance, options.WithAttributes ? element.Attributes.ToArray() : []);
        _names.Add(match.Name);
        _matches.Enqueue(match, ~rank);
    }

    public SimilaritySearchMatch TakeFarthest() => _matches.Dequeue();
}
