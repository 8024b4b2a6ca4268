using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Router.Forwarding;
using AkkaKv.Router.Masters;
using AkkaKv.Router.Requests;
using AkkaKv.Slots;

namespace AkkaKv.Router.Searching;

/// <summary>A request that lists or counts keys. It is repeated unless each master has had the slots that the router expects of it.</summary>
/// <remarks>
/// Masters and routers learn of a slot's new owner at different moments, in which the slot's keys would be in no reply or in two. So each master is asked for
/// its slots before and after its part.
/// </remarks>
internal abstract class KeyListingRequest(RoutedClient client, RoutedRequest request) : MultiRoundRequest(client, request)
{
    /// <summary>The questions in flight, each with the answer that the router's map gives.</summary>
    private readonly List<(RoutedRequest Question, long Digest)> _questions = [];

    /// <summary>Whether a slot can have another owner than the router knows, and the masters understand the question.</summary>
    public static bool NeedsCheck(RoutedClient client) => client.Loop is { Shards.Map.Shards.Count: > 1, Common.HasRemoteCalls: true };

    public sealed override void OnAnswered(List<RoutedRequest> parts)
    {
        var hasOtherSlots = _questions.Exists(asked => ShowsOtherSlots(asked.Question, asked.Digest));
        foreach (var (question, _) in _questions)
        {
            parts.Remove(question);
            Client.Queue.ReleasePart(question);
        }

        _questions.Clear();
        if (!hasOtherSlots || parts.Exists(part => RouterErrors.IsError(part.Reply.Span)))
        {
            OnListed(parts);
        }
        else if (!TryAgain(RetryTimeoutMs))
        {
            Client.Replies.Fail(Request, SearchErrors.NotCovered);
        }
    }

    /// <summary>Takes the shards' replies, without the questions.</summary>
    protected abstract void OnListed(List<RoutedRequest> parts);

    protected sealed override void OnInterrupted(List<RoutedRequest> parts) => _questions.Clear();

    protected void AddListing(RoutedShard shard, in RequestArguments listing)
    {
        AddQuestion(shard);
        RequestWriter.Write(AddPart(shard), listing);
        AddQuestion(shard);
    }

    /// <summary>A master that refuses the question, as for a client that has not logged in, gives no reason to wait.</summary>
    private static bool ShowsOtherSlots(RoutedRequest question, long digest) =>
        !RouterErrors.IsError(question.Reply.Span) && !question.Reply.Span.SequenceEqual(Encoding.ASCII.GetBytes($":{digest}\r\n"));

    private void AddQuestion(RoutedShard shard)
    {
        if (NeedsCheck(Client))
        {
            var question = Client.Forwarder.FanOut.AddPart(Request, Client.Routes.Of(shard));
            question.HasCaching = false;
            RequestWriter.Write(question.Bytes, RouterRequestBuilder.Routed("OWNED").View);
            _questions.Add((question, SlotRange.DigestOf(Shards.Map!.RangesOf(shard.Name))));
        }
    }
}
