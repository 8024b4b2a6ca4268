using AkkaKv.Commands.Execution;
using AkkaKv.Keyspace.Values.VectorSets;

namespace AkkaKv.Commands.Handlers.VectorSets;

/// <summary>An element as it was when a search met it.</summary>
internal readonly record struct CopiedMatch(byte[] Name, float Distance, byte[] Attributes);

/// <summary>The nearest elements that a search in steps has met, each once. They are copies, because the set may change before the reply is written.</summary>
internal sealed class CopiedMatches(int countMax, SimilarityOptions options) : IMatchCollector
{
    // By the complements of their ranks, so that the farthest is first. Both have their full size from the start: growing would be a long step.
    private readonly PriorityQueue<CopiedMatch, long> _matches = new(countMax);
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

        var match = new CopiedMatch(element.Name.ToArray(), distance, options.WithAttributes ? element.Attributes.ToArray() : []);
        _names.Add(match.Name);
        _matches.Enqueue(match, ~rank);
    }

    public CopiedMatch TakeFarthest() => _matches.Dequeue();
}
