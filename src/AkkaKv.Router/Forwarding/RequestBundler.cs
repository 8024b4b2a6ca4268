using AkkaKv.Protocol;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>
/// Makes a pipeline over several shards fast. To keep their order, single requests wait for a round trip wherever the shard changes. A
/// <see cref="RequestBundle"/> takes many of them at once instead.
/// </summary>
/// <remarks>A bundle never waits for a shard that is full or down. It is refused whole, and its requests then meet the obstacle one by one.</remarks>
internal sealed class RequestBundler(RoutedClient client, RequestPlanner planner, RequestSender sender)
{
    /// <summary>So many requests of a refused bundle go singly, before the rest is bundled again.</summary>
    private const int SinglesAfterRefusal = 16;

    private readonly BundleSelection _selection = new(client, planner);
    private RequestBundle? _sent;

    public bool IsInFlight => _sent is not null;

    private List<RoutedRequest> Members => _selection.Members;

    private RequestBundle Unlocked => field ??= new UnlockedBundle(client, Members);

    private RequestBundle Round => field ??= new RoundBundle(client, Members);

    /// <summary>Sends a bundle that begins with a request, and returns its last one; null if the request is to go singly. Nothing may be in flight.</summary>
    public RoutedRequest? TrySend(RoutedRequest first)
    {
        if (_selection.TrySelect(first) && (_selection.NeedsRound ? Round : Unlocked) is var bundle && bundle.TrySend(sender))
        {
            _sent = bundle;
            return Members[^1];
        }

        Members.Clear();
        return null;
    }

    /// <inheritdoc cref="RequestBundle.OnReply"/>
    public void OnReply(DedicatedConnection connection, RoutedRequest request, ReadOnlySpan<byte> piece, ErrorKind error)
    {
        connection.IsHalted |= error.HaltsLink();
        _sent!.OnReply(connection, request, piece, error);
        EndIfSettled();
    }

    /// <inheritdoc cref="RequestBundle.OnLost"/>
    public void OnLost()
    {
        _sent!.OnLost();
        EndIfSettled();
    }

    private void EndIfSettled()
    {
        if (client.Routes.InFlight > 0)
        {
            return;
        }

        var outcome = _sent!.End();
        _selection.Learn(outcome, _sent.ReplyBytes);
        _sent = null;
        if (outcome != BundleOutcome.Answered)
        {
            Repeat(outcome);
        }

        Members.Clear();
    }

    private void Repeat(BundleOutcome outcome)
    {
        foreach (var member in Members)
        {
            client.Queue.ClearReply(member);
            member.State = RequestState.Unsent;
        }

        Members[0].EnsureDetails().NeedsLocks = true;
        foreach (var member in outcome == BundleOutcome.Refused ? Members.Take(SinglesAfterRefusal) : [])
        {
            member.EnsureDetails().GoesSingly = true;
        }

        foreach (var member in Members.Where(member => member.HasBlockedMaster))
        {
            client.Replies.Fail(member, RouterErrors.BlockedMaster);
        }

        client.Forwarder.SendFrom(Members[0]);
    }
}
