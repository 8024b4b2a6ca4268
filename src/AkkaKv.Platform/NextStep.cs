namespace AkkaKv.Platform;

/// <summary>When an <see cref="IWorker"/> runs the next step of its job.</summary>
/// <param name="WaitMs">The longest wait for <see cref="IWorker.Wake"/>: 0 for none, or <see cref="Timeout.Infinite"/>.</param>
/// <param name="HasEnded">Whether the job is over.</param>
public readonly record struct NextStep(int WaitMs, bool HasEnded = false)
{
    /// <summary>Without a wait.</summary>
    public static NextStep Now => new(0);

    /// <summary>When the worker is woken.</summary>
    public static NextStep WhenWoken => new(Timeout.Infinite);

    /// <summary>The job is over, and its thread ends.</summary>
    public static NextStep Never => new(0, HasEnded: true);
}
