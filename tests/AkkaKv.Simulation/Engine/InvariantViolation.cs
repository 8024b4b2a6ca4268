namespace AkkaKv.Simulation.Engine;

/// <summary>Thrown when a checker finds a broken invariant.</summary>
/// <param name="checker">The short name of the checker that found the violation.</param>
/// <param name="problem">A description of the violation.</param>
internal sealed class InvariantViolation(string checker, string problem) : Exception($"{checker}: {problem}")
{
    public string Checker { get; } = checker;

    /// <summary>Runs an action, and returns the violation that ended it; null if it completed.</summary>
    public static InvariantViolation? Of(Action run)
    {
        try
        {
            run();
            return null;
        }
        catch (InvariantViolation violation)
        {
            return violation;
        }
    }
}
