namespace AkkaKv.Platform;

/// <summary>A thread that runs one job in steps and is parked while the job has nothing to do. See <see cref="IBackgroundWorkRunner.StartWorker"/>.</summary>
public interface IBackgroundJobThread
{
    /// <summary>
    /// Wakes the worker thread. If the worker is not waiting, its next wait ends at once, so no wake-up is lost; several calls may count as one. This method
    /// never runs the job itself, allocates nothing, is safe from any thread, and does nothing after the job has ended.
    /// </summary>
    void Wake();
}
