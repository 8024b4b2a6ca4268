namespace AkkaKv.Platform;

/// <summary>A thread that runs one job in steps and is parked while the job has nothing to do. See <see cref="IWorkers.StartWorker"/>.</summary>
public interface IWorker
{
    /// <summary>
    /// Ends the worker's wait. If it is not waiting, its next wait ends at once, so no call is lost; several calls may count as one. It never runs a step
    /// itself, allocates nothing, is safe from any thread, and does nothing after the job has ended.
    /// </summary>
    void Wake();
}
