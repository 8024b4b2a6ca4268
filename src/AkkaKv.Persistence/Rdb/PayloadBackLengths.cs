using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Persistence.Rdb;

/// <summary>Finds out, without loading a DUMP payload, which <see cref="BackLengthForms"/> a server must have to read it.</summary>
public static class PayloadBackLengths
{
    private const ulong PackedNode = 2;

    /// <summary>Whether a payload that begins with this byte consists of listpacks.</summary>
    public static bool HasListpacks(byte type) => IsStream(type) || type is RdbValueType.ListQuicklist2 or RdbValueType.HashListpack
        or RdbValueType.SortedSetListpack or RdbValueType.SetListpack or RdbValueType.HashListpackExpiry or RdbValueType.HashListpackExpiryOld;

    /// <summary>The forms in an untrusted payload, up to its first damage.</summary>
    public static BackLengthForms Of(ReadOnlySpan<byte> payload)
    {
        var forms = BackLengthForms.None;
        if (payload is not [var type, .. { Length: > sizeof(long) } value] || !HasListpacks(type))
        {
            return forms;
        }

        var cursor = new RdbCursor(type == RdbValueType.HashListpackExpiry ? value[sizeof(long)..] : value);
        var strings = new RdbStringReader(RdbLimits.Default);
        var (isList, isStream, count, kind) = (type == RdbValueType.ListQuicklist2, IsStream(type), 1UL, PackedNode);
        try
        {
            if ((isList || isStream) && !cursor.TryNumber(out count))
            {
                return forms;
            }

            // A list's node begins with its kind, and a stream's node with its id.
            while (count-- > 0 && (!isList || cursor.TryNumber(out kind)) && (!isStream || strings.TryRead(ref cursor, out _))
                && strings.TryReadNode(ref cursor, out var pack))
            {
                forms |= kind == PackedNode ? BackLengths.FormsIn(pack) : BackLengthForms.None;
            }
        }
        catch (RdbRefusedException)
        {
            // The server that loads the payload reports the damage.
        }

        return forms;
    }

    private static bool IsStream(byte type) => type is RdbValueType.StreamListpacks or RdbValueType.StreamListpacks2 or RdbValueType.StreamListpacks3
        or RdbValueType.StreamListpacks4 or RdbValueType.StreamListpacks5;
}
