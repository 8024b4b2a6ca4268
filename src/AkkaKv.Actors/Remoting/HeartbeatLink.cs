using Akka.Actor;

namespace AkkaKv.Actors.Remoting;

/// <summary>
/// Sends messages to one other node. Those of a heartbeat are written straight to the connection that Akka.Remote uses, because its five actors and three envelopes cost several
/// times as much as the rest of their way. All others go through Akka.Remote, which also makes the connections. Thread-safe.
/// </summary>
/// <remarks>
/// Messages keep their order. After one has gone through Akka.Remote, all do, until the other node has answered a question that was sent behind the last of them.
/// </remarks>
internal sealed class HeartbeatLink(ExtendedActorSystem system, Address node)
{
    /// <summary>No multiple of a beat, so that the question falls between two of them.</summary>
    private static readonly TimeSpan QuestionDelay = TimeSpan.FromMilliseconds(230);

    private NodeAssociation? _connection;
    private long _sentByRemoting;
    private long _settled;
    private bool _isAsking;

    /// <summary>Whether the next message of a heartbeat would bypass Akka.Remote.</summary>
    public bool IsDirect => Volatile.Read(ref _connection) is { TakesHeartbeats: true } && IsSettled;

    private bool IsSettled => Volatile.Read(ref _settled) == Volatile.Read(ref _sentByRemoting);

    /// <summary>The actor <c>/user/NAME</c> of whichever process has the node's address.</summary>
    public ICanTell At(string actorName) => new Target(this, actorName, actor: null);

    /// <summary>One actor directly below the node's <c>/user</c>.</summary>
    public ICanTell At(IActorRef actor) => new Target(this, actor.Path.Name, actor);

    /// <summary>A new connection has opened. Akka.Remote may prefer it, so the next message finds that out. Returns the codec for its frames.</summary>
    public HeartbeatFrames OnOpened()
    {
        Volatile.Write(ref _connection, null);
        return new HeartbeatFrames(system, node);
    }

    /// <summary>Akka.Remote has written a message to this connection. Two nodes that called each other at once have two.</summary>
    public void OnUsed(NodeAssociation connection) => Volatile.Write(ref _connection, connection);

    /// <summary>A connection has ended.</summary>
    public void OnClosed(NodeAssociation connection) => Interlocked.CompareExchange(ref _connection, null, connection);

    private void Send(Target target, object message, IActorRef? sender)
    {
        var connection = HeartbeatLinks.Carries(message) && Volatile.Read(ref _connection) is { TakesHeartbeats: true } able ? able : null;
        if (connection is not null && IsSettled && connection.TryWriteHeartbeat(target.Name, target.Uid, message, sender))
            return;
        target.ByRemoting.Tell(message, sender);

        // Counted afterwards, so that a question that covers the message is behind it.
        Interlocked.Increment(ref _sentByRemoting);
        if (connection is not null && !Interlocked.Exchange(ref _isAsking, true))
            _ = SettleAsync(connection);
    }

    private async Task SettleAsync(NodeAssociation connection)
    {
        try
        {
            await Task.Delay(QuestionDelay).ConfigureAwait(false);
            if (connection != Volatile.Read(ref _connection))
                return;
            var sent = Volatile.Read(ref _sentByRemoting);
            await system.ActorSelection(new RootActorPath(node) / "user").Ask(new Identify(null), 2 * connection.Patience).ConfigureAwait(false);
            Volatile.Write(ref _settled, sent);
        }
        catch (AskTimeoutException)
        {
            // When two nodes call each other at once and one call times out, Akka.Remote may drop all that comes by the other connection for as long as that stays open.
            connection.Abort();
        }
        finally
        {
            Volatile.Write(ref _isAsking, false);
        }
    }

    private ActorSelection Select(string actorName) => system.ActorSelection(new RootActorPath(node) / "user" / actorName);

    private sealed class Target(HeartbeatLink link, string name, IActorRef? actor) : ICanTell
    {
        public string Name => name;

        public long Uid => actor?.Path.Uid ?? 0;

        public ICanTell ByRemoting => field ??= (ICanTell?)actor ?? link.Select(name);

        public void Tell(object message, IActorRef sender) => link.Send(this, message, sender);
    }
}
