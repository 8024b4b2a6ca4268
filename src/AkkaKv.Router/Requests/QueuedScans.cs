using System.Globalization;
using AkkaKv.Protocol;
using AkkaKv.Router.Merging;
using AkkaKv.Slots;

namespace AkkaKv.Router.Requests;

/// <summary>
/// Translates the cursors of the SCAN commands in a transaction on a cluster's only shard. A client can then continue its scan outside a transaction, also
/// when the cluster has grown.
/// </summary>
internal sealed class QueuedScans
{
    private readonly Dictionary<int, CrossShardScanCursor> _cursorByIndex = [];

    /// <summary>Gives a queued SCAN the shard's own cursor. An invalid one is left for the master to refuse.</summary>
    /// <param name="index">The command's position in the transaction.</param>
    /// <param name="request">The command.</param>
    /// <param name="digits">Its cursor, within the request's bytes.</param>
    /// <param name="map">The current slot map.</param>
    /// <param name="shard">The index of the shard that has all slots.</param>
    public void Add(int index, RoutedRequest request, ReadOnlySpan<byte> digits, SlotMap map, int shard)
    {
        if (!CrossShardScanCursor.TryParse(digits, map, out var cursor) || !request.Bytes.Span.Overlaps(digits, out var offset))
        {
            return;
        }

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
