using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>
/// A small sorted set, stored as in Redis: one listpack of alternating members and scores, in sorted order. An element is identified by its member's offset in
/// the listpack.
/// </summary>
internal static class PackedSortedSet
{
    /// <summary>The number of members in a compact sorted set.</summary>
    public static int Count(ReadOnlySpan<byte> pack) => Listpack.Count(pack) / 2;

    /// <summary>Finds a member's offset in a compact sorted set's listpack; -1 if the member is missing.</summary>
    public static int Find(ReadOnlySpan<byte> pack, ReadOnlySpan<byte> member) => Listpack.Find(pack, member, Listpack.First(pack), skip: 1);

    /// <summary>The listpack offset of the sorted set member with the given rank, which must exist.</summary>
    public static int At(ReadOnlySpan<byte> pack, int rank) => Listpack.Seek(pack, rank * 2);

    /// <summary>The listpack offset of the next sorted set member; -1 if there is none.</summary>
    public static int Next(ReadOnlySpan<byte> pack, int at) => Listpack.Next(pack, Listpack.OffsetAfter(pack, at));

    /// <summary>The listpack offset of the previous sorted set member; -1 if there is none.</summary>
    public static int Previous(ReadOnlySpan<byte> pack, int at)
    {
        var score = Listpack.Previous(pack, at);
        return score < 0 ? -1 : Listpack.Previous(pack, score);
    }

    public static CollectionElement MemberAt(ReadOnlySpan<byte> pack, int at) => Listpack.Get(pack, at);

    public static double ScoreAt(ReadOnlySpan<byte> pack, int at) => ListpackScoreEncoding.Read(Listpack.Get(pack, Listpack.OffsetAfter(pack, at)));

    /// <summary>The rank of the sorted set member at a listpack offset.</summary>
    public static int RankOf(ReadOnlySpan<byte> pack, int at)
    {
        var rank = 0;
        for (var other = Listpack.First(pack); other != at; other = Next(pack, other))
        {
            rank++;
        }

        return rank;
    }

    /// <summary>Inserts a new member into a compact sorted set, in score order.</summary>
    public static void Add(StoredValueHandle location, ReadOnlySpan<byte> member, double score) =>
        Insert(location, InsertionOffset(location.Bytes, member, score), member, score);

    /// <summary>Adds a new member that sorts after all others.</summary>
    public static void Append(StoredValueHandle location, ReadOnlySpan<byte> member, double score) =>
        Insert(location, Listpack.TotalBytes(location.Bytes) - 1, member, score);

    /// <summary>Removes consecutive members and their scores from a compact sorted set, starting at a listpack offset.</summary>
    public static void Remove(StoredValueHandle location, int at, int count) => new ListpackValueEditor(location).Delete(at, count * 2);

    private static void Insert(StoredValueHandle location, int at, ReadOnlySpan<byte> member, double score)
    {
        var scoreElement = ListpackScoreEncoding.Write(score, stackalloc byte[ListpackScoreEncoding.MaxLength]);
        new ListpackValueEditor(location).InsertPair(at, CollectionElement.Canonical(member), scoreElement);
    }

    /// <summary>The listpack offset at which a new member must be inserted to keep the sorted set in order.</summary>
    private static int InsertionOffset(ReadOnlySpan<byte> pack, ReadOnlySpan<byte> member, double score)
    {
        // Members often arrive in ascending order, as when the scores are times.
        var end = Listpack.TotalBytes(pack) - 1;
        var last = Previous(pack, end);
        if (last < 0 || !SortsAfter(pack, last, member, score))
        {
            return end;
        }

        var at = Listpack.First(pack);
        while (!SortsAfter(pack, at, member, score))
        {
            at = Next(pack, at);
        }

        return at;
    }

    private static bool SortsAfter(ReadOnlySpan<byte> pack, int at, ReadOnlySpan<byte> member, double score)
    {
        var other = ScoreAt(pack, at);
        return other > score || (other == score && Compare(MemberAt(pack, at), member) > 0);
    }

    private static int Compare(CollectionElement element, ReadOnlySpan<byte> member) =>
        element.AsBytes(stackalloc byte[CollectionElement.ScratchSize]).SequenceCompareTo(member);
}
