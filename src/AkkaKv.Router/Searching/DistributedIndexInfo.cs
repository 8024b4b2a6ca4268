using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Router.Forwarding;
using AkkaKv.Router.Merging;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Searching;

/// <summary>Runs FT.INFO or FT._LIST over all shards. Like a query, FT.INFO fails if the shards keep reporting different index definitions.</summary>
/// <remarks>FT._LIST names only the indexes that all shards have.</remarks>
internal sealed class DistributedIndexInfo(RoutedClient client, RoutedRequest request) : MultiRoundRequest(client, request)
{
    public override void OnAnswered(List<RoutedRequest> parts)
    {
        // A refusal by a node that is no master has been repeated already.
        if (parts.Exists(part => HasTransientError(part) && !part.Error.IsFromNonMaster()) && TryAgain(RetryTimeoutMs))
        {
            return;
        }

        var other = Request.Command.Rule.Merge != ReplyMergeMode.IndexInfo || parts.Exists(part => RouterErrors.IsError(part.Reply.Span))
            ? -1
            : parts.FindIndex(part => !IndexInfoMerge.HaveSameDefinition(parts[0].Reply, part.Reply));
        if (other < 0)
        {
            Client.Forwarder.FanOut.Merge(Request);
        }
        else if (!TryAgain(DisagreementMs))
        {
            Client.Replies.Fail(Request, SearchErrors.DefinitionsDiffer(Asked[0].Name, Asked[other].Name));
        }
    }

    protected override void AddParts() => ListOwners().ForEach(shard => AddPart(shard).Write(Request.Bytes.Span));
}
