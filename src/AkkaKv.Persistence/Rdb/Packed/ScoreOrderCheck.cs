using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Persistence.Rdb.Packed;

/// <summary>Checks the order of members and scores in a sorted set's listpack.</summary>
internal static class ScoreOrderCheck
{
    /// <summary>Whether a validated listpack of members and scores is in the store's order: ascending by score, then by the member's bytes.</summary>
    public static bool IsSorted(ReadOnlySpan<byte> pack)
    {
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        Span<byte> previousScratch = stackalloc byte[CollectionElement.ScratchSize];
        var (previousAt, previousScore) = (-1, double.NegativeInfinity);
        for (var at = Listpack.First(pack); at >= 0; at = Listpack.Next(pack, at))
        {
            var memberAt = at;
            at = Listpack.Next(pack, at);
            SortedSetScoreParser.TryRead(Listpack.Get(pack, at), out var score);
            if (previousAt >= 0 && score <= previousScore)
            {
                var previous = Listpack.Get(pack, previousAt).AsBytes(previousScratch);
                if (score < previousScore || Listpack.Get(pack, memberAt).AsBytes(scratch).SequenceCompareTo(previous) <= 0)
                {
                    return false;
                }
            }

            (previousAt, previousScore) = (memberAt, score);
        }

        return true;
    }
}
