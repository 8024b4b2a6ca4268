using Akka.Actor;

namespace AkkaKv.Actors.Remoting;

/// <summary>
/// Sends actor messages to one other node; thread-safe. Heartbeats are written directly to Akka.Remote's connection, because passing through Akka.Remote's five
/// actors and three envelopes would cost several times as much as the rest of the delivery. All other messages go through Akka.Remote, which also opens the
/// connections.
/// </summary>
/// <remarks>
/// Messages keep their order. Once one message has gone through Akka.Remote, later messages take that path too, until the other node answers a probe that
/// proves that all of them were delivered.
/// </remarks>
internal sealed class HeartbeatLink(ExtendedActorSystem system, Address node)
{
    /// <summary>
    /// The delay before probing that Akka.Remote has delivered all earlier messages. Not a multiple of 50 ms, to which timers are aligned, so that the probe is
    /// sent between two heartbeats.
    /// </summary>
    private static readonly TimeSpan ProbeDelay = TimeSpan.FromMilliseconds(230);

    private NodeAssociation? _connection;
    private long _sentByRemoting;
    private long _settled;
    private bool _isProbing;

    /// <summary>Whether the next heartbeat message would be written directly to the connection, bypassing Akka.Remote.</summary>
    public bool IsDirect => Volatile.Read(ref _connection) is { TakesHeartbeats: true } && IsSettled;

    private bool IsSettled => Volatile.Read(ref _settled) == Volatile.Read(ref _sentByRemoting);

    /// <summary>
    /// Returns a handle for sending messages to the actor <c>/user/NAME</c> in whichever process is currently running at the remote node's address.
    /// </summary>
    public ICanTell At(string actorName) => new RemoteActorTarget(this, actorName, actor: null);

    /// <summary>Returns a handle for sending messages to the given actor, which must be a direct child of <c>/user</c> on the remote node.</summary>
    public ICanTell At(IActorRef actor) => new RemoteActorTarget(this, actor.Path.Name, actor);

    /// <summary>
    /// Called when a new connection to the other node has opened; returns the codec for its heartbeat frames. The next message goes through Akka.Remote, to
    /// learn whether Akka.Remote has switched to the new connection.
    /// </summary>
    public HeartbeatFrames OnOpened()
    {
        Volatile.Write(ref _connection, null);
        return new HeartbeatFrames(system, node);
    }

    /// <summary>
    /// Records the connection on which Akka.Remote last sent a message, so that heartbeats use the same one. There can be two connections if both nodes
    /// connected to each other at the same time.
    /// </summary>
    public void OnUsed(NodeAssociation connection) => Volatile.Write(ref _connection, connection);

    /// <summary>Forgets a connection to the other node that has closed.</summary>
    public void OnClosed(NodeAssociation connection) => Interlocked.CompareExchange(ref _connection, null, connection);

    private void Send(RemoteActorTarget target, object message, IActorRef? sender)
    {
        var connection = HeartbeatLinks.Carries(message) && Volatile.Read(ref _connection) is { TakesHeartbeats: true } able ? able : null;
        if (connection is not null && IsSettled && connection.TryWriteHeartbeat(target.Name, target.Uid, message, sender))
        {
            return;
        }

        target.ByRemoting.Tell(message, sender);

        // Count the message only after sending it. A delivery probe confirms all messages counted so far, so it must not be sent ahead of any of them.
        Interlocked.Increment(ref _sentByRemoting);
        if (connection is not null && !Interlocked.Exchange(ref _isProbing, true))
        {
            _ = SettleAsync(connection);
        }
    }

    private async Task SettleAsync(NodeAssociation connection)
    {
        try
        {
            await Task.Delay(ProbeDelay).ConfigureAwait(false);
            if (connection != Volatile.Read(ref _connection))
            {
                return;
            }

            var sent = Volatile.Read(ref _sentByRemoting);
            await system.ActorSelection(new RootActorPath(node) / "user").Ask(new Identify(null), 2 * connection.ReceiptTimeout).ConfigureAwait(false);
            Volatile.Write(ref _settled, sent);
        }
        catch (AskTimeoutException)
        {
            // The delivery probe got no answer, so close the connection. When two nodes connect to each other simultaneously and one attempt times out,
            // Akka.Remote may drop everything received on the remaining connection until it is closed.
            connection.Abort();
        }
        finally
        {
            Volatile.Write(ref _isProbing, false);
        }
    }

    private ActorSelection Select(string actorName) => system.ActorSelection(new RootActorPath(node) / "user" / actorName);

    private sealed class RemoteActorTarget(HeartbeatLink link, string name, IActorRef? actor) : ICanTell
    {
        public string Name => name;

        public long Uid => actor?.Path.Uid ?? 0;

        public ICanTell ByRemoting => field ??= (ICanTell?)actor ?? link.Select(name);

        public void Tell(object message, IActorRef sender) => link.Send(this, message, sender);
    }
}
