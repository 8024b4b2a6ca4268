using System.Buffers.Text;
using System.Globalization;
using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Router.Merging;

/// <summary>
/// The cursor of a SCAN over all shards in turn: one shard's cursor, with the shard's index in the lower bits. It is a plain number that stays valid across a
/// failover, because all nodes of a shard have the same cursors.
/// </summary>
/// <param name="Shard">The shard's index in the slot map.</param>
/// <param name="Era">A short tag for the slot map version that was current when the SCAN started on the first shard.</param>
/// <param name="Position">The shard's own cursor.</param>
internal readonly record struct CrossShardScanCursor(int Shard, int Era, ulong Position)
{
    private const int ShardBits = 12;
    private const int EraBits = 12;

    /// <summary>Parses a client's cursor; false if a SCAN over shards cannot have returned it.</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, SlotMap map, out CrossShardScanCursor cursor)
    {
        var isNumber = Utf8Parser.TryParse(text, out ulong number, out var used) && used == text.Length;
        cursor = number == 0
            ? new CrossShardScanCursor(0, EraOf(map), 0)
            : new CrossShardScanCursor(
                (int)(number & ((1 << ShardBits) - 1)), (int)((number >> ShardBits) & ((1 << EraBits) - 1)), number >> (ShardBits + EraBits));
        return isNumber && cursor.Shard < map.Shards.Count;
    }

    /// <summary>
    /// The cursor for the next shard with slots; null when the scan is complete. If the slot map has changed, keys may have moved to a shard that was already
    /// scanned, so all shards are scanned again: SCAN may return a key twice, but never misses one that existed throughout.
    /// </summary>
    public CrossShardScanCursor? NextShard(SlotMap map)
    {
        for (var shard = Shard + 1; shard < map.Shards.Count; shard++)
        {
            if (map.HasSlots(shard))
            {
                return new CrossShardScanCursor(shard, Era, 0);
            }
        }

        return Era == EraOf(map) ? null : new CrossShardScanCursor(-1, EraOf(map), 0).NextShard(map);
    }

    /// <summary>
    /// Derives a short tag from the slot map's version, for embedding in a SCAN cursor. The tag is never zero, so a cursor in the middle of a scan is never 0.
    /// </summary>
    private static int EraOf(SlotMap map) => 1 + (int)(map.Version % ((1 << EraBits) - 1));

    private ulong ToNumber() => (Position << (ShardBits + EraBits)) | ((ulong)Era << ShardBits) | (uint)Shard;

    /// <summary>Writes a cursor for the client; null ends the scan.</summary>
    public static void Write(CrossShardScanCursor? cursor, ByteBuffer output) =>
        RequestWriter.WriteArgument(output, Encoding.ASCII.GetBytes((cursor?.ToNumber() ?? 0).ToString(CultureInfo.InvariantCulture)));

    /// <summary>Writes a shard's SCAN reply with its cursor replaced by the cursor over all shards.</summary>
    public void WriteReply(ReadOnlySpan<byte> reply, SlotMap map, ByteBuffer output)
    {
        // A SCAN reply is *2, then the cursor as a string, then the keys.
        var scanner = new ReplyScanner();
        var start = reply.IndexOf((byte)'\n') + 1;
        var end = start;
        if (reply[0] != '*' || scanner.Scan(reply, ref end) != ParseStatus.Ok)
        {
            output.Write(reply);
            return;
        }

        var digits = start + reply[start..].IndexOf((byte)'\n') + 1;
        Utf8Parser.TryParse(reply[digits..], out ulong position, out _);
        output.Write(reply[..start]);
        Write(position != 0 ? this with { Position = position } : NextShard(map), output);
        output.Write(reply[end..]);
    }
}
