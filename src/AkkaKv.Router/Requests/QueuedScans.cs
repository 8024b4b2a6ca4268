using System.Globalization;
using AkkaKv.Protocol;
using AkkaKv.Router.Merging;
using AkkaKv.Slots;

namespace AkkaKv.Router.Requests;

/// <summary>
/// Translates the cursors of the SCAN commands in a transaction. A client can then continue its scan outside a transaction, also when the cluster has
/// grown.
/// </summary>
internal sealed class QueuedScans
{
    private readonly Dictionary<int, CrossShardScanCursor> _cursorByIndex = [];

    /// <summary>Gives a queued SCAN the shard's own cursor. An invalid one is left for the master to refuse.</summary>
    /// <param name="index">The command's position in the transaction.</param>
    /// <param name="request">The command.</param>
    /// <param name="digits">Its cursor, within the request's bytes.</param>
    /// <param name="map">The current slot map.</param>
    public void Add(int index, RoutedRequest request, ReadOnlySpan<byte> digits, SlotMap map)
    {
        if (!CrossShardScanCursor.TryParse(digits, map, out var cursor) || !request.Bytes.Span.Overlaps(digits, out var offset))
        {
            return;
        }

        // With several shards the master returns all keys, which ends the scan like the last page of the last shard.
        int[] owners = [.. Enumerable.Range(0, map.Shards.Count).Where(map.HasSlots)];
        if (owners.Length > 1 && CrossShardScanCursor.TryParse("0"u8, map, out var start))
        {
            cursor = start;
        }

        var shard = owners.LastOrDefault();
        cursor = cursor.Shard == shard ? cursor : cursor with { Shard = shard, Position = 0 };
        _cursorByIndex[index] = cursor;

        // Leading zeros keep the request's length, by which its memory is counted.
        cursor.Position.TryFormat(request.Bytes.Array.AsSpan(offset, digits.Length), out _, $"D{digits.Length}", CultureInfo.InvariantCulture);
    }

    /// <summary>Copies the reply to EXEC, with cursors over all shards in place of the shard's own.</summary>
    public ByteBuffer Translate(ReadOnlySpan<byte> reply, SlotMap map)
    {
        var output = new ByteBuffer();
        var scanner = new ReplyScanner();
        var start = reply.IndexOf((byte)'\n') + 1;
        var end = start;
        output.Write(reply[..start]);
        for (var index = 0; start < reply.Length && scanner.Scan(reply, ref end) == ParseStatus.Ok; index++)
        {
            if (_cursorByIndex.TryGetValue(index, out var cursor))
            {
                cursor.WriteReply(reply[start..end], map, output);
            }
            else
            {
                output.Write(reply[start..end]);
            }

            start = end;
        }

        output.Write(reply[start..]);
        return output;
    }
}
