using System.Diagnostics.CodeAnalysis;

namespace AkkaKv.Platform;

/// <summary>Assertions on which acknowledged data depend. They are checked in every build, and a node stops when one fails.</summary>
/// <remarks>
/// Assert only what the code itself guarantees. No input from a client, a peer or a file may be able to break an invariant.
/// </remarks>
public static class Invariant
{
    /// <summary>Checks an invariant.</summary>
    /// <param name="holds">Whether the invariant holds.</param>
    /// <param name="rule">The invariant, as a sentence.</param>
    /// <exception cref="BrokenInvariantException">The invariant does not hold.</exception>
    public static void Check([DoesNotReturnIf(false)] bool holds, string rule)
    {
        if (!holds)
        {
            throw new BrokenInvariantException(rule);
        }
    }
}

/// <summary>A bug has broken an <see cref="Invariant"/>. The node stops as in a crash, so that it neither acknowledges nor saves a wrong state.</summary>
public sealed class BrokenInvariantException(string rule, Exception? cause = null)
    : Exception($"An internal check failed, so the node stops without saving. Please report this as a bug. The check: {rule}", cause);
