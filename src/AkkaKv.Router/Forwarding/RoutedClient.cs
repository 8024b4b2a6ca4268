using AkkaKv.Protocol;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Masters;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>Joins a client's connection to the parts that forward its requests and order its replies.</summary>
internal sealed class RoutedClient : ClientEndpoint, IReplyReceiver
{
    public RoutedClient(ClientLoopContext loop, long id, string address, string localAddress)
        : base(loop, id, address, localAddress)
    {
        Replies = new OrderedClientReplyWriter(this);
        Forwarder = new ClientRequestForwarder(this);
    }

    public OrderedClientReplyWriter Replies { get; }

    public ClientRequestForwarder Forwarder { get; }

    public override IReplyReceiver Receiver => this;

    public override bool AwaitsAllReplies => Forwarder.NeedsRecovery || Forwarder.Bundler is { IsInFlight: true };

    protected override long TransactionBytes => Forwarder.Transactions.Bytes;

    public bool IsNext(AwaitedRequest request) => Queue.Head == request;

    public List<AwaitedRequest> Split(AwaitedRequest group)
    {
        var (member, count) = ((RoutedRequest)group, group.Count);
        Queue.Split(member);
        List<AwaitedRequest> members = [];
        for (; members.Count < count; member = member.Next!)
        {
            members.Add(member);
        }

        return members;
    }

    public void ClearReply(AwaitedRequest request) => Replies.ClearReply((RoutedRequest)request);

    public void OnReply(MasterConnection connection, AwaitedRequest request, ReadOnlySpan<byte> piece, bool isComplete, ErrorKind error) =>
        Replies.OnReply(connection, (RoutedRequest)request, piece, isComplete, error);

    public void OnGroupReplies(MasterConnection connection, AwaitedRequest group, ReadOnlySpan<byte> replies) =>
        Replies.OnGroupReplies(connection, (RoutedRequest)group, replies);

    public void OnLost(AwaitedRequest request) => Replies.OnLost((RoutedRequest)request);

    public override void OnPush(DedicatedConnection? connection, ReadOnlySpan<byte> message) => Replies.OnPush(connection, message);

    public override void PushLast(ReadOnlySpan<byte> message) => Replies.PushLast(message);

    protected override void Forward()
    {
        Forwarder.Advance();
        Replies.Emit();
    }

    protected override void ReviewTransactions() => Forwarder.Transactions.Review();
}
