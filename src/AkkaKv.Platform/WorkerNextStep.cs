namespace AkkaKv.Platform;

/// <summary>When an <see cref="IBackgroundJobThread"/> runs the next step of its job.</summary>
/// <param name="WaitMs">The longest wait for <see cref="IBackgroundJobThread.Wake"/>: 0 for none, or <see cref="Timeout.Infinite"/>.</param>
/// <param name="HasEnded">Whether the worker's job is over.</param>
public readonly record struct WorkerNextStep(int WaitMs, bool HasEnded = false)
{
    /// <summary>Tells the background thread to continue its job without waiting.</summary>
    public static WorkerNextStep Now => new(0);

    /// <summary>Tells the background thread to continue its job when it is woken.</summary>
    public static WorkerNextStep WhenWoken => new(Timeout.Infinite);

    /// <summary>The worker's job is over, and its thread ends.</summary>
    public static WorkerNextStep Never => new(0, HasEnded: true);
}
