using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Reads ahead in an RDB file and tells the consumer which keys come next, so that it can prefetch their memory. Inserting keys into a large hash table spends
/// most of its time on cache misses.
/// </summary>
/// <remarks>
/// The lookahead skips values without decoding them. It leaves unknown and damaged RDB records to the RDB reader, so correctness does not depend on it.
/// </remarks>
internal sealed class RdbKeyPrefetcher(IRdbSink sink)
{
    /// <summary>The most RDB records to look ahead, so that the prefetched memory is still in the L1 cache when it is used.</summary>
    private const int RecordsMax = 16;

    private int _seen;

    /// <summary>Announces upcoming keys to the sink. Called at the start of each RDB record, with the bytes from there on.</summary>
    public void Prefetch(ReadOnlySpan<byte> records)
    {
        if (--_seen > 0)
        {
            return;
        }

        var cursor = new RdbCursor(records);
        try
        {
            for (_seen = 0; _seen < RecordsMax && TrySkipRecord(ref cursor);)
            {
                _seen++;
            }
        }
        catch (RdbRefusedException)
        {
            // Stop looking ahead at a damaged record; the RDB reader reports the damage when it gets there.
        }
    }

    private bool TrySkipRecord(ref RdbCursor cursor)
    {
        if (!cursor.TryByte(out var kind))
        {
            return false;
        }

        switch (kind)
        {
            case RdbOpcode.ExpireTimeMs:
                return cursor.TryInt64(out _);
            case RdbOpcode.Idle:
                return cursor.TryNumber(out _);
            case RdbOpcode.Frequency:
                return cursor.TryByte(out _);
            case RdbValueType.String or RdbValueType.SetIntset or RdbValueType.HashListpack or RdbValueType.SortedSetListpack or RdbValueType.SetListpack:
                if (!TrySkipString(ref cursor, out var key))
                {
                    return false;
                }

                if (!key.IsEmpty)
                {
                    sink.OnKeyAhead(key);
                }

                return TrySkipString(ref cursor, out _);
            default:
                return false;
        }
    }

    /// <summary>
    /// Skips a string in an RDB file. <paramref name="text"/> receives its bytes, or is empty if the string is compressed or encoded as an integer.
    /// </summary>
    private static bool TrySkipString(ref RdbCursor cursor, out ReadOnlySpan<byte> text)
    {
        text = default;
        if (!cursor.TryLength(out var length, out var isEncoding))
        {
            return false;
        }

        if (!isEncoding)
        {
            return length <= int.MaxValue && cursor.TryBytes((long)length, out text);
        }

        if (length <= RdbStringEncoding.Int32)
        {
            return cursor.TryBytes(1L << (int)length, out _);
        }

        return length == RdbStringEncoding.Lzf && cursor.TryNumber(out length) && cursor.TryNumber(out _) && length <= int.MaxValue
            && cursor.TryBytes((long)length, out _);
    }
}
