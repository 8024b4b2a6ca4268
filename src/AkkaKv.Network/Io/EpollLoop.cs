using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Network.Io;

/// <summary>
/// A thread that waits for epoll events and passes them to the connections, which do their work on this thread. It is edge-triggered, so an idle socket costs
/// no system calls.
/// </summary>
/// <remarks>
/// Connections are looked up by file descriptor, and the operating system reuses the numbers of closed descriptors. An event fetched for a closed connection
/// may therefore reach a new connection, which harmlessly finds nothing to read.
/// </remarks>
public sealed unsafe class EpollLoop
{
    private const int EventsMax = 512;
    private const uint ReadEvents = LinuxCalls.CanRead | LinuxCalls.PeerHasShutDown | LinuxCalls.EdgeTriggered;

    // Each set starts with its first socket, so only a process with several roles has both. Each shard copy has its own, which its slow commands stall.
    private static readonly Lazy<EpollLoop[]>[] KeyspaceLoops =
        [.. Enumerable.Range(0, CopyPorts.CopiesMax).Select(_ => new Lazy<EpollLoop[]>(() => StartAll(servesKeyspace: true)))];

    private static readonly Lazy<EpollLoop[]> OtherLoops = new(() => StartAll(servesKeyspace: false));
    private static readonly uint[] LastOfKeyspace = new uint[CopyPorts.CopiesMax];
    private static uint _lastOfOthers;

    /// <summary>The epoll events that the current thread has fetched and is delivering; null on threads that run no loop.</summary>
    [ThreadStatic]
    private static EpollEventBatch? _round;

    private readonly Lock _gate = new();
    private readonly int _epoll;
    private readonly bool _servesKeyspace;
    private BlockingCallWatchdog? _watchdog;
    private IEpollTarget?[] _owners = new IEpollTarget?[256];

    /// <summary>When the loop's thread last woke up; 0 while it waits for events.</summary>
    private long _awakeSince;

    private EpollLoop(bool isAlone, bool servesKeyspace)
    {
        _servesKeyspace = servesKeyspace;
        _epoll = LinuxCalls.CreateEpoll(LinuxCalls.CloseOnExec);
        if (_epoll < 0)
        {
            throw new IOException($"epoll_create1 failed (errno {Marshal.GetLastSystemError()}).");
        }

        Inbox = isAlone ? null : new EpollInbox();
        if (Inbox is not null && !Add(Inbox.Descriptor, owner: null))
        {
            throw new IOException($"epoll_ctl failed (errno {Marshal.GetLastSystemError()}).");
        }

        Start(new EpollEventBatch(this));
    }

    /// <summary>Takes work for this loop's thread; null if it is the only loop, when there is no other thread to share the work with.</summary>
    internal EpollInbox? Inbox { get; }

    /// <summary>The size of a set of loops: that of .NET's socket threads if it is configured, as in the executable; otherwise half the processors.</summary>
    internal static int Count =>
        int.TryParse(Environment.GetEnvironmentVariable("DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT"), NumberStyles.None, CultureInfo.InvariantCulture,
            out var given) && given > 0
            ? given
            : Math.Max(1, Environment.ProcessorCount / 2);

    /// <summary>Chooses the loop for a new connection: the preferred one, or else round-robin.</summary>
    internal static EpollLoop Choose(LoopChoice choice)
    {
        var loops = (choice.ServesKeyspace ? KeyspaceLoops[choice.Copy] : OtherLoops).Value;
        var number = (uint?)choice.Number ?? Interlocked.Increment(ref choice.ServesKeyspace ? ref LastOfKeyspace[choice.Copy] : ref _lastOfOthers);
        return loops[number % (uint)loops.Length];
    }

    /// <inheritdoc cref="INetwork.GetLongestStallMs"/>
    public static long GetLongestRoundMs(int copy) => Math.Max(LongestRoundOf(KeyspaceLoops[copy]), LongestRoundOf(OtherLoops));

    /// <summary>Whether the calling thread runs a loop that has only sockets of the keyspace, so that a slow command stalls nothing else.</summary>
    public static bool IsKeyspaceThread => _round is { IsHandedOff: false, Loop._servesKeyspace: true };

    /// <inheritdoc cref="INetwork.HasEventsLeft"/>
    internal static bool HasEventsLeft => _round is { IsHandedOff: false, HasUndelivered: true };

    /// <summary>Whether the calling thread currently runs an epoll loop.</summary>
    internal static bool IsThisThread => _round is { IsHandedOff: false };

    /// <summary>
    /// Call this before long-running work. If the calling thread runs an epoll loop, a new thread takes over that loop, and the calling thread exits once its
    /// work is done. Does nothing on other threads, or on a second call.
    /// </summary>
    public static void HandOffLoop()
    {
        if (_round is { IsHandedOff: false } round)
        {
            round.HandOff();
        }
    }

    /// <summary>Runs work that may block. If it does, and the calling thread runs an epoll loop, a new thread takes over that loop.</summary>
    internal static void RunBlocking(Action work)
    {
        if (_round is { IsHandedOff: false } round)
        {
            (round.Loop._watchdog ??= new BlockingCallWatchdog(SystemBackgroundWorkRunner.Instance)).Run(work, round.HandOff);
        }
        else
        {
            work();
        }
    }

    /// <summary>
    /// Runs an action once, after the calling thread has delivered all fetched events and before it polls again. Returns false if the thread runs no loop.
    /// </summary>
    public static bool TryAtEndOfRound(Action action)
    {
        if (_round is not { IsHandedOff: false } round)
        {
            return false;
        }

        round.AtEnd.Enqueue(action);
        return true;
    }

    /// <inheritdoc cref="INetwork.TryAddEvent"/>
    internal static bool TryAddEvent(Action action)
    {
        if (_round is not { IsHandedOff: false } round)
        {
            return false;
        }

        round.Added.Enqueue(action);
        return true;
    }

    /// <summary>Begins to watch a socket for input. False if the system refuses.</summary>
    internal bool Add(int descriptor, IEpollTarget? owner)
    {
        lock (_gate)
        {
            if (descriptor >= _owners.Length)
            {
                var larger = new IEpollTarget?[Math.Max(descriptor + 1, _owners.Length * 2)];
                _owners.CopyTo(larger, 0);
                Volatile.Write(ref _owners, larger);
            }

            _owners[descriptor] = owner;
        }

        return Control(LinuxCalls.ControlAdd, descriptor, ReadEvents);
    }

    /// <summary>Also watches a socket for writability. If it is writable already, its owner is notified at once.</summary>
    internal bool AddWriting(int descriptor) => Control(LinuxCalls.ControlModify, descriptor, ReadEvents | LinuxCalls.CanWrite);

    /// <summary>Delivers an event for the input that is waiting, unless <paramref name="owner"/> was removed.</summary>
    internal void Renew(int descriptor, IEpollTarget owner)
    {
        lock (_gate)
        {
            if (_owners[descriptor] == owner)
            {
                Control(LinuxCalls.ControlModify, descriptor, ReadEvents);
            }
        }
    }

    /// <summary>Stops delivering events to <paramref name="owner"/>. Closing the socket removes it from epoll.</summary>
    internal void Remove(int descriptor, IEpollTarget owner)
    {
        lock (_gate)
        {
            if (descriptor < _owners.Length && _owners[descriptor] == owner)
            {
                _owners[descriptor] = null;
            }
        }
    }

    private static EpollLoop[] StartAll(bool servesKeyspace) => [.. Enumerable.Range(0, Count).Select(_ => new EpollLoop(isAlone: Count == 1, servesKeyspace))];

    private static long LongestRoundOf(Lazy<EpollLoop[]> loops)
    {
        var longest = 0L;
        foreach (var loop in loops.IsValueCreated ? loops.Value : [])
        {
            if (Volatile.Read(ref loop._awakeSince) is var since and > 0)
            {
                longest = Math.Max(longest, Environment.TickCount64 - since);
            }
        }

        return longest;
    }

    private bool Control(int operation, int descriptor, uint events)
    {
        var change = stackalloc byte[LinuxCalls.EventSize];
        Unsafe.WriteUnaligned(change, events);
        Unsafe.WriteUnaligned(change + LinuxCalls.EventDataAt, (ulong)descriptor);
        return LinuxCalls.ControlEpoll(_epoll, operation, descriptor, change) == 0;
    }

    private static void Start(EpollEventBatch round) => SystemBackgroundWorkRunner.Instance.RunLong("akkakv sockets", round.Run);

    /// <summary>The epoll events that one thread has fetched, and its progress in delivering them.</summary>
    private sealed class EpollEventBatch(EpollLoop loop)
    {
        private readonly byte* _events = (byte*)NativeMemory.Alloc((nuint)(EventsMax * LinuxCalls.EventSize));
        private int _next;
        private int _count;

        public EpollLoop Loop { get; } = loop;

        /// <summary>Whether another thread has taken over the epoll event loop.</summary>
        public bool IsHandedOff { get; set; }

        /// <summary>Starts the thread that takes over the loop. Another thread may call it only while this batch's thread is in a blocking call.</summary>
        public Action HandOff => field ??= () =>
        {
            IsHandedOff = true;
            var successor = new EpollEventBatch(Loop);
            successor.TakeOver(this);
            Start(successor);
        };

        public bool HasUndelivered => _next < _count || Added.Count > 0;

        /// <summary>The events of channels, which are delivered after those of the sockets.</summary>
        public Queue<Action> Added { get; } = new();

        /// <summary>The actions to run after all events have been delivered.</summary>
        public Queue<Action> AtEnd { get; } = new();

        /// <summary>
        /// Takes over the epoll events that <paramref name="other"/> has fetched but not yet delivered.
        /// </summary>
        public void TakeOver(EpollEventBatch other)
        {
            Volatile.Write(ref Loop._awakeSince, Environment.TickCount64);
            _count = other._count - other._next;
            Unsafe.CopyBlock(_events, other._events + (other._next * LinuxCalls.EventSize), (uint)(_count * LinuxCalls.EventSize));
            while (other.Added.TryDequeue(out var added))
            {
                Added.Enqueue(added);
            }

            while (other.AtEnd.TryDequeue(out var action))
            {
                AtEnd.Enqueue(action);
            }
        }

        public void Run()
        {
            _round = this;
            while (!IsHandedOff)
            {
                RunRound();
            }

            NativeMemory.Free(_events);
        }

        /// <summary>This is a method of its own because the runtime optimises precompiled code only between two calls.</summary>
        [MethodImpl(MethodImplOptions.NoInlining)]
        private void RunRound()
        {
            if (_next == _count)
            {
                Fetch();
            }

            while (_next < _count && !IsHandedOff)
            {
                var current = _events + (_next++ * LinuxCalls.EventSize);
                var descriptor = (int)Unsafe.ReadUnaligned<ulong>(current + LinuxCalls.EventDataAt);
                Volatile.Read(ref Loop._owners)[descriptor]?.OnEvents(Unsafe.ReadUnaligned<uint>(current));
                RunPosted();
            }

            RunPosted();
            while (!IsHandedOff && Added.TryDequeue(out var added))
            {
                added();
            }

            // An action that a deferred one queues waits until after the next poll, so that it serves new events too. After a lone event that poll would most
            // likely find nothing, and only delay a replica's confirmation.
            RunDeferred();
            if (_count == 1)
            {
                RunDeferred();
            }
        }

        private void RunDeferred()
        {
            for (var left = AtEnd.Count; left > 0 && !IsHandedOff; left--)
            {
                AtEnd.Dequeue()();
                RunPosted();
            }
        }

        /// <summary>Work that keeps arriving must not keep the loop from its sockets, so the rest waits for the next call.</summary>
        private void RunPosted()
        {
            for (var left = EventsMax; Loop.Inbox is { } inbox && left > 0 && !IsHandedOff && inbox.TryTake(out var work); left--)
            {
                work();
            }
        }

        private void Fetch()
        {
            _next = 0;
            Volatile.Write(ref Loop._awakeSince, 0);
            _count = LinuxCalls.WaitEpoll(Loop._epoll, _events, EventsMax, AtEnd.Count + Added.Count == 0 && Loop.Inbox?.TrySleep() != false ? -1 : 0);
            Loop.Inbox?.MarkAwake();
            Volatile.Write(ref Loop._awakeSince, Environment.TickCount64);
            if (_count >= 0)
            {
                return;
            }

            if (Marshal.GetLastSystemError() is not LinuxCalls.Interrupted and var error)
            {
                throw new IOException($"epoll_wait failed (errno {error}).");
            }

            _count = 0;
        }
    }
}
