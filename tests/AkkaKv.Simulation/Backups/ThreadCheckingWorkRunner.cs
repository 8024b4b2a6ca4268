using AkkaKv.Platform;
using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Backups;

/// <summary>
/// Fails the simulation if a backup tool's task has continued on a thread other than the simulation's. This is detected when the task schedules its next work
/// item.
/// </summary>
internal sealed class ThreadCheckingWorkRunner(IBackgroundWorkRunner workers, ClusterSimulation world) : IBackgroundWorkRunner
{
    private readonly int _thread = Environment.CurrentManagedThreadId;

    public void Run(IThreadPoolWorkItem work) => Run(work.Execute);

    public void Run(Action work)
    {
        if (Environment.CurrentManagedThreadId == _thread)
        {
            workers.Run(work);
        }
        else
        {
            world.Fail("determinism", $"a tool has left its loop: {Environment.StackTrace}");
        }
    }

    public void RunLong(string name, Action work) => workers.RunLong(name, work);

    public IBackgroundJobThread StartWorker(string name, Func<WorkerNextStep> step) => workers.StartWorker(name, step);

    public IDisposable RunAfter(TimeSpan delay, Action work) => workers.RunAfter(delay, work);

    public bool WaitUntil(Func<bool> isDone, TimeSpan timeout) => workers.WaitUntil(isDone, timeout);
}
