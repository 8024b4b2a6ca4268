using Akka.Actor;
using Akka.Serialization;
using AkkaKv.Simulation.Links;

namespace AkkaKv.Simulation.Actors;

/// <summary>
/// Replaces Akka.Remote in one actor system. Messages pass through the product's serializers and reach each other system in order, at most once. They wait some
/// seconds for a broken link, and are lost if it stays broken.
/// </summary>
internal sealed class SimulatedRemoting(SimulatedCluster cluster, SimulatedMember self)
{
    /// <summary>The simulated equivalent of the Akka.Remote transport's <c>answer-timeout</c>, in microseconds.</summary>
    private const long LinkTimeoutUs = 5_000_000;

    private readonly Dictionary<string, SimulatedAssociation> _associations = [];
    private readonly Dictionary<string, ActorSelection> _locals = [];
    private readonly Dictionary<(Address, string, SimulatedMember?), RemoteRef> _remotes = [];
    private readonly Queue<Action> _inbox = new();

    /// <summary>For each running remote actor system, the number of bytes sent to it that are still in flight.</summary>
    public IEnumerable<(string Host, long Bytes)> Backlogs =>
        _associations.Values.Where(association => association.Target.IsAlive).Select(association => (association.Target.Host, association.BacklogBytes));

    /// <summary>An actor of this system, by its path below <c>/user</c>.</summary>
    public ICanTell Local(string path) =>
        _locals.TryGetValue(path, out var selection) ? selection : _locals[path] = self.System.ActorSelection("/user/" + path);

    /// <summary>Creates a reference to an actor in another actor system.</summary>
    /// <param name="address">The address of the remote actor system.</param>
    /// <param name="path">The actor's path below <c>/user</c>.</param>
    /// <param name="only">
    /// If set, messages are delivered only to this incarnation of the remote actor system, as replies to a sender are. If null, each message goes to whichever
    /// system has the address when it is sent.
    /// </param>
    public IActorRef Remote(Address address, string path, SimulatedMember? only = null) =>
        _remotes.TryGetValue((address, path, only), out var known) ? known
        : _remotes[(address, path, only)] = new RemoteRef(
            self.System.Provider, new RootActorPath(address) / "user" / path.Split('/'), (message, sender) => Send(address.Host!, path, only, message, sender));

    private static string? PathOf(IActorRef? actor) =>
        actor?.Path is not { Depth: > 1 } path ? null : path.Depth == 2 ? path.Name : string.Join('/', path.Elements.Skip(1));

    private void Send(string host, string path, SimulatedMember? only, object message, IActorRef? sender)
    {
        if (!self.IsAlive)
        {
            return;
        }

        cluster.Observe(self, message);
        var (length, unpack) = Pack(message);
        if ((only ?? cluster.At(host)) is not { IsAlive: true } target || cluster.Loses?.Invoke(host, message) == true)
        {
            return;
        }

        // The transport's handshake refuses a connection that reaches another machine. A reply takes the connection on which the message came.
        if (only is null && self.Addresses.Resolve(host) != cluster.Fabric.AddressOf(host))
        {
            return;
        }

        if (!_associations.TryGetValue(host, out var association) || association.Target != target)
        {
            _associations[host] = association = new SimulatedAssociation(cluster.Fabric, self, target);
        }

        var senderPath = PathOf(sender);
        association.Send(length,
            () => target.Remoting.Local(path).Tell(unpack(target), senderPath is null ? null : target.Remoting.Remote(self.SelfAddress, senderPath, self)));
    }

    /// <summary>
    /// Delivers a remote message through a FIFO inbox. The inbox is needed to keep messages in order, because a paused simulated process handles its pending
    /// events in random order when it resumes.
    /// </summary>
    private void Receive(Action deliver)
    {
        _inbox.Enqueue(deliver);
        self.Life.Deliver(() => _inbox.Dequeue()());
    }

    private (int Length, Func<SimulatedMember, object> Unpack) Pack(object message)
    {
        switch (message)
        {
            case Identify:
                return (0, _ => message);
            case ActorIdentity identity:
                return (0, target => new ActorIdentity(
                    identity.MessageId, PathOf(identity.Subject) is { } path ? target.Remoting.Remote(self.SelfAddress, path, self) : null));
            default:
                var serializer = self.System.Serialization.FindSerializerFor(message);
                var (bytes, manifest) = (serializer.ToBinary(message), Serialization.ManifestFor(serializer, message));
                return (bytes.Length, target => target.System.Serialization.Deserialize(bytes, serializer.Identifier, manifest));
        }
    }

    private sealed class RemoteRef(IActorRefProvider provider, ActorPath path, Action<object, IActorRef?> send) : MinimalActorRef
    {
        public override ActorPath Path => path;

        public override IActorRefProvider Provider => provider;

        protected override void TellInternal(object message, IActorRef sender) => send(message, sender);
    }

    /// <summary>A simulated one-way connection to another actor system, which queues the messages in flight.</summary>
    private sealed class SimulatedAssociation(NetworkFabric fabric, SimulatedMember source, SimulatedMember target)
    {
        private readonly Queue<(int Length, Action Deliver, long ArrivesUs)> _messages = new();
        private long _lastArrivalUs;
        private bool _isTransmitting;

        public SimulatedMember Target => target;

        public long BacklogBytes { get; private set; }

        public void Send(int length, Action deliver)
        {
            BacklogBytes += length;
            _lastArrivalUs = Math.Max(_lastArrivalUs, fabric.Queue.NowUs + fabric.DrawDelayUs()) + (length * fabric.Weather.MessageByteUs);
            _messages.Enqueue((length, deliver, _lastArrivalUs));
            if (!_isTransmitting)
            {
                PlanTransmission();
            }
        }

        private void PlanTransmission()
        {
            _isTransmitting = _messages.TryPeek(out var next);
            if (_isTransmitting)
            {
                fabric.Queue.After(next.ArrivesUs - fabric.Queue.NowUs, Transmit);
            }
        }

        private void Transmit()
        {
            var nowUs = fabric.Queue.NowUs;
            var waitedUs = nowUs - _messages.Peek().ArrivesUs;
            if (fabric.Check(source.Host, target.Host, target.Port) != PacketDeliveryOutcome.Open)
            {
                fabric.RetryLater(Transmit);
                return;
            }

            while (_messages.TryPeek(out var next) && next.ArrivesUs <= nowUs)
            {
                // While the link was broken, each connection timeout would have discarded the messages queued until then. Deliver only those queued after the
                // last timeout.
                _messages.Dequeue();
                if (target.IsAlive && (waitedUs < LinkTimeoutUs || nowUs - next.ArrivesUs < waitedUs % LinkTimeoutUs))
                {
                    HandOver(next.Length, next.Deliver);
                }
                else
                {
                    BacklogBytes -= next.Length;
                }
            }
            PlanTransmission();
        }

        /// <summary>
        /// Count a message as the sender's backlog until the receiver processes it, because on a real network the bytes that a paused receiver has not read
        /// would queue up at the sender.
        /// </summary>
        private void HandOver(int length, Action deliver) => target.Remoting.Receive(() =>
        {
            BacklogBytes -= length;
            deliver();
        });
    }
}
