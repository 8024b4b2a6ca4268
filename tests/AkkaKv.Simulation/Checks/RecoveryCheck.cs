using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Failures;
using AkkaKv.Simulation.Operators;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Checks that a cluster recovers by itself after faults. An operator's help is allowed only if several nodes of one shard may have lost data.
/// </summary>
internal sealed class RecoveryCheck(ClusterSimulation world, DataLossBudget budget)
{
    public const long DurationMaxMs = 150_000;

    /// <summary>An operator who knows that several nodes of a shard may have lost data waits this long before accepting the loss.</summary>
    private const long OperatorPatienceMs = 20_000;

    private readonly ConvergenceChecker _convergence = new(world);
    private readonly DataLossAdviceChecker _advice = new(world);
    private readonly RouterEpochChecker _routerEpochs = new(world);

    public void Await()
    {
        var missing = _convergence.Await(budget.MayNeedOperator ? OperatorPatienceMs : DurationMaxMs);
        _advice.Check();
        if (missing is not null && budget.MayNeedOperator)
        {
            missing = new DataLossRecoveryProcedure(world, _convergence).Run(DurationMaxMs);
        }

        if (missing is not null && AofIncrementRepair.TryRun(world))
        {
            missing = _convergence.Await(DurationMaxMs);
        }

        if (missing is null && new ZoneSpreadCheck(world).Await())
        {
            missing = _convergence.Await(DurationMaxMs);
        }

        if (missing is not null)
        {
            throw new InvariantViolation("convergence", missing);
        }

        _routerEpochs.Check();
        budget.Settle();
        world.Trace.Note("world", "is in order");
    }
}
