using Akka.Dispatch;

namespace AkkaKv.Actors.Dispatch;

/// <summary>
/// Runs mailboxes that may block on threads of their own. On .NET's pool they would take threads from the other actors, and each message would wake two
/// threads.
/// </summary>
internal sealed class DedicatedThreads
{
    /// <summary>One for the keyspace, and one for the link to the master, which goes on while the keyspace is busy.</summary>
    private const int ThreadsMax = 2;

    /// <summary>Unused threads end, so that an actor system that has stopped leaves none behind.</summary>
    private static readonly TimeSpan IdleMax = TimeSpan.FromMinutes(1);

    [ThreadStatic]
    private static DedicatedThreads? _owner;

    private readonly Queue<IRunnable> _waiting = new();
    private int _threads;
    private int _idle;

    public void Post(IRunnable mailbox)
    {
        lock (_waiting)
        {
            _waiting.Enqueue(mailbox);

            // A mailbox that has more messages posts itself again, and its thread is about to take it.
            if (_owner == this && _waiting.Count == 1)
            {
                return;
            }

            Monitor.Pulse(_waiting);
            if (_waiting.Count > _idle && _threads < ThreadsMax)
            {
                new Thread(Work) { IsBackground = true, Name = "akkakv keyspace" }.UnsafeStart();
                _threads++;
            }
        }
    }

    private void Work()
    {
        _owner = this;
        while (Take() is { } mailbox)
        {
            mailbox.Run();
        }
    }

    private IRunnable? Take()
    {
        lock (_waiting)
        {
            _idle++;
            var wasWoken = true;
            while (_waiting.Count == 0 && wasWoken)
            {
                wasWoken = Monitor.Wait(_waiting, IdleMax);
            }

            _idle--;
            _threads -= _waiting.TryDequeue(out var mailbox) ? 0 : 1;
            return mailbox;
        }
    }
}
