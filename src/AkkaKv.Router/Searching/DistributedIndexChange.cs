using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Protocol;
using AkkaKv.Router.Forwarding;
using AkkaKv.Router.Merging;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Searching;

/// <summary>
/// Sends a change of an index or alias to one live master, which makes it for all shards through the catalog. If the command deletes documents, every shard
/// deletes its own first; see <see cref="IndexDropRequest"/>.
/// </summary>
/// <remarks>
/// After a failover the change is sent again. If that fails, as it does when the first attempt has taken effect, the client gets UNKNOWNOUTCOME.
/// </remarks>
internal sealed class DistributedIndexChange : MultiRoundRequest
{
    private readonly bool _deletesDocuments;
    private bool _isDeleting;

    /// <summary>The index whose documents are deleted; null until a master has checked it.</summary>
    private byte[]? _index;
    private string _fingerprint = "";

    /// <summary>Whether a shard has deleted documents, or may have.</summary>
    private bool _hasDeleted;

    /// <summary>The error for an attempt that may have made the change. A later attempt may fail only because it has.</summary>
    private byte[]? _doubt;

    public DistributedIndexChange(RoutedClient client, RoutedRequest request)
        : base(client, request) =>
        _deletesDocuments = IndexDropRequest.DeletesDocuments(request.Command.Row!, client.Loop.Requests.Parse(request)) == true;

    public override void OnAnswered(List<RoutedRequest> parts)
    {
        if (_isDeleting)
        {
            OnDeleted(parts);
            return;
        }

        var reply = parts[0].Reply.Span;
        if (_deletesDocuments && _index is null)
        {
            OnChecked(reply, parts[0].Error);
            return;
        }

        if (parts[0].Error.HidesReply())
        {
            Repeat(_doubt ??= reply.ToArray());
        }
        else if (reply[0] == ':')
        {
            // A repeated change of a dictionary does not count the words that its first attempt has changed.
            Client.Replies.Answer(Request, _doubt ?? reply);
        }
        else if (!RouterErrors.IsError(reply))
        {
            Client.Replies.Answer(Request, "+OK\r\n"u8);
        }
        else
        {
            Fail(_doubt ?? reply.ToArray());
        }
    }

    protected override void OnInterrupted(List<RoutedRequest> parts) => NoteDeletions(parts);

    protected override void AddParts()
    {
        var owners = ListOwners();
        foreach (var shard in _isDeleting ? owners : [owners.Find(owner => owner.IsUp) ?? owners[0]])
        {
            var output = AddPart(shard);
            if (_deletesDocuments)
            {
                var words = Client.Loop.Requests.Parse(Request).ToList();
                var option = _index is null ? IndexDropRequest.CheckOption : _isDeleting ? IndexDropRequest.DeleteOption : IndexDropRequest.DropOption;
                RequestWriter.Write(output, new OwnedRequestArguments(words[0], _index ?? words[1], Encoding.ASCII.GetBytes(option + _fingerprint)).View);
            }
            else
            {
                output.Write(Request.Bytes.Span);
            }
        }
    }

    private void NoteDeletions(List<RoutedRequest> parts) => _hasDeleted |= _isDeleting
        && parts.Exists(part => part.State == RequestState.Answered
            && (RouterErrors.IsError(part.Reply.Span) ? part.Error.HidesReply() : !part.Reply.Span.SequenceEqual(":0\r\n"u8)));

    private void OnChecked(ReadOnlySpan<byte> reply, ErrorKind error)
    {
        if (reply[0] == '$')
        {
            var (start, space) = (reply.IndexOf((byte)'\n') + 1, reply.IndexOf((byte)' '));
            (_fingerprint, _index, _isDeleting) = (Encoding.ASCII.GetString(reply[start..space]), reply[(space + 1)..^2].ToArray(), true);
            Continue();
        }
        else if (RouterErrors.IsError(reply) && !error.HidesReply())
        {
            Fail(reply.ToArray());
        }
        else
        {
            // The master has failed, or is handing over and has not run the check.
            Repeat([.. "-TRYAGAIN The index could not be checked; nothing was executed\r\n"u8]);
        }
    }

    private void OnDeleted(List<RoutedRequest> parts)
    {
        NoteDeletions(parts);
        var errors = parts.FindAll(part => RouterErrors.IsError(part.Reply.Span) && part.Error != ErrorKind.NotFound);
        if (errors.Find(part => !part.Error.HidesReply()) is { } refusal)
        {
            Fail(refusal.Reply.Span.ToArray());
        }
        else if (errors.Count > 0)
        {
            Repeat(errors[0].Reply.Span.ToArray());
        }
        else
        {
            _isDeleting = false;
            Continue();
        }
    }

    private void Repeat(byte[] error)
    {
        if (!TryAgain(RetryTimeoutMs))
        {
            Fail(error);
        }
    }

    private void Fail(byte[] reply)
    {
        if (_hasDeleted && RouterErrors.IsError(reply))
        {
            Client.Replies.Fail(Request, SearchErrors.PartlyChanged(ReplyMerge.ReasonOf(reply)));
        }
        else
        {
            Client.Replies.Answer(Request, reply);
        }
    }
}
