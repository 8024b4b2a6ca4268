using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using AkkaKv.Cluster;

namespace AkkaKv.Actors.Remoting;

/// <summary>
/// Sends actor messages to one other node; thread-safe. They are written directly to Akka.Remote's connection, because passing through Akka.Remote's five
/// actors and three envelopes would cost several times as much as the rest of the delivery. A message goes through Akka.Remote if there is no connection,
/// which Akka.Remote then opens, or if <see cref="DirectFrames"/> cannot encode it.
/// </summary>
/// <remarks>
/// Messages keep their order. Once one message has gone through Akka.Remote, later messages take that path too, until the other node answers a probe that
/// proves that all of them were delivered.
/// </remarks>
internal sealed class DirectLink(ExtendedActorSystem system, Address node)
{
    /// <summary>
    /// The delay before probing that Akka.Remote has delivered all earlier messages. Not a multiple of 50 ms, to which timers are aligned, so that the probe is
    /// sent between two heartbeats.
    /// </summary>
    private static readonly TimeSpan ProbeDelay = TimeSpan.FromMilliseconds(230);

    /// <summary>Added to the time for which messages may be held back, because short round trips vary most.</summary>
    private static readonly TimeSpan HoldMargin = TimeSpan.FromMilliseconds(20);

    private readonly Lock _gate = new();
    private Queue<(RemoteActorTarget Target, object Message, IActorRef? Sender)>? _held;
    private NodeAssociation? _connection;
    private long _sentByRemoting;
    private long _settled;
    private bool _isProbing;

    /// <summary>Whether the next message would be written directly to the connection, bypassing Akka.Remote.</summary>
    public bool IsDirect => Volatile.Read(ref _connection) is { TakesDirectFrames: true } && IsSettled;

    private bool IsSettled => Volatile.Read(ref _settled) == Volatile.Read(ref _sentByRemoting);

    /// <summary>
    /// Returns a handle for sending messages to the actor <c>/user/NAME</c> in whichever process is currently running at the remote node's address.
    /// </summary>
    public ICanTell At(string actorName) => new RemoteActorTarget(this, actorName, actor: null);

    /// <summary>Returns a handle for sending messages to the given actor, which must be a direct child of <c>/user</c> on the remote node.</summary>
    public ICanTell At(IActorRef actor) => new RemoteActorTarget(this, actor.Path.Name, actor);

    /// <summary>
    /// Called when a new connection to the other node has opened; returns the codec for its direct frames. The next message goes through Akka.Remote, to
    /// learn whether Akka.Remote has switched to the new connection.
    /// </summary>
    public DirectFrames OnOpened()
    {
        Volatile.Write(ref _connection, null);
        return new DirectFrames(system, node);
    }

    /// <summary>
    /// Records the connection on which Akka.Remote last sent a message, so that direct frames use the same one. There can be two connections if both nodes
    /// connected to each other at the same time.
    /// </summary>
    public void OnUsed(NodeAssociation connection) => Volatile.Write(ref _connection, connection);

    /// <summary>Forgets a connection to the other node that has closed.</summary>
    public void OnClosed(NodeAssociation connection) => Interlocked.CompareExchange(ref _connection, null, connection);

    private void Send(RemoteActorTarget target, object message, IActorRef? sender)
    {
        lock (_gate)
        {
            if (_held is not null)
            {
                _held.Enqueue((target, message, sender));
                return;
            }
        }

        SendNow(target, message, sender);
    }

    private void SendNow(RemoteActorTarget target, object message, IActorRef? sender)
    {
        var connection = Volatile.Read(ref _connection) is { TakesDirectFrames: true } able ? able : null;
        if (connection is not null && IsSettled && target.TakesDirectFrames && connection.TryWriteDirect(target.Name, target.Uid, message, sender))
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

            var sentAt = Stopwatch.GetTimestamp();
            await ProbeAsync(connection).ConfigureAwait(false);
            if (!IsSettled)
            {
                await ProbeWhileHoldingAsync(connection, holdMax: (2 * Stopwatch.GetElapsedTime(sentAt)) + HoldMargin).ConfigureAwait(false);
            }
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

    private async Task ProbeAsync(NodeAssociation connection)
    {
        var sent = Volatile.Read(ref _sentByRemoting);
        await system.ActorSelection(new RootActorPath(node) / "user").Ask(new Identify(null), 2 * connection.ReceiptTimeout).ConfigureAwait(false);
        Volatile.Write(ref _settled, sent);
    }

    /// <summary>
    /// Holds new messages back during a probe. Otherwise a link whose round trip is longer than the gap between its messages would never leave the costly path,
    /// which keeps an overloaded machine overloaded.
    /// </summary>
    private async Task ProbeWhileHoldingAsync(NodeAssociation connection, TimeSpan holdMax)
    {
        lock (_gate)
        {
            _held = [];
        }

        var probe = ProbeAsync(connection);
        await Task.WhenAny(probe, connection.Ended, Task.Delay(holdMax)).ConfigureAwait(false);
        while (TakeHeld() is var (target, message, sender))
        {
            try
            {
                SendNow(target, message, sender);
            }
            catch (Exception e)
            {
                // The sender is no longer there to get the exception, and the other messages must not wait for ever.
                system.Log.Error(e, "A message to node {0} cannot be written and is dropped", node);
            }
        }

        await probe.ConfigureAwait(false);
    }

    /// <summary>Returns the oldest message that is held back. If none is left, it ends the holding and returns null.</summary>
    private (RemoteActorTarget, object, IActorRef?)? TakeHeld()
    {
        lock (_gate)
        {
            if (_held!.TryDequeue(out var next))
            {
                return next;
            }

            _held = null;
            return null;
        }
    }

    private ActorSelection Select(string actorName) => system.ActorSelection(new RootActorPath(node) / "user" / actorName);

    private sealed class RemoteActorTarget(DirectLink link, string name, IActorRef? actor) : ICanTell
    {
        public string Name => name;

        public long Uid => actor?.Path.Uid ?? 0;

        /// <summary>1.0.0 replaces its assignment actor at run time, and would go on delivering direct frames to the former one.</summary>
        public bool TakesDirectFrames => name != ActorNames.Assignment;

        public ICanTell ByRemoting => field ??= (ICanTell?)actor ?? link.Select(name);

        public void Tell(object message, IActorRef sender) => link.Send(this, message, sender);
    }
}
