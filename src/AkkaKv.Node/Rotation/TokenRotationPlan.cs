using AkkaKv.Cluster.Machines;

namespace AkkaKv.Node.Rotation;

/// <summary>Decides which machines take which step of a token's rotation. It keeps no state, so a new command goes on where the last ended.</summary>
/// <param name="NewFingerprint">The new token.</param>
/// <param name="FormerFingerprint">The token that it replaces; empty if the command's machine does not know it.</param>
/// <param name="Goal">The phase that all machines are to reach.</param>
public sealed record TokenRotationPlan(string NewFingerprint, string FormerFingerprint, TokenPhase Goal)
{
    /// <summary>
    /// Whether these machines can end a rotation for those that do not answer. One that has joined since the rotation began knows nothing of it, and so
    /// cannot tell them later.
    /// </summary>
    public static bool CanFinishForOthers(IEnumerable<SecretReport> machines) => machines.Any(machine => machine.Summary.Phase != TokenPhase.Settled);

    /// <summary>How far a machine has come; null if it uses a token that is neither of the two.</summary>
    public TokenPhase? PhaseOf(SecretSummary machine)
    {
        if (machine.TokenFingerprint == NewFingerprint)
        {
            // A machine that has joined with the new token never had the former.
            return machine.Phase == TokenPhase.Settled ? TokenPhase.Finished : machine.Phase;
        }

        var inUse = machine.Phase == TokenPhase.Trusting ? machine.FormerFingerprint : machine.TokenFingerprint;
        return inUse == FormerFingerprint ? TokenPhase.Settled : null;
    }

    /// <summary>Whether a machine has reached the goal, and loaded its files.</summary>
    public bool IsDone(SecretReport machine) => machine.IsLoaded && PhaseOf(machine.Summary) >= Goal;

    /// <summary>The next phase, and the indexes of the machines that may enter it now. There are none while a machine has yet to load its files.</summary>
    /// <param name="machines">The reports of the machines that answer, in the roster's order. Each has a <see cref="PhaseOf"/>.</param>
    /// <param name="own">The index of the machine in whose directory the command runs.</param>
    public (TokenPhase Phase, int[] Machines) FindNextStep(IReadOnlyList<SecretReport> machines, int own)
    {
        TokenPhase[] phases = [.. machines.Select(machine => PhaseOf(machine.Summary)!.Value)];
        var lowest = phases.Min();
        int[] behind = [.. Enumerable.Range(0, phases.Length).Where(index => phases[index] == lowest)];
        return (lowest + 1, lowest switch
        {
            _ when lowest >= Goal || !machines.All(machine => machine.IsLoaded) => [],

            // No machine hands a token out, so the next command can learn it only from its own directory.
            TokenPhase.Settled when behind.Contains(own) => [own],

            // The first machine decides between two commands that run at once.
            TokenPhase.Trusting when behind.Length == phases.Length => [0],
            _ => behind,
        });
    }
}
