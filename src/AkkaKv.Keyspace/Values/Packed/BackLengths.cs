using System.Buffers.Binary;

namespace AkkaKv.Keyspace.Values.Packed;

/// <summary>How a server writes the trailing length of a listpack entry at a boundary; see <see cref="BackLengths"/>.</summary>
[Flags]
public enum BackLengthForms
{
    /// <summary>Of data: they have no entry at a boundary. Of a server: its form is not known.</summary>
    None = 0,

    /// <summary>With a spare byte (<c>00 FF FF</c>): AkkaKv, Redis up to 8.6 and Valkey up to 9.0.</summary>
    Wide = 1,

    /// <summary>Without a spare byte (<c>7F FF</c>): Redis 8.8 and Valkey 9.1.</summary>
    Compact = 2,
}

/// <summary>
/// Finds and converts the listpack entries on which servers disagree. An entry is at a boundary if its body has 2^14 - 1, 2^21 - 1 or 2^28 - 1 bytes. Redis and
/// Valkey load the form that is not theirs without an error, and abort when a client reads it. The store holds only the wide form.
/// </summary>
public static class BackLengths
{
    /// <summary>The size of the smallest body at a boundary. Shorter data need no inspection.</summary>
    public const int FirstBoundary = (1 << 14) - 1;

    private const int TextHeadSize = 5;
    private const byte CompactStart = 0x7F;

    /// <summary>Whether an element of this length makes an entry at a boundary.</summary>
    public static bool IsBoundary(long elementLength) => elementLength + TextHeadSize is FirstBoundary or (1 << 21) - 1 or (1 << 28) - 1;

    /// <summary>A quick test of encoded entries: false if none is at a boundary. Both forms end with FF, after FF or 7F.</summary>
    public static bool MayHaveBoundary(ReadOnlySpan<byte> entries) =>
        entries.Length > FirstBoundary && (entries.IndexOf<byte>([0xFF, 0xFF]) >= 0 || entries.IndexOf<byte>([CompactStart, 0xFF]) >= 0);

    /// <summary>Whether a listpack of the store has an entry at a boundary. The buffer may be longer than the listpack.</summary>
    public static bool HasBoundary(ReadOnlySpan<byte> pack) => FormsIn(pack[..Listpack.TotalBytes(pack)]) != BackLengthForms.None;

    /// <summary>The forms of the entries at a boundary in an untrusted listpack, up to its first damage.</summary>
    public static BackLengthForms FormsIn(ReadOnlySpan<byte> pack)
    {
        var forms = BackLengthForms.None;
        if (MayHaveBoundary(pack))
        {
            for (var at = Listpack.HeadSize; TryFindNext(pack, ref at, out _, out var form);)
            {
                forms |= form;
            }
        }

        return forms;
    }

    /// <summary>Returns an untrusted listpack with all entries in one form: itself, or a copy. A damaged listpack stays damaged.</summary>
    public static ReadOnlySpan<byte> Convert(ReadOnlySpan<byte> pack, BackLengthForms wanted)
    {
        if ((FormsIn(pack) & ~wanted) == BackLengthForms.None || !Listpack.Validate(pack, deep: false))
        {
            return pack;
        }

        var result = new byte[pack.Length + (pack.Length / FirstBoundary)];
        ReadOnlySpan<byte> start = wanted == BackLengthForms.Wide ? [0, 0xFF] : [CompactStart];
        var (read, written) = (0, 0);
        for (var at = Listpack.HeadSize; TryFindNext(pack, ref at, out var bodyEnd, out var form);)
        {
            Append(pack[read..bodyEnd]);
            Append(start);
            read = bodyEnd + (form == BackLengthForms.Wide ? 2 : 1);
        }

        Append(pack[read..]);
        BinaryPrimitives.WriteInt32LittleEndian(result, written);
        return result.AsSpan(0, written);

        void Append(ReadOnlySpan<byte> bytes)
        {
            bytes.CopyTo(result.AsSpan(written));
            written += bytes.Length;
        }
    }

    /// <summary>Moves <paramref name="at"/> past the next entry at a boundary. Returns false at the end, or at damage.</summary>
    private static bool TryFindNext(ReadOnlySpan<byte> pack, ref int at, out int bodyEnd, out BackLengthForms form)
    {
        (bodyEnd, form) = (0, BackLengthForms.None);
        var entries = pack[..^1];
        while (at < entries.Length)
        {
            var isValid = ListpackEntry.TryValidate(entries, at, out var next);
            long length = entries[at..] is [ListpackEntry.LongText, _, _, _, _, ..] ? BinaryPrimitives.ReadUInt32LittleEndian(entries[(at + 1)..]) : 0;
            if (IsBoundary(length) && at + TextHeadSize + length < entries.Length)
            {
                ReadOnlySpan<byte> compact = [CompactStart, 0xFF, 0xFF, 0xFF];
                compact = compact[..((int)long.PopCount(length + TextHeadSize) / 7)];
                bodyEnd = at + TextHeadSize + (int)length;
                (at, form) = isValid ? (next, BackLengthForms.Wide) : (bodyEnd + compact.Length, BackLengthForms.Compact);
                return isValid || entries[bodyEnd..].StartsWith(compact);
            }

            at = isValid ? next : entries.Length;
        }

        return false;
    }
}
