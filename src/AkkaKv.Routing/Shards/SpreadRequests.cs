using System.Globalization;
using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Routing.Shards;

/// <summary>Sends a request to the shard of its keys, or to all that it concerns, whose replies then become one.</summary>
/// <param name="session">The client.</param>
/// <param name="replies">Its replies.</param>
internal sealed class SpreadRequests(ShardedSession session, ShardedReplies replies)
{
    /// <summary>Sends a request to where it belongs.</summary>
    /// <param name="spread">Where that is.</param>
    /// <param name="request">The request.</param>
    /// <param name="keys">Its keys.</param>
    /// <param name="map">The slot map.</param>
    public void Send(Spread spread, in Arguments request, RequestKeys keys, SlotMap map)
    {
        switch (spread.To)
        {
            case SpreadTo.Parts when keys.IsCrossing:
                SendParts(spread, request, keys.Places);
                break;
            case SpreadTo.EveryShard:
                session.TalkToAll(map);
                SendToKnown(spread, request, map);
                break;
            case SpreadTo.KnownShards when session.KnownShards.Any():
                SendToKnown(spread, request, map);
                break;
            case SpreadTo.Cursor when request.Count > 1 && ShardCursor.TryParse(request[1], map, out var cursor):
                Scan(request, cursor, map);
                break;
            default:
                if (keys.IsCrossing)
                    session.Answer(ShardedSession.CrossSlot);
                else
                    session.Send(keys.Slot >= 0 ? session.ShardOf(keys.Slot) : session.HomeShard, request, spread.Use);
                break;
        }
    }

    /// <summary>Each shard gets those of the keys that it has, with what stands behind each in the request.</summary>
    public void SendParts(Spread spread, in Arguments request, IReadOnlyList<int> keys, (PendingAnswer Answer, int Part)? whole = null)
    {
        var step = keys.Count > 1 ? keys[1] - keys[0] : 1;
        if ((request.Count - keys[0]) % step != 0)
        {
            // The last key has no value. Nothing may be written then; with nothing but a key the shard says what is wrong.
            session.Send(session.ShardOf(KeySlot.Of(request[keys[0]])), new OwnedArguments([request[0].ToArray(), request[keys[0]].ToArray()]).View);
            return;
        }

        var parts = new SortedDictionary<int, (List<byte[]> Arguments, List<int> Places)>();
        for (var i = 0; i < keys.Count; i++)
        {
            var shard = session.ShardOf(KeySlot.Of(request[keys[i]]));
            if (!parts.TryGetValue(shard, out var part))
                parts[shard] = part = ([request[0].ToArray()], []);
            for (var j = 0; j < step && keys[i] + j < request.Count; j++)
                part.Arguments.Add(request[keys[i] + j].ToArray());
            part.Places.Add(i);
        }

        if (parts.Count < keys.Count && session.Moved.AreSlotsMoving)
            session.Moved.JoinSlots(request, keys);
        int[][] places = [.. parts.Values.Select(part => part.Places.ToArray())];
        PendingAnswer answer;
        if (whole is null)
        {
            answer = session.Expect(parts.Count, spread.Join, places);
        }
        else
        {
            answer = new PendingAnswer { Whole = whole };
            answer.Begin(isMuted: false, parts.Count, spread.Join, places);
        }

        answer.Changes = spread.Changes;
        var number = 0;
        foreach (var (shard, part) in parts)
            session.Send(shard, new OwnedArguments([.. part.Arguments]).View, answer, number++, spread.Use);
    }

    private void SendToKnown(Spread spread, in Arguments request, SlotMap map)
    {
        int[] shards = [.. session.KnownShards.Where(map.IsInUse)];
        if (shards.Length == 0)
            shards = [session.HomeShard];
        var answer = session.Expect(shards.Length, spread.Join);
        answer.Changes = spread.Changes;
        if (RequestKinds.Of(request).Waits())
            replies.Awaited = answer;
        for (var i = 0; i < shards.Length; i++)
            session.Send(shards[i], request, answer, i);
    }

    private void Scan(in Arguments request, ShardCursor cursor, SlotMap map)
    {
        // A shard without slots has nothing to show, and may be gone.
        if (!map.HasSlots(cursor.Shard))
        {
            if (cursor.NextShard(map) is not { } next)
            {
                session.Answer("*2\r\n$1\r\n0\r\n*0\r\n"u8);
                return;
            }

            cursor = next;
        }

        var arguments = new byte[request.Count][];
        for (var i = 0; i < arguments.Length; i++)
            arguments[i] = i == 1 ? Encoding.ASCII.GetBytes(cursor.Position.ToString(CultureInfo.InvariantCulture)) : request[i].ToArray();
        session.Send(cursor.Shard, new OwnedArguments(arguments).View, session.Expect(parts: 1, JoinBy.Nothing, cursor: cursor), part: 0);
    }
}
