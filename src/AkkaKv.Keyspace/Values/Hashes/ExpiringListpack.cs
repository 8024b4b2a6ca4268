using System.Buffers;
using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Platform;

namespace AkkaKv.Keyspace.Values.Hashes;

/// <summary>
/// A compact hash with expiring fields, as in Redis 7.4: a listpack of (field, value, expiry) triples, ordered by expiry. Fields without an expiry have 0 and
/// come last, in insertion order, so expired fields are always a prefix. Fields are identified by their offset.
/// </summary>
/// <param name="location">Where the hash is stored. The caller must already have called <c>BeginChange</c> on this location.</param>
internal readonly ref struct ExpiringListpack(StoredValueHandle location)
{
    /// <summary>The listpack entries per hash field: name, value and expiry.</summary>
    public const int EntriesPerField = 3;

    private const long Never = 0;

    // The size of the listpack entry that encodes "no expiry" as 0: one byte for the value and one for the entry's length.
    private const int NeverSize = 2;

    private ListpackValueEditor Packed => new(location);

    /// <summary>Finds a hash field's offset in the listpack; -1 if the field is missing.</summary>
    public static int Find(ReadOnlySpan<byte> pack, CollectionElement field) => Listpack.Find(pack, field, Listpack.First(pack), EntriesPerField - 1);

    /// <summary>The expiry time of the hash field at a listpack offset, or <see cref="Database.NoExpiry"/>.</summary>
    public static long ExpiryOf(ReadOnlySpan<byte> pack, int at)
    {
        var expireAtMs = Listpack.Get(pack, ExpiryAt(pack, at)).Integer;
        return expireAtMs == Never ? Database.NoExpiry : expireAtMs;
    }

    /// <summary>When the next field expires, or <see cref="Database.NoExpiry"/>.</summary>
    public static long NextExpiryOf(ReadOnlySpan<byte> pack)
    {
        var first = Listpack.First(pack);
        return first < 0 ? Database.NoExpiry : ExpiryOf(pack, first);
    }

    /// <summary>Whether an untrusted listpack of fields, values and expiries is sorted by expiry and has at least one expiring field.</summary>
    public static bool IsInOrder(ReadOnlySpan<byte> pack)
    {
        var last = NextExpiryOf(pack);
        if (last == Database.NoExpiry)
        {
            return false;
        }

        for (var at = Listpack.First(pack); at >= 0; at = Listpack.Next(pack, ExpiryAt(pack, at)))
        {
            var expireAtMs = ExpiryOf(pack, at);
            if (expireAtMs != Database.NoExpiry && (last == Database.NoExpiry || expireAtMs < last))
            {
                return false;
            }

            last = expireAtMs;
        }

        return true;
    }

    /// <summary>
    /// The listpack offset of the first hash field that has not expired, or of the listpack's end if all have. <paramref name="expired"/> receives the number
    /// of expired fields.
    /// </summary>
    public static int FirstUnexpired(ReadOnlySpan<byte> pack, long nowMs, out int expired)
    {
        expired = 0;
        var at = Listpack.HeadSize;
        for (var end = Listpack.TotalBytes(pack) - 1; at < end; expired++)
        {
            var expiryAt = ExpiryAt(pack, at);
            var expireAtMs = Listpack.Get(pack, expiryAt).Integer;
            if (expireAtMs == Never || nowMs <= expireAtMs)
            {
                break;
            }

            at = Listpack.OffsetAfter(pack, expiryAt);
        }

        return at;
    }

    /// <summary>Converts an ordinary compact hash to the layout that supports field expiry.</summary>
    public static void Begin(StoredValueHandle location) => Rewrite(location, ValueLayout.ExpiringPacked, 2);

    /// <summary>Converts a compact hash from the layout with field expiries back to the ordinary layout.</summary>
    public static void End(StoredValueHandle location) => Rewrite(location, ValueLayout.Packed, EntriesPerField);

    /// <summary>Sets a hash field's value. Returns whether the field is new.</summary>
    public bool Set(CollectionElement field, CollectionElement value, bool keepsExpiry)
    {
        var packed = Packed;
        var at = Find(packed.Pack, field);
        if (at < 0)
        {
            packed.AppendPair(field, value);
            packed.Append(new CollectionElement(Never));
            return true;
        }

        packed.Replace(Listpack.OffsetAfter(packed.Pack, at), value);
        if (!keepsExpiry && ExpiryOf(packed.Pack, at) != Database.NoExpiry)
        {
            SetExpiry(at, Database.NoExpiry);
        }

        return false;
    }

    /// <summary>Removes consecutive hash fields, starting at a listpack offset.</summary>
    public void Remove(int at, int count) => Packed.Delete(at, count * EntriesPerField);

    /// <summary>Sets the expiry of the hash field at a listpack offset, and moves the field to keep the expiry order.</summary>
    public void SetExpiry(int at, long expireAtMs)
    {
        var packed = Packed;
        var expiry = expireAtMs == Database.NoExpiry ? Never : expireAtMs;
        packed.Replace(ExpiryAt(packed.Pack, at), new CollectionElement(expiry));
        var pack = location.Bytes;
        var behind = Listpack.OffsetAfter(pack, ExpiryAt(pack, at));
        var target = InsertionOffset(pack, expiry, except: at);
        if (target > behind)
        {
            Rotate(pack[at..target], behind - at);
        }
        else if (target < at)
        {
            Rotate(pack[target..behind], at - target);
        }
    }

    private static int ExpiryAt(ReadOnlySpan<byte> pack, int at) => Listpack.OffsetAfter(pack, Listpack.OffsetAfter(pack, at));

    /// <summary>The listpack offset of the first hash field that expires after the given time, or of the listpack's end.</summary>
    private static int InsertionOffset(ReadOnlySpan<byte> pack, long expiry, int except)
    {
        var end = Listpack.TotalBytes(pack) - 1;
        if (expiry == Never)
        {
            return end;
        }

        for (var at = Listpack.HeadSize; at < end;)
        {
            var expiryAt = ExpiryAt(pack, at);
            var other = Listpack.Get(pack, expiryAt).Integer;
            if (at != except && (other == Never || other > expiry))
            {
                return at;
            }

            at = Listpack.OffsetAfter(pack, expiryAt);
        }

        return end;
    }

    /// <summary>Rotates the bytes in place, so that the first <paramref name="middle"/> bytes move to the end.</summary>
    private static void Rotate(Span<byte> bytes, int middle)
    {
        bytes[..middle].Reverse();
        bytes[middle..].Reverse();
        bytes.Reverse();
    }

    private static void Rewrite(StoredValueHandle location, ValueLayout layout, int entriesPerField)
    {
        ReadOnlySpan<byte> old = location.Bytes;
        var buffer = ArrayPool<byte>.Shared.Rent(Listpack.TotalBytes(old) + (Listpack.Count(old) / 2 * NeverSize));
        Listpack.Initialize(buffer);
        var rewritten = new ListpackAppender(buffer);
        for (var at = Listpack.First(old); at >= 0;)
        {
            var value = Listpack.OffsetAfter(old, at);
            rewritten.Add(Listpack.Get(old, at));
            rewritten.Add(Listpack.Get(old, value));
            if (layout == ValueLayout.ExpiringPacked)
            {
                rewritten.Add(Never);
            }

            at = Listpack.Next(old, entriesPerField == 2 ? value : Listpack.OffsetAfter(old, value));
        }

        location.Convert(layout, buffer.AsSpan(0, rewritten.Finish()));
        ScratchArrays.Return(buffer);
    }
}
