namespace AkkaKv.Platform;

/// <summary>Runs work in the background. Safe from any thread.</summary>
/// <remarks>
/// The simulator runs each background work item to completion on its only thread, at a time that it chooses. A work item must therefore never wait for another,
/// except through <see cref="WaitUntil"/>.
/// </remarks>
public interface IBackgroundWorkRunner
{
    /// <summary>Runs a short work item on the thread pool, without allocating.</summary>
    void Run(IThreadPoolWorkItem work);

    /// <summary>Runs a short action on the thread pool.</summary>
    void Run(Action work);

    /// <summary>Runs work that may block on the disk for long, on a thread of its own.</summary>
    void RunLong(string name, Action work);

    /// <summary>
    /// Starts a thread for a job that may block on the disk and must react quickly. The thread first calls <paramref name="step"/> when it is woken. The calls
    /// run one at a time, each as a separate work item, and a message posted during a call is never handled inside that call.
    /// </summary>
    /// <param name="name">The thread's name.</param>
    /// <param name="step">A callback that does the next part of the worker's job. Its return value says when to call it again.</param>
    IBackgroundJobThread StartWorker(string name, Func<WorkerNextStep> step);

    /// <summary>Runs short work once after a delay. Disposing the result cancels it.</summary>
    IDisposable RunAfter(TimeSpan delay, Action work);

    /// <summary>Blocks the caller until other work has made a condition true. It polls, so it is for rare events such as a shutdown.</summary>
    /// <param name="isDone">The condition to wait for.</param>
    /// <param name="timeout">The longest wait, or <see cref="Timeout.InfiniteTimeSpan"/>.</param>
    /// <returns>True if the condition became true; false after the timeout.</returns>
    bool WaitUntil(Func<bool> isDone, TimeSpan timeout);
}
