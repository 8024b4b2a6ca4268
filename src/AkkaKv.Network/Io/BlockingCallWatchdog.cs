using AkkaKv.Platform;

namespace AkkaKv.Network.Io;

/// <summary>Notices that a call of a socket thread does not return. It watches one call at a time, and sleeps while no calls are made.</summary>
/// <remarks>Passing each call to another thread would cost two thread switches, which take longer than a small write to the page cache.</remarks>
internal sealed class BlockingCallWatchdog
{
    /// <summary>A call counts as blocked if two checks in a row find it running.</summary>
    private const int CheckEveryMs = 25;

    private readonly Lock _gate = new();
    private readonly IBackgroundJobThread _thread;
    private Action? _blocked;
    private long _calls;
    private long _callsAtCheck;
    private bool _isWatching;

    public BlockingCallWatchdog(IBackgroundWorkRunner workers) => _thread = workers.StartWorker("sockets-watchdog", Check);

    /// <summary>Runs work on the calling thread. If it blocks, <paramref name="blocked"/> runs on another thread, and ends before this returns.</summary>
    public void Run(Action work, Action blocked)
    {
        long call;
        lock (_gate)
        {
            (_blocked, call) = (blocked, ++_calls);
            if (!_isWatching)
            {
                _isWatching = true;
                _thread.Wake();
            }
        }

        try
        {
            work();
        }
        finally
        {
            lock (_gate)
            {
                // The thread that has taken over may be in a later call by now.
                if (call == _calls)
                {
                    _blocked = null;
                }
            }
        }
    }

    private WorkerNextStep Check()
    {
        lock (_gate)
        {
            if (_calls != _callsAtCheck)
            {
                _callsAtCheck = _calls;
                return new WorkerNextStep(CheckEveryMs);
            }

            _blocked?.Invoke();
            (_blocked, _isWatching) = (null, false);
            return WorkerNextStep.WhenWoken;
        }
    }
}
