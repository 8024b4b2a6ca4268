using AkkaKv.Definitions;
using AkkaKv.Protocol;
using AkkaKv.Router.Forwarding;
using AkkaKv.Router.Masters;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Searching;

/// <summary>
/// Runs FT.SEARCH or FT.AGGREGATE over all shards. The router parses neither the query nor the partial results; it only checks that they are consistent.
/// </summary>
/// <remarks>
/// <code>
/// BEGIN at all ──► SCORE at all ──► MERGE at one ──► the reply
///      └─────── without scores ───────┘
/// </code>
/// The query runs in stages: BEGIN on all masters, SCORE on all masters (skipped if no scores are needed), and MERGE on one master. Each master reports
/// the slots that it has searched, so a stale slot map at the router does no harm: the query restarts unless the reports cover each slot exactly once.
/// </remarks>
internal sealed class DistributedQuery(RoutedClient client, RoutedRequest request) : MultiRoundRequest(client, request)
{
    /// <summary>The maximum total size of the shards' partial results. They are sent for merging in one request, which must fit into one array.</summary>
    private const long PartsBytesMax = 1024 * 1024 * 1024;

    /// <summary>
    /// An upper bound on the bytes of the header arguments, not counting the index name, in the router's search request to a master. The shards' partial
    /// results follow the header.
    /// </summary>
    private const int HeadBytesMax = 256;

    private string _stage = ShardQueryProtocol.Begin;
    private string _fingerprint = "";
    private List<ShardQueryReply> _inputs = [];
    private bool _isDisputed;

    public override void OnAnswered(List<RoutedRequest> parts)
    {
        if (parts.Find(part => IsError(part) && !HasTransientError(part)) is { } failed)
        {
            Client.Replies.Answer(Request, failed.Reply.Span);
        }
        else if (parts.Find(IsError) is { } refused)
        {
            if (!TryFromStart(RetryTimeoutMs))
            {
                Client.Replies.Answer(Request, refused.Error.HidesReply() ? SearchErrors.Unconfirmed.Reply : refused.Reply.Span);
            }
        }
        else if (_stage == ShardQueryProtocol.Merge)
        {
            Client.Replies.Answer(Request, parts[0].Reply.Span);
        }
        else
        {
            List<ShardQueryReply> replies = [.. parts.Select(part => ShardQueryReply.Read(part.Reply)).OfType<ShardQueryReply>()];
            if (replies.Count == parts.Count)
            {
                OnReplies(replies);
            }
            else
            {
                Client.Replies.Fail(Request, SearchErrors.NotUnderstood);
            }
        }
    }

    protected override void OnInterrupted(List<RoutedRequest> parts) => Reset();

    protected override void AddParts()
    {
        var owners = ListOwners();
        if (_stage == ShardQueryProtocol.Merge)
        {
            Write(owners.Find(shard => shard == Client.Routes.Home!.Shard) ?? owners[0]);
        }
        else
        {
            owners.ForEach(Write);
        }

        _inputs = [];
    }

    private static bool IsError(RoutedRequest part) => RouterErrors.IsError(part.Reply.Span);

    private void OnReplies(List<ShardQueryReply> replies)
    {
        var first = replies[0];
        if (replies.FindIndex(reply => reply.Fingerprint != first.Fingerprint) is >= 0 and var other)
        {
            var lacking = replies.FindIndex(reply => reply.Fingerprint.Length == 0);
            _isDisputed = true;
            RepeatOrFail(DisagreementMs,
                lacking >= 0 ? SearchErrors.IndexMissing(Asked[lacking].Name) : SearchErrors.DefinitionsDiffer(Asked[0].Name, Asked[other].Name));
        }
        else if (replies.Find(reply => reply.IsError) is { } failed)
        {
            Client.Replies.Answer(Request, failed.Payload.Span);
        }
        else if (!replies.TrueForAll(reply => reply.NextStage == first.NextStage) || !MayFollow(first.NextStage))
        {
            Client.Replies.Fail(Request, SearchErrors.NotUnderstood);
        }
        else if (!ShardQueryReply.CoverEachSlotOnce(replies))
        {
            RepeatOrFail(RetryTimeoutMs, SearchErrors.NotCovered);
        }
        else if (replies.Sum(reply => (long)reply.Payload.Length) + (2L * Request.Bytes.Length) + HeadBytesMax > Math.Min(
            PartsBytesMax, Client.Loop.Settings.InputBytesMax))
        {
            Client.Replies.Fail(Request, SearchErrors.PartsTooLarge);
        }
        else
        {
            (_stage, _fingerprint, _inputs) = (first.NextStage, first.Fingerprint, replies);
            Continue();
        }
    }

    private bool MayFollow(string stage) => stage == ShardQueryProtocol.Merge || (stage == ShardQueryProtocol.Score && _stage == ShardQueryProtocol.Begin);

    private void RepeatOrFail(long patienceMs, RouterError error)
    {
        if (!TryFromStart(patienceMs))
        {
            Client.Replies.Fail(Request, error);
        }
    }

    private bool TryFromStart(long patienceMs)
    {
        Reset();
        return TryAgain(patienceMs);
    }

    private void Reset() => (_stage, _fingerprint, _inputs) = (ShardQueryProtocol.Begin, _isDisputed ? ShardQueryProtocol.Disputed : "", []);

    private void Write(RoutedShard shard)
    {
        var (output, arguments) = (AddPart(shard), Client.Loop.Requests.Parse(Request));
        var head = RouterRequestBuilder.Of(arguments.Text(0), arguments.Text(1), ShardQueryProtocol.Marker, _stage, _fingerprint,
            RouterRequestBuilder.Number(_inputs.Count)).View;
        RequestWriter.WriteHeader(output, head.Count + _inputs.Count + arguments.Count);
        WriteAll(output, head);
        _inputs.ForEach(input => output.Write(input.Payload.Span));
        WriteAll(output, arguments);
    }

    private static void WriteAll(ByteBuffer output, in RequestArguments arguments)
    {
        for (var i = 0; i < arguments.Count; i++)
        {
            RequestWriter.WriteArgument(output, arguments[i]);
        }
    }
}
