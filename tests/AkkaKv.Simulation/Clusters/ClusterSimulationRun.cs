using AkkaKv.Simulation.Backups.Worlds;
using AkkaKv.Simulation.Checks;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Failures;
using AkkaKv.Simulation.Moves;
using AkkaKv.Simulation.Operators;

namespace AkkaKv.Simulation.Clusters;

/// <summary>
/// Runs one simulation: the cluster starts and goes through rounds of faults and recovery while clients work. Then its data are compared with the replies that
/// the clients got.
/// </summary>
/// <remarks>
/// Some runs end with a restored backup, a failover, frozen sentinels, one permanent fault at a master, or a replica that is rolled back to an older copy.
/// </remarks>
internal sealed class ClusterSimulationRun
{
    private const long StartMaxMs = 60_000;
    private const long VerificationMaxMs = 180_000;
    private const double TimedFailoverChance = 0.3;
    private const double PlannedFailoverChance = 0.4;
    private const double FrozenSentinelsChance = 0.25;

    private readonly ClusterSimulation _world;
    private readonly FaultSchedule _faults;
    private readonly ConvergenceChecker _convergence;
    private readonly RecoveryCheck _recovery;
    private readonly FaultContext _calmScene;
    private readonly PermanentFaultCheck? _lasting;
    private readonly NeedlessFailoverCheck? _harmless;
    private readonly BackupToolRun? _tool;
    private readonly CatalogChecker? _catalog;

    private ClusterSimulationRun(ulong seed, ClusterSimulation world, IReadOnlyList<string>? faults)
    {
        _world = world;
        faults ??= world.Options.HasRoster ? RosterWorld.DrawFaults(world.Random.Fork()) : null;
        _faults = new FaultSchedule(world, world.Random.Fork(), faults);
        _convergence = new ConvergenceChecker(world);
        _recovery = new RecoveryCheck(world, _faults.Budget);
        _calmScene = new FaultContext(world, world.Random.Fork(), _faults.Budget, durationMaxMs: 1_000);
        _lasting = PermanentFaultCheck.Draw(world.Options, _calmScene.Random);
        _harmless = NeedlessFailoverCheck.Draw(world.Options, _calmScene.Random);
        _tool = world.Options.HasRoster ? null : BackupToolRun.Draw(seed, world, _faults.Budget);
        _catalog = CatalogChecker.Draw(seed, world, hasBackupTool: _tool is not null);
        SentinelProtocolChecker.Watch(world);
        OverlappingLeaseChecker.Watch(world);
        if (!world.Options.HasRoster)
        {
            NodeShutdownChecker.Watch(world);
            SentinelFileChecker.Watch(world);
        }

        QuorumMemberStateChecker.Watch(world, _faults.Budget);
        SingleWriterChecker.Watch(world);
        ShardCopyChecker.Watch(world);
        MemberAdmissionChecker.Watch(world);
        PublishBacklogChecker.Watch(world);
        MoveMemoryChecker.Watch(world);
    }

    /// <summary>Runs the cluster simulation for one random seed.</summary>
    /// <param name="seed">The random seed, which determines the whole run.</param>
    /// <param name="trace">How much detail the run's trace records.</param>
    /// <param name="faults">The names of the only faults to inject; null lets the seed choose them.</param>
    public static ClusterSimulationResult Run(ulong seed, TraceLevel trace = TraceLevel.Events, IReadOnlyList<string>? faults = null)
    {
        var random = new SimulationRandom(seed);
        using var world = new ClusterSimulation(ClusterOptions.Draw(seed, random.Fork()), random, trace);
        var run = new ClusterSimulationRun(seed, world, faults);
        world.Trace.Note("world", $"{world.Options}\n{run._faults}");
        InvariantViolation? violation;
        try
        {
            violation = InvariantViolation.Of(run.Play);
        }
        catch (Exception thrown)
        {
            // An unhandled exception would have ended a real process, so it counts as a violation.
            violation = new InvariantViolation("exception", thrown.ToString());
        }

        if (violation is not null)
        {
            world.Trace.Note("checker", violation.Message);
        }

        world.Counts["acknowledged writes"] = world.Workload.Acknowledged;
        world.Counts["writes with an unknown outcome"] = world.Workload.Unknown;
        world.Counts["writes whose outcome had to be known"] = world.Workload.Outcomes.Checked;
        foreach (var (kind, count) in world.Workload.ModuleWrites)
        {
            world.Counts[$"writes of {kind}"] = count;
        }

        if (world.Options.Workload.HasSearch)
        {
            world.Counts["compared searches"] = world.Workload.ComparedSearches;
        }

        if (world.Options.Workload.HasSharedTransactions)
        {
            world.Counts["serializable transactions"] = world.Workload.CheckedTransactions;
            world.Counts["placement rules"] = world.Workload.AddedRules;
        }

        world.Counts[ClusterSimulationResult.GaveUp + "key groups with too many possible states"] = world.Workload.UncheckedGroups;
        world.Counts[ClusterSimulationResult.GaveUp + "writers and slot maps after wiped sentinels"] = SentinelProtocolChecker.RemembersThePast(world) ? 0 : 1;
        world.Counts[ClusterSimulationResult.GaveUp + "leaders after wiped sentinels or a forced failover"] =
            SentinelProtocolChecker.HasUniqueEpochs(world) ? 0 : 1;
        world.Counts["events"] = world.Queue.Count;
        world.Counts["simulated seconds"] = world.Queue.NowMs / 1000;
        return new ClusterSimulationResult(seed, violation, [.. world.Trace.Lines], world.Counts);
    }

    /// <summary>The features of a seed's simulation, computed without running it: its layout, workloads and kinds of faults.</summary>
    public static IReadOnlySet<string> FeaturesOf(ulong seed)
    {
        var random = new SimulationRandom(seed);
        using var world = new ClusterSimulation(ClusterOptions.Draw(seed, random.Fork()), random, TraceLevel.None);
        var run = new ClusterSimulationRun(seed, world, null);
        return new HashSet<string>(
            [.. world.Options.Features, .. run._faults.Features, .. run._lasting?.Features ?? [], .. run._harmless?.Features ?? [],
                .. run._tool?.Plan.Features ?? [], .. run._catalog is null ? [] : (string[])["catalog"]],
            StringComparer.OrdinalIgnoreCase);
    }

    private void Play()
    {
        _world.Start();
        Expect(_convergence.Await(StartMaxMs), "start");
        _world.Workload.Start();
        if (_world.Options.HasRoster)
        {
            _catalog?.Start();
            RosterWorld.Play(_world, _faults, _catalog);
            VerifyData();
            RosterWorld.EndWithRecovery(_world, _faults);
            return;
        }

        BackupAndRestoreProcedure.WatchStaleRecords(_world);
        HandoverChecker.Watch(_world);
        MovedKeyMetadataChecker.Start(_world);
        NewShardAclChecker.Start(_world);
        NodeStatusConsistencyChecker.Start(_world);
        _world.Run(_world.Random.Between(500, 3_000));
        _tool?.Start();
        _catalog?.Start();
        if (_harmless is not null)
        {
            _harmless.Check(_calmScene);
            _recovery.Await();
        }

        for (var rounds = _harmless is null ? _world.Random.Pick(1, 2, 2, 3) : 1; rounds > 0; rounds--)
        {
            PlayRound(restores: rounds == 1 && _world.Options.HasRestore);
        }

        if (_world.Options.HasCarelessRollback)
        {
            ReplicaDiskRollbackCheck.Check(_calmScene);
            _recovery.Await();
        }

        if (_lasting is not null)
        {
            _lasting.Check(_calmScene);
            _recovery.Await();
        }
        else if (_world.Random.Chance(TimedFailoverChance))
        {
            FailoverTimeCheck.Check(_world);
            _recovery.Await();
        }

        VerifyData();
        if (PlannedFailoverCheck.Fits(_world.Options) && (!_world.Options.HasQuorum || _world.Random.Chance(PlannedFailoverChance)))
        {
            new PlannedFailoverCheck(_world, _convergence).Check();
        }
        else if (_world.Random.Chance(FrozenSentinelsChance))
        {
            FrozenSentinelsCheck.Check(_world);
        }

        if (_tool is null)
        {
            return;
        }

        _recovery.Await();
        _tool.Finish();
    }

    private void VerifyData()
    {
        _catalog?.Check();
        _catalog?.Stop();
        _tool?.PauseClients();
        var isVerified = false;
        _world.Workload.Verify(() => isVerified = true);
        if (!_world.RunUntil(() => isVerified, VerificationMaxMs))
        {
            throw new InvariantViolation("convergence", "the keys cannot be read through the router");
        }

        _convergence.CompareReplicas();
    }

    private void PlayRound(bool restores)
    {
        var backup = restores && BackupAndRestoreProcedure.Fits(_world.Options) ? BackupAndRestoreProcedure.TakeBackup(_world) : null;
        new ZoneSpreadCheck(_world).Disturb();
        _faults.Begin();
        _tool?.BeginFaults();
        _world.Run(_world.Random.Between(5_000, 20_000));
        _faults.Heal();
        _tool?.Heal();
        _recovery.Await();
        _world.MoveChecker.AwaitEnd();
        RuleChangeCheck.AwaitEnd(_world);
        _tool?.Recover();
        _catalog?.Check();
        if (backup is null)
        {
            return;
        }

        StrayKeyChecker.Check(_world, backup.Shard, backup.File, () =>
        {
            backup.Restore();
            Expect(new DataLossRecoveryProcedure(_world, _convergence).Run(RecoveryCheck.DurationMaxMs), "restore");
        });
        _faults.Budget.Settle();
    }

    private static void Expect(string? missing, string checker)
    {
        if (missing is not null)
        {
            throw new InvariantViolation(checker, missing);
        }
    }
}
