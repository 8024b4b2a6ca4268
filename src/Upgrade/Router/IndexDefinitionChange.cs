using System.Collections;
using AkkaKv.Node.Operations;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Masters;
using AkkaKv.Router.Merging;
using AkkaKv.Router.Requests;
using AkkaKv.Router.Searching;
using AkkaKv.Slots;

namespace AkkaKv.Router.Upgrade;

/// <summary>
/// Applies FT.CREATE, FT.ALTER, FT.DROPINDEX or an alias change to a cluster without a catalog: first to one shard, and then to all the others.
/// </summary>
/// <remarks>
/// <para>
/// Each master replies to an index definition change with three values: the slots that it owns, whether it already had the change, and the command's usual
/// reply. The client gets an error such as "Index already exists" only if no shard had to change. The command can therefore be repeated until all shards agree,
/// and the router does so itself after a failover.
/// </para>
/// <para>
/// A router makes one change at a time; see <see cref="IndexDefinitionChangeQueue"/>. If two routers create different indexes with the same name at once, the
/// first shard decides which one wins. The change is complete when every slot's owner has applied it; a shard that gets its first slots later receives the
/// index definitions with them.
/// </para>
/// </remarks>
internal sealed class IndexDefinitionChange(RoutedClient client, RoutedRequest request) : MultiRoundRequest(client, request)
{
    private readonly HashSet<RoutedShard> _done = [];
    private readonly BitArray _covered = new(KeySlot.Count);

    /// <summary>The reply of a shard that has applied the index definition change.</summary>
    private byte[]? _success;

    /// <summary>The reply from a shard that already had the requested index definition change, such as "Index already exists".</summary>
    private byte[]? _alreadyAppliedReply;

    /// <summary>Whether a shard's reply was lost, so that the shard may or may not have applied the index definition change.</summary>
    private bool _isInDoubt;

    /// <summary>
    /// Whether a shard rejected the index definition change because it conflicts with the shard's own definitions, as opposed to the shard being temporarily
    /// unable to write.
    /// </summary>
    private bool _isRejected;

    /// <summary>
    /// A shard that is down and must come back before the index definition change is sent to any shard. Null if there is none, or if a shard may already have
    /// applied the change.
    /// </summary>
    public override RoutedShard? AwaitedShard =>
        !IsAccepted && !_isInDoubt ? Shards.All.FirstOrDefault(shard => shard is { HasSlots: true, IsUp: false }) : null;

    private bool IsAccepted => (_success ?? _alreadyAppliedReply) is not null;

    private bool IsComplete => IsAccepted && Enumerable.Range(0, KeySlot.Count).All(slot => _covered[slot] || Shards.Map!.IndexOfOwner(slot) < 0);

    /// <summary>Whether a reply has the three values of a master without a catalog. Also gives the usual reply, unless it is an error.</summary>
    public static bool IsReceipt(ByteBuffer reply, out byte[]? success)
    {
        success = reply.Span[0] == '*' && ReplyMerge.Slices(reply) is [_, _, var usual] && !RouterErrors.IsError(usual.Span) ? usual.ToArray() : null;
        return reply.Span[0] == '*';
    }

    public override void OnAnswered(List<RoutedRequest> parts)
    {
        // A master that has heard of the catalog before this router has made the change for all shards.
        if (parts.Find(part => part.Reply.Span[0] is (byte)'+' or (byte)':') is { } done)
        {
            Client.Replies.Answer(Request, done.Reply.Span[0] == '+' ? "+OK\r\n"u8 : done.Reply.Span);
            return;
        }

        // The level has risen since the first shard's reply, and the catalog has imported that shard's change for all.
        if (_success is not null && parts.Exists(part => IsAlreadyInCatalog(part.Reply.Span)))
        {
            Client.Replies.Answer(Request, _success);
            return;
        }

        var errors = TakeReplies(parts);
        if (errors.Find(error => !RouterErrors.HidesReply(error)) is { } refusal)
        {
            Fail(refusal);
        }
        else if (errors.Count > 0)
        {
            if (!TryAgain(RetryTimeoutMs))
            {
                Fail(errors[0]);
            }
        }
        else if (IsComplete)
        {
            // If the first shard's reply was lost and the command was retried, the other shards' replies show whether the index change had already been made
            // before this request. With only one shard that cannot be known, so answer OK.
            Client.Replies.Answer(Request, _success ?? (_isInDoubt && _done.Count == 1 ? "+OK\r\n"u8 : _alreadyAppliedReply));
        }
        else if (!ListOwners().TrueForAll(_done.Contains))
        {
            Continue();
        }
        else
        {
            // Every shard has applied the index change, yet some hash slots were not covered: slots have moved meanwhile, or the router's slot map is out of
            // date. Start over.
            _done.Clear();
            if (!TryAgain(RetryTimeoutMs))
            {
                Fail(RouterErrors.SlotMoved.Reply);
            }
        }
    }

    protected override void OnInterrupted(List<RoutedRequest> parts) => TakeReplies(parts);

    protected override void AddParts()
    {
        // If no shard still needs the index change, because the last one that did has left the cluster, send it to the first shard again. Repeating the change
        // is harmless.
        var owners = ListOwners();
        foreach (var shard in owners.Where(shard => !_done.Contains(shard)).Take(IsAccepted ? owners.Count : 1).DefaultIfEmpty(owners[0]))
        {
            AddPart(shard).Write(Request.Bytes.Span);
        }
    }

    /// <summary>A master without a catalog puts these errors inside its receipt.</summary>
    private static bool IsAlreadyInCatalog(ReadOnlySpan<byte> reply) =>
        RouterErrors.IsError(reply) && (reply.IndexOf("Duplicate field"u8) >= 0 || reply.IndexOf("already exists"u8) >= 0);

    private static RouterError PartlyRejected(string reason) => new(
        RouterErrorKind.UnknownOutcome,
        $"UNKNOWNOUTCOME The shards have different definitions, so only some took the command, and repeating it does not help; "
        + $"drop the index or delete the alias, and create it again. One shard failed: {reason}");

    /// <summary>Records which shards have applied the index definition change, and returns the error replies of the others.</summary>
    private List<byte[]> TakeReplies(List<RoutedRequest> parts)
    {
        var errors = new List<byte[]>();
        foreach (var (part, shard) in parts.Zip(Asked).Where(pair => pair.First.State == RequestState.Answered))
        {
            _isInDoubt |= RouterErrors.HidesReply(part.Reply.Span);
            if (TakeReply(part.Reply) is { } error)
            {
                errors.Add(error);
            }
            else
            {
                _done.Add(shard);
            }
        }

        return errors;
    }

    private byte[]? TakeReply(ByteBuffer reply)
    {
        if (reply.Span[0] != '*' || ReplyMerge.Slices(reply) is not [var owned, var wasInEffect, var usual]
            || ShardQueryReply.ReadSlots(owned) is not { } slots)
        {
            return RouterErrors.IsError(reply.Span) ? reply.Span.ToArray() : SearchErrors.NotUnderstood.Reply;
        }

        // Ignore the search index definitions of a shard that owns no hash slots.
        if (slots.Count == 0)
        {
            return null;
        }

        var isRepetition = wasInEffect.Span.StartsWith(":1"u8);
        if (!isRepetition && RouterErrors.IsError(usual.Span))
        {
            _isRejected = true;
            return usual.ToArray();
        }

        if (isRepetition)
        {
            _alreadyAppliedReply ??= usual.ToArray();
        }
        else
        {
            _success ??= usual.ToArray();
        }

        foreach (var slot in slots.SelectMany(range => Enumerable.Range(range.First, range.Count)))
        {
            _covered[slot] = true;
        }

        return null;
    }

    private void Fail(byte[] error)
    {
        if (_success is null && !_isInDoubt)
        {
            Client.Replies.Answer(Request, error);
        }
        else if (_isRejected && IsAccepted)
        {
            Client.Replies.Fail(Request, PartlyRejected(ReplyMerge.ReasonOf(error)));
        }
        else
        {
            Client.Replies.Fail(Request, SearchErrors.PartlyChanged(ReplyMerge.ReasonOf(error)));
        }
    }
}
