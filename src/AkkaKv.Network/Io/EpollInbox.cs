using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace AkkaKv.Network.Io;

/// <summary>
/// Work that any thread leaves to an <see cref="EpollLoop"/>. Only the first item that finds the loop asleep costs a system call, so a burst of replies wakes
/// each loop once.
/// </summary>
internal sealed class EpollInbox
{
    private readonly ConcurrentQueue<Action> _posted = new();
    private int _isAsleep;

    public EpollInbox()
    {
        Descriptor = LinuxCalls.CreateEvent(0, LinuxCalls.CloseOnExec);
        if (Descriptor < 0)
        {
            throw new IOException($"eventfd failed (errno {Marshal.GetLastSystemError()}).");
        }
    }

    /// <summary>The eventfd that wakes the loop. Nobody reads it, because edge-triggered epoll reports every write.</summary>
    public int Descriptor { get; }

    /// <summary>Whether the loop waits for events. It may change at any moment.</summary>
    public bool IsAsleep => Volatile.Read(ref _isAsleep) != 0;

    public void Post(Action work)
    {
        _posted.Enqueue(work);
        if (IsAsleep && Interlocked.Exchange(ref _isAsleep, 0) != 0)
        {
            _ = LinuxCalls.WriteEvent(Descriptor, 1);
        }
    }

    public bool TryTake([NotNullWhen(true)] out Action? work) => _posted.TryDequeue(out work);

    /// <summary>Announces that the loop is about to wait. Returns false if it must not, because work has arrived.</summary>
    public bool TrySleep()
    {
        // Both sides write before they read, each with a full fence, so one of them sees the other.
        Interlocked.Exchange(ref _isAsleep, 1);
        return _posted.IsEmpty;
    }

    public void MarkAwake() => Volatile.Write(ref _isAsleep, 0);
}
