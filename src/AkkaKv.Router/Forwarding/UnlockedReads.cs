using System.Buffers.Text;
using AkkaKv.Protocol;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>Answers a client's MGET or EXISTS on several shards in one round trip and without locks, unless one of its keys changes meanwhile.</summary>
/// <remarks>
/// Each shard reads its keys, and then says for how long they have been unchanged. If that is longer than the router has waited, all values were current when
/// it sent the request. Otherwise, and after any fault, the request is sent again whole, and takes locks. Only reads are in flight beside it, so the later
/// ones can be repeated with it.
/// </remarks>
internal sealed class UnlockedReads(RoutedClient client, RequestSender sender)
{
    /// <summary>Covers clocks that run 5 % fast at a master and 5 % slow here.</summary>
    private const double ClockMargin = 1.125;

    /// <summary>Whether such a read may be in flight, or wait behind a request that is.</summary>
    private bool _isReading;

    /// <summary>Whether a request may be in flight that such a read must not overtake.</summary>
    private bool _hasSentOther;

    /// <summary>Whether a request must wait for the client's requests in flight.</summary>
    public bool MustWait(RoutedRequest request)
    {
        if (client.Routes.InFlight == 0)
        {
            _isReading = _hasSentOther = false;
        }

        return IsPlainRead(request) ? _hasSentOther && request.Details is { MaySpanShards: true, MayReadUnlocked: true } : _isReading;
    }

    /// <summary>Notes any other request. A read that has yet to run could see newer data than a later one of this class, which breaks their order.</summary>
    public void OnSent(RoutedRequest request) => _hasSentOther = _hasSentOther || !IsPlainRead(request) || client.Loop.Shards.KeepsOrder;

    /// <summary>Writes the request that asks a shard for how long some keys have been unchanged, up to those keys.</summary>
    public static void BeginQuestion(RoutedRequest question, int keyCount)
    {
        RequestWriter.WriteHeader(question.Bytes, 3 + keyCount);
        question.Bytes.Write("$6\r\nCLIENT\r\n$6\r\nROUTED\r\n$9\r\nUNCHANGED\r\n"u8);
    }

    /// <summary>Whether the reply to such a question covers all the time for which the router has waited.</summary>
    public static bool ShowsNoChange(RoutedRequest question, long waitedNanoseconds) =>
        question.Reply.Span is [(byte)':', .. var digits] && Utf8Parser.TryParse(digits, out long unchanged, out _)
        && unchanged > waitedNanoseconds * ClockMargin;

    /// <summary>Returns false if the request must wait, and null if it is to be sent whole.</summary>
    public bool? TrySend(RoutedRequest request)
    {
        if (!request.Details!.MaySpanShards)
        {
            return null;
        }

        var parts = client.Forwarder.FanOut.MakeParts(request);
        if (parts.Exists(part => sender.MustDrain(part, part.ShardRoute!)))
        {
            RemoveParts(request);
            return false;
        }

        var connections = parts.ConvertAll(part => sender.FindConnection(part, part.ShardRoute!));
        if (connections.Contains(null))
        {
            // A connection that is being opened wakes the client, and costs less than the locks.
            var isOpening = parts.Exists(part => part.ShardRoute is { Shard.IsUp: true, HasFailed: false, Own.WasReady: false });
            RemoveParts(request);
            return isOpening ? false : null;
        }

        (request.State, request.Details.UnlockedSinceNanoseconds, _isReading) = (RequestState.Sent, client.Loop.NowNanoseconds, true);
        for (var i = 0; i < connections.Count; i++)
        {
            Send(request, parts[i], connections[i]!);
        }

        return true;
    }

    /// <summary>Handles the replies of all parts: first those to the reads, then as many with the times.</summary>
    public void OnAnswered(RoutedRequest request)
    {
        var parts = request.Details!.Parts!;
        var (count, waited) = (parts.Count / 2, client.Loop.ReadClock() - request.Details.UnlockedSinceNanoseconds);
        for (var i = 0; i < count; i++)
        {
            if (RouterErrors.IsError(parts[i].Reply.Span) || !ShowsNoChange(parts[count + i], waited))
            {
                client.Forwarder.BeginRecovery();
                return;
            }
        }

        for (var i = count; i < parts.Count; i++)
        {
            client.Queue.ReleasePart(parts[i]);
        }

        parts.RemoveRange(count, count);
        client.Forwarder.FanOut.Merge(request);
    }

    /// <summary>Before the recovery of a client with nothing in flight, makes these reads unsent, and all that were sent after them.</summary>
    public void Withdraw()
    {
        var isBehind = false;
        for (var request = client.Queue.Head; request is { IsPlanned: true }; request = request.Next)
        {
            var isUnlocked = request.Details is { MayReadUnlocked: true, Parts: not null };
            if (isUnlocked || (isBehind && request is { State: RequestState.Answered, ShardRoute: not null }))
            {
                client.Queue.ClearReply(request);
                request.State = RequestState.Unsent;
            }

            if (isUnlocked)
            {
                RemoveParts(request);
                (request.Details!.MayReadUnlocked, isBehind) = (false, true);
            }
        }
    }

    private static bool IsPlainRead(RoutedRequest request) => request is { Command: { IsPlain: true, MayWrite: false }, Transaction: null, Blocks: false }
        && (request.Slot != RoutedRequest.SeveralSlots || request.Details?.Slots is not null);

    private void Send(RoutedRequest request, RoutedRequest read, DedicatedConnection connection)
    {
        var (arguments, lane) = (client.Loop.Requests.Parse(read), read.ShardRoute!);
        var keyCount = read.Details!.KeyIndexes!.Count;
        var question = client.Forwarder.FanOut.AddPart(request, lane);
        question.HasCaching = false;
        BeginQuestion(question, keyCount);
        for (var i = 1; i <= keyCount; i++)
        {
            RequestWriter.WriteArgument(question.Bytes, arguments[i]);
        }

        sender.TrySend(read, lane, connection);
        sender.TrySend(question, lane, connection);
    }

    private void RemoveParts(RoutedRequest request)
    {
        request.Details!.Parts!.ForEach(client.Queue.ReleasePart);
        request.Details.Parts = null;
    }
}
