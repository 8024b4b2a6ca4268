using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Persistence.Rdb.Packed;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Reads values that are one packed buffer. Each buffer is fully validated before it is used. Listpacks and intsets go to the sink whole, since the store has
/// the same formats. Ziplists and zipmaps, which the store does not use, go element by element.
/// </summary>
internal sealed class PackedValueReader(IRdbValueSink sink)
{
    // Redis keeps the expiry of a field in 48 bits.
    private const long LatestFieldExpiryMs = (1L << 48) - 2;

    private readonly byte[] _first = new byte[Ziplist.ScratchSize];
    private readonly byte[] _second = new byte[Ziplist.ScratchSize];

    /// <summary>Reads a value stored as one packed buffer. Returns false, without calling the sink, if it has no elements.</summary>
    public bool Read(byte type, ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> key, in RdbKeyMetadata facts)
    {
        var count = type switch
        {
            RdbValueType.HashZipmap => Checked(Zipmap.Check(bytes), "zipmap"),
            RdbValueType.SetIntset => Checked(Intset.Validate(bytes, deep: true) ? Intset.Count(bytes) : -1, "intset"),
            RdbValueType.ListZiplist or RdbValueType.SortedSetZiplist or RdbValueType.HashZiplist => Checked(Ziplist.Check(bytes), "ziplist"),
            _ => CheckListpack(ref bytes),
        };
        if (count == 0)
        {
            return false;
        }

        switch (type)
        {
            case RdbValueType.HashZipmap:
                sink.BeginHash(key, count, facts);
                ReadZipmap(bytes);
                break;
            case RdbValueType.SetIntset:
                sink.BeginSet(key, count, facts);
                sink.OnIntegers(bytes);
                break;
            case RdbValueType.SetListpack:
                sink.BeginSet(key, count, facts);
                sink.OnMembers(bytes);
                break;
            case RdbValueType.ListZiplist:
                sink.BeginList(key, facts);
                ReadListZiplist(bytes, count);
                break;
            case RdbValueType.HashZiplist:
                sink.BeginHash(key, Pairs(count), facts);
                ReadHashZiplist(bytes, count);
                break;
            case RdbValueType.HashListpack:
                sink.BeginHash(key, Pairs(count), facts);
                sink.OnFields(bytes);
                break;
            case RdbValueType.HashListpackExpiry or RdbValueType.HashListpackExpiryOld:
                CheckFieldExpiries(bytes, count);
                sink.BeginHash(key, count / 3, facts);
                sink.OnExpiringFields(bytes);
                break;
            case RdbValueType.SortedSetZiplist:
                sink.BeginSortedSet(key, Pairs(count), facts);
                ReadSortedSetZiplist(bytes, count);
                break;
            default:
                CheckScores(bytes, count);
                sink.BeginSortedSet(key, count / 2, facts);
                sink.OnScoredMembers(bytes);
                break;
        }

        sink.EndValue();
        return true;
    }

    /// <summary>Adds a ziplist's elements to the list being loaded from the RDB file. An empty ziplist is skipped.</summary>
    public void AddZiplistToList(ReadOnlySpan<byte> bytes) => ReadListZiplist(bytes, Checked(Ziplist.Check(bytes), "ziplist"));

    /// <summary>Adds a listpack's elements to the list being loaded from the RDB file. An empty listpack is skipped.</summary>
    public void AddListpackToList(ReadOnlySpan<byte> bytes)
    {
        if (CheckListpack(ref bytes) > 0)
        {
            sink.OnElements(bytes);
        }
    }

    /// <summary>Validates an untrusted listpack, converts it to the store's form, and returns its number of entries.</summary>
    internal static int CheckListpack(ref ReadOnlySpan<byte> bytes)
    {
        bytes = BackLengths.Convert(bytes, BackLengthForms.Wide);
        return Listpack.Validate(bytes, deep: true) ? Listpack.Count(bytes) : Checked(-1, "listpack");
    }

    /// <summary>Checks that a field's expiry time is in range.</summary>
    internal static void CheckFieldExpiry(long expireAtMs)
    {
        if (expireAtMs is <= 0 or > LatestFieldExpiryMs)
        {
            throw new RdbRefusedException($"a field that expires at {expireAtMs}");
        }
    }

    private static int Checked(int count, string what) => count >= 0 ? count : throw new RdbRefusedException($"a damaged {what}");

    private static int Pairs(int count) => count % 2 == 0 ? count / 2 : throw new RdbRefusedException("a packed value with half a pair");

    private static void CheckScores(ReadOnlySpan<byte> listpack, int count)
    {
        Pairs(count);
        for (var at = Listpack.First(listpack); at >= 0; at = Listpack.Next(listpack, at))
        {
            at = Listpack.Next(listpack, at);
            if (!SortedSetScoreParser.TryRead(Listpack.Get(listpack, at), out _))
            {
                throw new RdbRefusedException("a sorted set with a score that is not a number");
            }
        }
    }

    private static void CheckFieldExpiries(ReadOnlySpan<byte> listpack, int count)
    {
        if (count % 3 != 0)
        {
            throw new RdbRefusedException("a packed value with an incomplete field");
        }

        for (var at = Listpack.First(listpack); at >= 0; at = Listpack.Next(listpack, at))
        {
            at = Listpack.Next(listpack, Listpack.Next(listpack, at));
            var expiry = Listpack.Get(listpack, at);
            if (!expiry.IsInteger)
            {
                throw new RdbRefusedException("a field with an expiry that is not a number");
            }

            if (expiry.Integer != 0)
            {
                CheckFieldExpiry(expiry.Integer);
            }
        }
    }

    private void ReadListZiplist(ReadOnlySpan<byte> ziplist, int count)
    {
        var at = Ziplist.HeadSize;
        for (; count > 0; count--)
        {
            sink.OnElement(Ziplist.Next(ziplist, ref at, _first));
        }
    }

    private void ReadHashZiplist(ReadOnlySpan<byte> ziplist, int count)
    {
        var at = Ziplist.HeadSize;
        for (; count > 0; count -= 2)
        {
            var field = Ziplist.Next(ziplist, ref at, _first);
            sink.OnField(field, Ziplist.Next(ziplist, ref at, _second));
        }
    }

    private void ReadSortedSetZiplist(ReadOnlySpan<byte> ziplist, int count)
    {
        if (HasNegativeZero(ziplist, count))
        {
            sink.OnScoredMembers(ToListpack(ziplist, count));
            return;
        }

        var at = Ziplist.HeadSize;
        for (; count > 0; count -= 2)
        {
            var member = Ziplist.Next(ziplist, ref at, _first);
            sink.OnScored(member, ReadScore(ziplist, ref at));
        }
    }

    private double ReadScore(ReadOnlySpan<byte> ziplist, ref int at) => SortedSetScoreParser.TryParse(Ziplist.Next(ziplist, ref at, _second), out var score)
        ? score
        : throw new RdbRefusedException("a sorted set with a score that is not a number");

    /// <summary>
    /// Whether any score in a sorted set's ziplist is -0, which Redis before 7.0 stored as text. A listpack-encoded sorted set keeps -0 only if it is loaded as
    /// that text; loaded as a number, it would become 0.
    /// </summary>
    private bool HasNegativeZero(ReadOnlySpan<byte> ziplist, int count)
    {
        var has = false;
        var at = Ziplist.HeadSize;
        for (; count > 0; count -= 2)
        {
            Ziplist.Next(ziplist, ref at, _first);
            var score = ReadScore(ziplist, ref at);
            has |= score == 0 && double.IsNegative(score);
        }

        return has;
    }

    private ReadOnlySpan<byte> ToListpack(ReadOnlySpan<byte> ziplist, int count)
    {
        const int entryOverheadMax = 10;
        var listpack = new byte[ziplist.Length + count * entryOverheadMax];
        Listpack.Initialize(listpack);
        var at = Ziplist.HeadSize;
        for (; count > 0; count--)
        {
            Listpack.Append(listpack, Ziplist.Next(ziplist, ref at, _first));
        }

        return listpack.AsSpan(0, Listpack.TotalBytes(listpack));
    }

    private void ReadZipmap(ReadOnlySpan<byte> zipmap)
    {
        for (var at = Zipmap.HeadSize; at < zipmap.Length - 1;)
        {
            Zipmap.Next(zipmap, ref at, out var field, out var value);
            sink.OnField(field, value);
        }
    }
}
