using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using AkkaKv.Platform;

namespace AkkaKv.Network.Io;

/// <summary>
/// A thread that learns from the system which sockets can be read or written again, and tells their connections, which do their work on it. Edge-triggered: the system
/// speaks only when something has changed, so a socket costs no call while nothing happens on it.
/// </summary>
/// <remarks>
/// The table is found by descriptor, because the system gives a closed one's number away again: an event that was fetched for the old owner then reaches the
/// new one, which looks, finds nothing, and waits on.
/// </remarks>
public sealed unsafe class EpollLoop
{
    private const int EventsMax = 512;
    private const uint ReadEvents = LinuxCalls.CanRead | LinuxCalls.PeerHasShutDown | LinuxCalls.EdgeTriggered;

    private static readonly Lazy<EpollLoop[]> All = new(StartAll);
    private static uint _last;

    /// <summary>What the thread is doing for its loop; null on other threads.</summary>
    [ThreadStatic]
    private static Round? _round;

    private readonly Lock _gate = new();
    private readonly int _epoll;
    private EpollIo?[] _owners = new EpollIo?[256];

    /// <summary>When its thread last had something to do, while it is at that; otherwise 0.</summary>
    private long _awakeSince;

    private EpollLoop()
    {
        _epoll = LinuxCalls.CreateEpoll(LinuxCalls.CloseOnExec);
        if (_epoll < 0)
            throw new IOException($"epoll_create1 failed (errno {Marshal.GetLastSystemError()}).");
        Start(new Round(this));
    }

    /// <summary>How many loops there are: as many as the sockets of .NET have threads. The program sets that.</summary>
    internal static int Count =>
        int.TryParse(Environment.GetEnvironmentVariable("DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT"), NumberStyles.None, CultureInfo.InvariantCulture, out var given) && given > 0
            ? given
            : Math.Max(1, Environment.ProcessorCount / 2);

    /// <summary>The loop for a new connection. Unless one is asked for, they take turns.</summary>
    internal static EpollLoop Choose(int? preferred) => All.Value[((uint?)preferred ?? Interlocked.Increment(ref _last)) % (uint)All.Value.Length];

    /// <summary>For how long a loop has not looked after its sockets, milliseconds: the longest of them. Any thread may ask.</summary>
    public static long LongestRoundMs
    {
        get
        {
            var longest = 0L;
            foreach (var loop in All.IsValueCreated ? All.Value : [])
            {
                if (Volatile.Read(ref loop._awakeSince) is var since and > 0)
                    longest = Math.Max(longest, Environment.TickCount64 - since);
            }

            return longest;
        }
    }

    /// <inheritdoc cref="INetwork.HasEventsLeft"/>
    internal static bool HasEventsLeft => _round is { IsRelieved: false, HasUntold: true };

    /// <summary>Whether the calling thread serves the sockets of a loop.</summary>
    internal static bool IsThisThread => _round is { IsRelieved: false };

    /// <summary>
    /// The calling thread will be busy for long with what it was told of: if it is a loop's, another thread takes its place, and it ends when it returns. Costs nothing on other
    /// threads, and when it was done already.
    /// </summary>
    public static void RelieveThisThread()
    {
        if (_round is not { IsRelieved: false } round)
            return;
        round.IsRelieved = true;
        var successor = new Round(round.Loop);
        successor.TakeOver(round);
        Start(successor);
    }

    /// <summary>
    /// Has something done when the calling thread has told everybody of the events that it has fetched, before it looks for new ones: once for all of them. False if the thread is no loop's.
    /// </summary>
    public static bool TryAtEndOfRound(Action action)
    {
        if (_round is not { IsRelieved: false } round)
            return false;
        round.AtEnd.Enqueue(action);
        return true;
    }

    /// <summary>Begins to watch a socket for input. False if the system refuses.</summary>
    internal bool Add(int descriptor, EpollIo owner)
    {
        lock (_gate)
        {
            if (descriptor >= _owners.Length)
            {
                var larger = new EpollIo?[Math.Max(descriptor + 1, _owners.Length * 2)];
                _owners.CopyTo(larger, 0);
                Volatile.Write(ref _owners, larger);
            }

            _owners[descriptor] = owner;
        }

        return Control(LinuxCalls.ControlAdd, descriptor, ReadEvents);
    }

    /// <summary>Watches a socket for room to write, too: its owner is told at once if there is some already.</summary>
    internal bool AddWriting(int descriptor) => Control(LinuxCalls.ControlModify, descriptor, ReadEvents | LinuxCalls.CanWrite);

    /// <summary>Stops telling <paramref name="owner"/>. The system forgets a socket when it is closed.</summary>
    internal void Remove(int descriptor, EpollIo owner)
    {
        lock (_gate)
        {
            if (descriptor < _owners.Length && _owners[descriptor] == owner)
                _owners[descriptor] = null;
        }
    }

    private static EpollLoop[] StartAll() => [.. Enumerable.Range(0, Count).Select(_ => new EpollLoop())];

    private bool Control(int operation, int descriptor, uint events)
    {
        var change = stackalloc byte[LinuxCalls.EventSize];
        Unsafe.WriteUnaligned(change, events);
        Unsafe.WriteUnaligned(change + LinuxCalls.EventDataAt, (ulong)descriptor);
        return LinuxCalls.ControlEpoll(_epoll, operation, descriptor, change) == 0;
    }

    private static void Start(Round round) => SystemWorkers.Instance.RunLong("akkakv sockets", round.Run);

    /// <summary>The events that one thread has fetched, and how far it has got with them.</summary>
    private sealed class Round(EpollLoop loop)
    {
        private readonly byte* _events = (byte*)NativeMemory.Alloc((nuint)(EventsMax * LinuxCalls.EventSize));
        private int _next;
        private int _count;

        public EpollLoop Loop { get; } = loop;

        /// <summary>Whether another thread goes on in this one's place.</summary>
        public bool IsRelieved { get; set; }

        public bool HasUntold => _next < _count;

        /// <summary>What is done when all events have been told.</summary>
        public Queue<Action> AtEnd { get; } = new();

        /// <summary>Takes over the events that <paramref name="other"/> has fetched and not told yet. Before this one runs, and on the other's thread.</summary>
        public void TakeOver(Round other)
        {
            Volatile.Write(ref Loop._awakeSince, Environment.TickCount64);
            _count = other._count - other._next;
            Unsafe.CopyBlock(_events, other._events + (other._next * LinuxCalls.EventSize), (uint)(_count * LinuxCalls.EventSize));
            while (other.AtEnd.TryDequeue(out var action))
                AtEnd.Enqueue(action);
        }

        public void Run()
        {
            _round = this;
            while (!IsRelieved)
            {
                if (_next == _count)
                    Fetch();
                while (_next < _count && !IsRelieved)
                {
                    var current = _events + (_next++ * LinuxCalls.EventSize);
                    var descriptor = (int)Unsafe.ReadUnaligned<ulong>(current + LinuxCalls.EventDataAt);
                    Volatile.Read(ref Loop._owners)[descriptor]?.OnEvents(Unsafe.ReadUnaligned<uint>(current));
                }

                // What these cause to be done at the end of a round waits for the next: others may have come meanwhile.
                for (var left = AtEnd.Count; left > 0 && !IsRelieved; left--)
                    AtEnd.Dequeue()();
            }

            NativeMemory.Free(_events);
        }

        private void Fetch()
        {
            _next = 0;
            Volatile.Write(ref Loop._awakeSince, 0);
            _count = LinuxCalls.WaitEpoll(Loop._epoll, _events, EventsMax, AtEnd.Count == 0 ? -1 : 0);
            Volatile.Write(ref Loop._awakeSince, Environment.TickCount64);
            if (_count >= 0)
                return;
            if (Marshal.GetLastSystemError() is not LinuxCalls.Interrupted and var error)
                throw new IOException($"epoll_wait failed (errno {error}).");
            _count = 0;
        }
    }
}
