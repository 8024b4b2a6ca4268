using AkkaKv.Backup;
using AkkaKv.Backup.Servers;
using AkkaKv.Client;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Failures;

namespace AkkaKv.Simulation.Backups.Worlds;

/// <summary>Runs a backup or copy tool during a simulation, with the simulated cluster as its source.</summary>
/// <remarks>
/// <para>The target is a second cluster with another number of shards. It has its own crashes, partitions, failovers and slot moves, some of them just after a
/// request of the tool. The tool is killed, stopped, frozen or cut off, loses power, or finds its disk full or failing. It is restarted whenever it
/// exits.</para>
/// <para>Two clients append unique numbers to lists in all shards, so a restored state shows which writes it has. With <c>flushes</c> another one flushes and
/// swaps databases, and writes across slots.</para>
/// <para>
/// Not covered are S3, a Redis source, --match, plain RDB files, faults of the source during a cutover, and jumps of the tool's date. Users and functions are
/// not compared.
/// </para>
/// </remarks>
internal abstract class BackupToolRun
{
    /// <summary>How long a backup tool may take to finish once the faults have ended.</summary>
    protected const long PatienceMs = 90_000;

    private const long RestartDelayMaxMs = 1_500;

    private readonly FlushAndSwapClient _scratch;

    protected BackupToolRun(ClusterSimulation source, BackupSimulationOptions plan, DataLossBudget budget)
    {
        (Source, Plan, Random) = (source, plan, new SimulationRandom(plan.Seed));
        Tool = new BackupToolMachine(source, Random.Fork());
        Faults = new BackupToolFaults(Tool, plan.Faults, new FaultContext(source, Random.Fork(), budget, Random.Pick(1_500, 12_000)));
        Ledger = new LedgerWorkload(source, Random.Fork());
        _scratch = new FlushAndSwapClient(source, Random.Fork());
    }

    public BackupSimulationOptions Plan { get; }

    protected ClusterSimulation Source { get; }

    protected SimulationRandom Random { get; }

    protected BackupToolMachine Tool { get; }

    protected BackupToolFaults Faults { get; }

    protected LedgerWorkload Ledger { get; }

    /// <summary>
    /// Whether a fault has given a node of the source cluster the data directory of another cluster. A backup tool that connected to that node would back up
    /// the wrong cluster.
    /// </summary>
    private bool HasForeignNode => Source.Counts.ContainsKey("foreign-directory");

    /// <summary>Randomly chooses the backup or copy job that runs during a simulation; null if the seed gives it none.</summary>
    public static BackupToolRun? Draw(ulong seed, ClusterSimulation source, DataLossBudget budget) => BackupSimulationOptions.Draw(seed, source.Options) switch
    {
        null => null,
        { Job: BackupSimulationOptions.Copy } plan => new ClusterCopySimulationRun(source, plan, budget),
        { Job: BackupSimulationOptions.Create } plan => new BackupCreateRun(source, plan, budget),
        var plan => new BackupFollowRun(source, plan, budget),
    };

    public virtual void Start()
    {
        Source.Trace.Note("world", $"{Plan}");
        Source.Count(Plan.Job);
        Ledger.Start();
        if (!Plan.HasScratchClient)
        {
            return;
        }

        Source.MoveChecker.ExpectsFlushes = true;
        _scratch.Start();
    }

    public virtual void BeginFaults() => Faults.Begin();

    public virtual void Heal() => Faults.Heal();

    /// <summary>Called when the source cluster is healthy again, at which point the backup tool must also recover.</summary>
    public abstract void Recover();

    public void PauseClients() => (Ledger.IsPaused, _scratch.IsStopped) = (true, true);

    /// <summary>Transfers the source cluster's final data to a target cluster with the tool under test, and checks that both then have the same data.</summary>
    public abstract void Finish();

    /// <summary>The address of a router or of a data node that the operator has not removed.</summary>
    protected ServerConnectionOptions DrawAccess(ClusterSimulation cluster) =>
        BackupToolMachine.AccessTo(Random.Pick([.. Random.Chance(0.5) && !HasForeignNode ? cluster.DataHosts : cluster.Hosts.Where(host => host.HasRouter)]));

    /// <summary>
    /// Runs a backup or copy job and restarts it whenever it exits, as a service manager would, until <paramref name="isDone"/> returns true for the exited
    /// process.
    /// </summary>
    protected void Supervise<T>(Func<SimulatedBackupToolProcess<T>> start, Func<SimulatedBackupToolProcess<T>, bool> isDone)
    {
        var (startedAtMs, process) = (Source.Queue.NowMs, start());
        process.Ended += () => Source.Queue.After(0, () =>
        {
            var isExpected = process.Thrown switch
            {
                null => true,
                OperationCanceledException => process.WasSignalled,
                BackupException failure => IsExpected(failure, startedAtMs),
                _ => false,
            };
            if (!isExpected)
            {
                Source.Fail("tool", $"{process} has failed: {process.Thrown}");
            }
            else if (!isDone(process))
            {
                Source.Queue.AfterMs(Random.Between(1, RestartDelayMaxMs), () => Supervise(start, isDone));
            }
        });

        // Often inject a fault just after the backup tool starts: the tool is busiest then, and randomly timed faults would seldom hit that moment.
        if (Random.Chance(0.5))
        {
            Faults.StrikeAfter(Random.Between(0, 100 * Source.Options.Weather.DelayMaxUs / 1000));
        }
    }

    /// <summary>Whether the backup or copy job may fail with the given error without that counting as a bug.</summary>
    protected virtual bool IsExpected(BackupException failure, long startedAtMs) =>
        failure.IsTransient || (Faults.WereOnSince(startedAtMs) && failure.Message.Contains("has no cluster id", StringComparison.Ordinal));

    protected void Await(string what, Func<bool> isDone)
    {
        if (!Source.RunUntil(isDone, PatienceMs))
        {
            throw new InvariantViolation("catching up", $"no {what} within {PatienceMs} ms without faults; the last log line is: {Tool.Log.LastOrDefault()}");
        }
    }

    protected long TrueMsOf(long unixMs) => unixMs - Tool.UnixMs + Source.Queue.NowMs;

    protected long CountSourceEvictions() => Source.DataHosts.ToList().Sum(
        node => new ParsedInfoReply(ClusterContentsReader.TrySend(node, ["INFO", "stats"])?[0].Text ?? "").Integer("evicted_keys") ?? 0);

    /// <summary>Hash slots may still be moving, so a scan can miss a key or see it twice. Only a difference that persists is a failure.</summary>
    protected void ExpectEqualData(string what, TargetCluster target, long? evictionsBefore = null)
    {
        const int Attempts = 8;
        for (var attempt = 1; ; attempt++, Source.Run(1_000))
        {
            var (expected, found) = (ClusterContentsReader.Read(Source), ClusterContentsReader.Read(target.World));
            if (expected.Except(found).Concat(found.Except(expected)).Select(pair => pair.Key).Distinct().ToList() is not [var key, ..] keys)
            {
                break;
            }

            // A slot move after the last point can make a full source evict keys, which the backup rightly has.
            if (attempt == Attempts && !keys.Exists(expected.ContainsKey) && keys.Count <= CountSourceEvictions() - evictionsBefore)
            {
                Source.Count(ClusterSimulationResult.GaveUp + "keys of sources that evicted after the last point");
                break;
            }

            if (attempt == Attempts)
            {
                throw new InvariantViolation("equal data",
                    $"{what} differs in {keys.Count} keys: {key} is '{found.GetValueOrDefault(key)}' instead of '{expected.GetValueOrDefault(key)}'");
            }
        }

        Source.Count("targets with equal data");
        target.ExpectRelease(what);
    }
}
