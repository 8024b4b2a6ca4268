using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Router.Merging;
using AkkaKv.Slots;

namespace AkkaKv.Router.Searching;

/// <summary>A master's reply to a stage of a query; see <see cref="ShardQueryProtocol"/>.</summary>
/// <param name="Fingerprint">Identifies the index definition; empty if the master does not have the index.</param>
/// <param name="NextStage">The name of the next stage of the distributed search query; <paramref name="Payload"/> is that stage's input.</param>
/// <param name="Slots">The slots that were searched.</param>
/// <param name="Payload">
/// The result of this stage of the search query, or an error, in RESP. The memory is valid until the router releases its request to the shard.
/// </param>
internal sealed record ShardQueryReply(string Fingerprint, string NextStage, List<SlotRange> Slots, ReadOnlyMemory<byte> Payload)
{
    public bool IsError => RouterErrors.IsError(Payload.Span);

    /// <summary>Parses a master's reply to a query stage; null if the reply has another form.</summary>
    public static ShardQueryReply? Read(ByteBuffer reply)
    {
        if (reply.Span[0] != '*' || ReplyMerge.Slices(reply) is not [var fingerprint, var stage, var slots, var payload])
        {
            return null;
        }

        return TextOf(fingerprint) is { } print && TextOf(stage) is { } next && ReadSlots(slots) is { } ranges
            && payload.Span is [(byte)'-', ..] or [(byte)'$', not (byte)'-', ..]
            ? new ShardQueryReply(print, next, ranges, payload)
            : null;
    }

    /// <summary>Parses a space-separated list of slot ranges; null if the value is something else.</summary>
    private static List<SlotRange>? ReadSlots(ReadOnlyMemory<byte> value)
    {
        if (TextOf(value) is not { } text)
        {
            return null;
        }

        var ranges = new List<SlotRange>();
        foreach (var word in text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (!SlotRange.TryParse(word, out var range))
            {
                return null;
            }

            ranges.Add(range);
        }

        return ranges;
    }

    /// <summary>Whether the shards' replies to a search query together cover every hash slot exactly once.</summary>
    public static bool CoverEachSlotOnce(List<ShardQueryReply> replies)
    {
        var next = 0;
        foreach (var range in replies.SelectMany(reply => reply.Slots).OrderBy(range => range.First))
        {
            if (range.First != next)
            {
                return false;
            }

            next = range.Last + 1;
        }

        return next == KeySlot.Count;
    }

    private static string? TextOf(ReadOnlyMemory<byte> value) =>
        value.Span is [(byte)'$', not (byte)'-', ..] ? Encoding.Latin1.GetString(value.Span[(value.Span.IndexOf((byte)'\n') + 1)..^2]) : null;
}
