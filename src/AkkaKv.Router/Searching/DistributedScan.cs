using System.Globalization;
using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Router.Forwarding;
using AkkaKv.Router.Merging;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Searching;

/// <summary>
/// Runs a SCAN at the shard of its cursor. If that shard ends before the reply has as many keys as were asked for, it goes on at the next one. So one SCAN
/// returns a small database whole, as programs expect of one server.
/// </summary>
internal sealed class DistributedScan(RoutedClient client, RoutedRequest request) : KeyListingRequest(client, request)
{
    private const long DefaultCount = 10;

    private readonly List<byte[]> _keys = [];

    /// <summary>Null if the client's cursor is invalid.</summary>
    private CrossShardScanCursor? _cursor;
    private bool _hasPage;

    protected override void OnListed(List<RoutedRequest> parts)
    {
        var position = 0;
        new ReplyReader { BulkLengthMax = int.MaxValue }.Read(parts[0].Reply.Span, ref position, out var reply);
        if (_cursor is not { } cursor || reply.Items is not [var next, var keys])
        {
            // The client meets the error of a further shard when it continues there.
            Answer(_hasPage ? null : parts[0]);
            return;
        }

        _keys.AddRange(keys.Items.Select(key => key.Bytes));
        var own = ulong.Parse(next.Bytes, CultureInfo.InvariantCulture);
        (_cursor, _hasPage) = (own != 0 ? cursor with { Position = own } : cursor.NextShard(Shards.Map!), true);
        if (own == 0 && _cursor is { } further && _keys.Count < FindCount() && Shards.All[further.Shard].IsUp)
        {
            Continue();
        }
        else
        {
            Answer(failed: null);
        }
    }

    protected override void AddParts()
    {
        var (arguments, map) = (Client.Loop.Requests.Parse(Request), Shards.Map!);
        if (!_hasPage)
        {
            _cursor = CrossShardScanCursor.TryParse(arguments[1], map, out var given) ? given : null;
        }

        if (_cursor is not { } cursor)
        {
            AddPart(Client.Routes.Home!.Shard).Write(Request.Bytes.Span);
            return;
        }

        // A shard without slots has no keys, and may no longer exist. If no later shard has slots, the last one with slots is scanned again.
        if (cursor.Shard >= map.Shards.Count || !map.HasSlots(cursor.Shard))
        {
            cursor = cursor.NextShard(map) ?? cursor with { Shard = Shards.All.LastOrDefault(shard => shard.HasSlots)?.Index ?? 0, Position = 0 };
        }

        _cursor = cursor;
        var words = arguments.ToList();
        words[1] = Encoding.ASCII.GetBytes(cursor.Position.ToString(CultureInfo.InvariantCulture));
        AddListing(Shards.All[cursor.Shard], new OwnedRequestArguments([.. words]).View);
    }

    private long FindCount()
    {
        var (arguments, count) = (Client.Loop.Requests.Parse(Request), DefaultCount);
        for (var option = 2; option + 1 < arguments.Count; option += 2)
        {
            count = arguments.Is(option, "COUNT"u8) && DecimalNumber.TryParse(arguments[option + 1], out var given) ? given : count;
        }

        return count;
    }

    private void Answer(RoutedRequest? failed)
    {
        var output = new ByteBuffer();
        if (failed is not null)
        {
            output.Write(failed.Reply.Span);
        }
        else
        {
            RequestWriter.WriteHeader(output, 2);
            CrossShardScanCursor.Write(_cursor, output);

            // After a slot move the scan begins again, also within one reply.
            List<byte[]> keys = [.. _keys.Distinct(ByteKeyComparer.Instance)];
            RequestWriter.WriteHeader(output, keys.Count);
            keys.ForEach(key => RequestWriter.WriteArgument(output, key));
        }

        Client.Replies.Answer(Request, output.Span);
        output.Clear();
    }
}
