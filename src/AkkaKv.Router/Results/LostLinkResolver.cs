using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using AkkaKv.Router.Masters;

namespace AkkaKv.Router.Results;

/// <summary>Asks a shard's current master what became of the requests of each <see cref="LostLink"/>, until one answers or the time is up.</summary>
internal sealed class LostLinkResolver(RoutedShard shard)
{
    private readonly Dictionary<long, LostLink> _lost = [];
    private QuestionConnection? _connection;
    private long _reconnectAtMs;

    private LoopContext Loop => shard.Loop;

    public bool Has(long link) => _lost.ContainsKey(link);

    public void Add(LostLink link)
    {
        _lost[link.Id] = link;
        Loop.Host.RequestTicks();
        Connect();
        Ask(link);
    }

    /// <summary>Gives up on overdue links, and repeats the questions that were refused or lost. Returns whether more ticks are needed.</summary>
    public bool Tick()
    {
        if (_lost.Count == 0)
        {
            _connection?.Close();
            _connection = null;
            return false;
        }

        foreach (var link in _lost.Values.Where(IsOverdue).ToArray())
        {
            _lost.Remove(link.Id);
            link.GiveUp();
        }

        Connect();
        AskAll();
        return true;
    }

    private bool IsOverdue(LostLink link) => Loop.NowMs - Math.Min(link.LostAtMs, shard.SilentSinceMs ?? long.MaxValue) >= Loop.Limits.RetryTimeoutMs;

    private void Connect()
    {
        var isCurrent = _connection is not null && _connection.Address == shard.Master;
        if (!shard.MayConnect || (isCurrent && (_connection!.State != ConnectionState.Closed || Loop.NowMs < _reconnectAtMs)))
        {
            return;
        }

        _connection?.Close();
        (_connection, _reconnectAtMs) = (new QuestionConnection(this, shard, shard.Master!), Loop.NowMs + RoutedShard.ReconnectMs);
        _connection.Open();
    }

    private void AskAll()
    {
        foreach (var link in _lost.Values)
        {
            Ask(link);
        }
    }

    private void Ask(LostLink link)
    {
        if (_connection is { IsUsable: true, IsTrusted: true } connection && link.AskedOn != connection)
        {
            link.AskedOn = connection;
            var question = RouterRequestBuilder.Routed("OUTCOME", RouterRequestBuilder.Number(link.Registration), RouterRequestBuilder.Number(link.Id));
            connection.Ask(question.View, reply => OnAnswer(link, reply));
        }
    }

    private void OnAnswer(LostLink link, RespValue reply)
    {
        link.AskedOn = null;
        if ((reply.IsError && RouterErrors.IsTransient(reply.Text)) || !_lost.Remove(link.Id))
        {
            return;
        }

        if (reply.Items is [var first, var replies] && RecordedReplies.Count(replies.Bytes) >= 0)
        {
            link.Resolve(first.Integer, replies.Bytes);
        }
        else
        {
            link.GiveUp();
        }
    }

    /// <summary>The questions have a connection of their own, because their answers wait for the quorum.</summary>
    private sealed class QuestionConnection(LostLinkResolver resolver, RoutedShard shard, MasterAddress address) : MasterConnection(shard, address)
    {
        public override long Id { get; } = shard.Loop.Host.NextClientId();

        public override bool CarriesClients => false;

        protected override void SendSetup()
        {
        }

        protected override void OnReady() => resolver.AskAll();

        protected override void OnEnded()
        {
        }
    }
}
