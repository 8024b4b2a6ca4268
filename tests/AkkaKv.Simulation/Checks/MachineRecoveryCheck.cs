using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Failures;
using AkkaKv.Simulation.Operators;

namespace AkkaKv.Simulation.Checks;

/// <summary>Like <see cref="RecoveryCheck"/>, for machines. A loss of power alone is no reason for an operator's help.</summary>
internal sealed class MachineRecoveryCheck(ClusterSimulation world, MachineOperator machines, DataLossBudget budget, PowerLossChecker power)
{
    private const long OperatorPatienceMs = 20_000;

    private readonly ConvergenceChecker _convergence = new(world);

    public void Await()
    {
        if (budget.MayNeedOperator && _convergence.Await(OperatorPatienceMs) is not null && world.DataHosts.Any(MissesFilesOrMembers))
        {
            Expect(new DataLossRecoveryProcedure(world, _convergence).Run(RecoveryCheck.DurationMaxMs));
            power.NoteAcceptedLoss();
        }

        Expect(machines.Await(RecoveryCheck.DurationMaxMs));
        budget.Settle();
        world.Trace.Note("world", "is in order");
    }

    private static void Expect(string? missing)
    {
        if (missing is not null)
        {
            throw new InvariantViolation("convergence", missing);
        }
    }

    private bool MissesFilesOrMembers(SimulatedHost host) =>
        !host.IsServing || host.Copies.Any(copy => world.Monitoring.InfoAt(copy)?.Quorum is { } quorum && !quorum.Members.All(HasItsLog));

    private bool HasItsLog(string member) => world.Monitoring.InfoAt(member)?.Quorum is { IsWhole: true } or { HasLostPower: true };
}
