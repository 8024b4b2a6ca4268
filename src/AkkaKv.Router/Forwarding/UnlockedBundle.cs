using AkkaKv.Protocol;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>
/// Reads of one key each, which go to all their shards at once. Their replies are held until each shard has said that its keys have not changed since before
/// they were sent, as with <see cref="UnlockedReads"/>.
/// </summary>
internal sealed class UnlockedBundle(RoutedClient client, List<RoutedRequest> members) : RequestBundle(client, members)
{
    /// <summary>Larger replies are dropped. Sent singly, the reads go at the pace of their client.</summary>
    private const long HeldBytesMax = 16 * 1024 * 1024;

    private readonly List<ShardReads> _shards = [];
    private long _sentAtNanoseconds;
    private bool _hasFailed;

    public override bool TrySend(RequestSender sender)
    {
        _shards.Clear();
        foreach (var read in Members)
        {
            var lane = RouteOf(read);
            if (Find(lane) is not { } shard)
            {
                if (sender.MustDrain(read, lane) || sender.FindConnection(read, lane) is not { } connection)
                {
                    return false;
                }

                _shards.Add(shard = new ShardReads(connection));
            }

            shard.Count++;
        }

        (_sentAtNanoseconds, _hasFailed, ReplyBytes) = (Client.Loop.NowNanoseconds, false, 0);
        Send(sender);
        return true;
    }

    public override void OnReply(DedicatedConnection connection, RoutedRequest request, ReadOnlySpan<byte> piece, ErrorKind error)
    {
        // An invalidation must not overtake a reply that is held.
        connection.LastAnswered = Members[^1];
        ReplyBytes += piece.Length;
        _hasFailed |= error != ErrorKind.None || ReplyBytes > HeldBytesMax;
        if (!_hasFailed)
        {
            Client.Queue.AddReply(request, piece);
        }
    }

    public override void OnLost() => _hasFailed = true;

    public override BundleOutcome End()
    {
        var (waited, isUnchanged) = (Client.Loop.ReadClock() - _sentAtNanoseconds, true);
        foreach (var shard in _shards)
        {
            isUnchanged &= UnlockedReads.ShowsNoChange(shard.Question!, waited);
            ReleaseOwnRequest(shard.Question!);
        }

        _shards.Clear();
        if (_hasFailed || !isUnchanged)
        {
            return _hasFailed ? BundleOutcome.Refused : BundleOutcome.Changed;
        }

        foreach (var read in Members)
        {
            Client.Replies.Finish(read, origin: null);
        }

        return BundleOutcome.Answered;
    }

    private void Send(RequestSender sender)
    {
        foreach (var shard in _shards)
        {
            shard.Question = TakeOwnRequest(Members[0].Command);
            UnlockedReads.BeginQuestion(shard.Question, shard.Count);
        }

        foreach (var read in Members)
        {
            var shard = Find(RouteOf(read))!;
            RequestWriter.WriteArgument(shard.Question!.Bytes, Client.Loop.Requests.Parse(read)[read.Command.Row!.SingleKeyPosition]);
            sender.TrySend(read, shard.Connection.ShardRoute, shard.Connection);
        }

        foreach (var shard in _shards)
        {
            sender.TrySend(shard.Question!, shard.Connection.ShardRoute, shard.Connection);
        }
    }

    private ClientShardRoute RouteOf(RoutedRequest read) => Client.Routes.Of(Client.Loop.Shards.OwnerOf(read.Slot));

    private ShardReads? Find(ClientShardRoute lane)
    {
        foreach (var shard in _shards)
        {
            if (shard.Connection.ShardRoute == lane)
            {
                return shard;
            }
        }

        return null;
    }

    private sealed class ShardReads(DedicatedConnection connection)
    {
        public DedicatedConnection Connection => connection;

        public int Count { get; set; }

        /// <summary>Asks for how long the keys have been unchanged.</summary>
        public RoutedRequest? Question { get; set; }
    }
}
