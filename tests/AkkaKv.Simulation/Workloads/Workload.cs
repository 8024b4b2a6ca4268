using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Workloads.Reference;
using AkkaKv.Simulation.Workloads.Scenarios;
using AkkaKv.Simulation.Workloads.Search;

namespace AkkaKv.Simulation.Workloads;

/// <summary>
/// The simulated clients and the checkers of their replies. When a guarantee is broken, the simulation event that detects it throws an
/// <see cref="InvariantViolation"/>.
/// </summary>
internal sealed class Workload(
    WorkloadOptions options, WorkloadClusterDescription target, IClientNetwork network, EventQueue queue, SimulationRandom random, SimulationTrace trace)
    : IDisposable
{
    private const long CachePauseMs = 300;
    private const long ProducerPauseMs = 200;
    private const long ModulePauseMs = 150;
    private const long TransactionPauseMs = 100;
    private const int TransactionClients = 4;

    private readonly WorkloadContext _context = new(options, target, network, queue, trace);
    private readonly ReferenceEngine _reference = new(target.UnixStartMs, options.RedisVersion);
    private readonly HashSet<string> _coldKeys = [];
    private readonly Dictionary<ModuleWorkloadKind, long> _moduleWrites = options.ModuleKinds.ToDictionary(kind => kind, _ => 0L);
    private readonly List<DocumentSearchWorkload> _searched = [];
    private TransactionWorkload? _transactions;

    /// <summary>The number of writes that were acknowledged.</summary>
    public long Acknowledged => _context.Acknowledged;

    /// <summary>The number of writes whose outcome is unknown.</summary>
    public long Unknown => _context.Unknown;

    /// <summary>
    /// The number of successful writes for each module type. The reference engine answers an invalid command with the same error, so only these counts show
    /// that a type was really exercised.
    /// </summary>
    public IReadOnlyDictionary<ModuleWorkloadKind, long> ModuleWrites => _moduleWrites;

    /// <summary>The number of search queries whose results were compared with a scan. Failed queries do not count.</summary>
    public long ComparedSearches => _searched.Sum(documents => documents.Compared);

    /// <inheritdoc cref="TransactionWorkload.Committed"/>
    public long CheckedTransactions => _transactions?.Committed ?? 0;

    /// <inheritdoc cref="PlacementRuleChanger.Added"/>
    public int AddedRules => _transactions?.Rules?.Added ?? 0;

    /// <inheritdoc cref="WorkloadContext.ChangesRules"/>
    public bool ChangesRules { get => _context.ChangesRules; set => _context.ChangesRules = value; }

    public UnknownOutcomeChecker Outcomes => _context.Outcomes;

    /// <summary>The simulation time of the last acknowledged write.</summary>
    public long LastAcknowledgedMs => _context.LastAcknowledgedMs;

    /// <summary>The number of key groups that the simulation has stopped checking because they had too many possible states.</summary>
    public int UncheckedGroups => _context.Checked.Count(keys => keys is SingleClientKeyGroup { IsUnchecked: true });

    public void Start()
    {
        foreach (var kind in options.Kinds)
        {
            Start(kind, random.Fork(), Math.Max(1, 1000L * options.Kinds.Count / options.RequestsPerSecond));
        }

        if (options.HasNewerCommands)
        {
            new IdempotentProducer(_context, random.Fork()).Start(ProducerPauseMs);
        }

        foreach (var kind in options.ModuleKinds)
        {
            var client = new KeyGroupWorkloadClient(_context, _reference, random.Fork(), kind.ToString().ToLowerInvariant(),
                ModuleWritePatterns.Of(kind))
            { GroupLengthMax = 80 };
            client.Wrote += () => _moduleWrites[kind]++;
            client.Start(ModulePauseMs);
        }
        if (options.HasSearch)
        {
            StartSearch(random.Fork());
        }

        if (options.HasSharedTransactions)
        {
            StartTransactions(TransactionClients, TransactionPauseMs);
        }

        if (options.HasFeed)
        {
            new ChangeFeedScenario(_context, random.Fork(), options.MayTrimFeed).Start();
        }
    }

    /// <summary>Starts only the clients whose transactions share keys. <see cref="Verify"/> checks their history.</summary>
    public TransactionWorkload StartTransactions(int clients, long meanPauseMs)
    {
        _transactions = new TransactionWorkload(_context, random.Fork());
        _transactions.Start(clients, meanPauseMs);
        return _transactions;
    }

    /// <summary>Whether the key is one that the simulated clients write only once, and that is never deleted and never expires.</summary>
    public bool IsCold(string key) => _coldKeys.Contains(key);

    /// <summary>
    /// Tells the checkers that an operator has accepted data loss or restored a backup. Until <see cref="EndLoss"/>, keys may revert to any earlier state or
    /// disappear.
    /// </summary>
    public void AllowLoss() => _context.AllowLoss();

    /// <summary>
    /// Tells the checkers that data loss is no longer allowed. For each group of keys, the state that the next request finds becomes the expected state.
    /// </summary>
    public void EndLoss() => _context.EndLoss();

    /// <inheritdoc cref="WorkloadContext.MayHaveLostSince"/>
    public bool MayHaveLostSince(long timeMs) => _context.MayHaveLostSince(timeMs);

    /// <summary>Stops the simulated clients: they finish their running requests and start no new ones.</summary>
    public void Stop() => _context.IsStopped = true;

    /// <summary>
    /// Stops the simulated clients, waits until their requests have timed out and keys with short TTLs have expired (allowing twice the clock skew), then
    /// checks all keys through a router. The check retries forever, so the caller must set a time limit.
    /// </summary>
    public void Verify(Action done)
    {
        Stop();
        new FinalKeyVerification(_context, random.Fork(), () =>
        {
            _transactions?.CheckHistory();
            done();
        }).Start();
    }

    /// <summary>Frees the native memory of the reference engine.</summary>
    public void Dispose() => _reference.Dispose();

    private void Start(WorkloadKind kind, SimulationRandom chance, long pauseMs)
    {
        switch (kind)
        {
            case WorkloadKind.LargeValues:
                new KeyGroupWorkloadClient(_context, _reference, chance, "large-values",
                    SequentialClientWritePatterns.LargeValue)
                { GroupLengthMax = 10, ReadShare = 0.2 }.Start(3000);
                break;
            case WorkloadKind.LargeCollections:
                new KeyGroupWorkloadClient(_context, _reference, chance, "large-collections",
                    SequentialClientWritePatterns.LargeCollections)
                { GroupLengthMax = 12, ReadShare = 0.1 }.Start(1800);
                break;
            case WorkloadKind.HugeStream:
                new KeyGroupWorkloadClient(_context, _reference, chance, "huge-stream",
                    SequentialClientWritePatterns.HugeStream)
                { GroupLengthMax = 1, GroupsMax = 1 }.Start(1000);
                break;
            case WorkloadKind.Cache:
                var entry = SequentialClientWritePatterns.CacheEntry((int)(options.CacheBytes * CachePauseMs / 60_000));
                new KeyGroupWorkloadClient(_context, _reference, chance, "cache", entry) { GroupLengthMax = 2, ReadShare = 0.3, RevisitShare = 0.2 }.Start(
                    CachePauseMs);
                break;
            case WorkloadKind.ColdKeys or WorkloadKind.KeyspaceEvents:
                StartColdKeys(chance, hasSubscriber: kind == WorkloadKind.KeyspaceEvents);
                break;
            case WorkloadKind.MultiKey:
                new MultiKeyClient(_context, _reference, chance).Start(pauseMs);
                break;
            case WorkloadKind.KeyExpiry or WorkloadKind.FieldExpiry:
                // Run several clients that keep sessions in expiring keys or fields, so that a slot move is likely to hit a live session. The last client never
                // renews its sessions, so they all expire.
                for (var index = 0; index < 4; index++)
                {
                    new LoginSessionTtlClient(_context, chance, isField: kind == WorkloadKind.FieldExpiry) { Renews = index < 3 }.Start(
                        chance.Pick(150, 300, 500));
                }

                break;
            case WorkloadKind.RetriedTransactions:
                for (var index = 0; index < 2; index++)
                {
                    new RetryingClient(_context, _reference, chance).Start(2 * pauseMs);
                }

                break;
            case WorkloadKind.Queue:
                new ListQueueScenario(_context, chance).Start(pauseMs);
                break;
            case WorkloadKind.Lock:
                new SharedLock(_context, chance).Start(pauseMs);
                break;
            case WorkloadKind.SharedCounter:
                new SharedCounter(_context, chance).Start(pauseMs);
                break;
            default:
                if (kind == WorkloadKind.Scripts)
                {
                    WorkloadLuaScripts.Start(_context, _reference, chance);
                }

                for (var index = 0; index < 2; index++)
                {
                    new KeyGroupWorkloadClient(_context, _reference, chance, kind.ToString().ToLowerInvariant(), ShapesOf(kind))
                        .Start((long)(2 * pauseMs * (1 + options.PipelineShare)));
                }

                break;
        }
    }

    private void StartSearch(SimulationRandom chance)
    {
        _searched.AddRange([new(_context, chance, isJson: false), new(_context, chance, isJson: true)]);
        _searched.ForEach(documents => documents.Start());
        new SearchIndexLifecycleWorkload(_context, chance).Start();
    }

    private void StartColdKeys(SimulationRandom chance, bool hasSubscriber)
    {
        var writer = new KeyGroupWorkloadClient(_context, _reference, chance, "cold",
            SequentialClientWritePatterns.Cold)
        { GroupLengthMax = 1, RevisitShare = 0 };
        writer.Writing += write => _coldKeys.Add(write.Commands[0][1]);
        writer.Start(400);
        if (!hasSubscriber)
        {
            return;
        }

        var subscriber = new KeyspaceEventSubscriber(_context, chance);
        writer.Writing += subscriber.Expect;
        subscriber.Start();
    }

    private KeyGroupWritePattern[] ShapesOf(WorkloadKind kind) => kind switch
    {
        WorkloadKind.Strings when options.HasNewerCommands =>
            [Redis8CommandWritePatterns.Counter, Redis8CommandWritePatterns.Texts, SequentialClientWritePatterns.Text],
        WorkloadKind.Hashes when options.HasNewerCommands => [Redis8CommandWritePatterns.Hash],
        WorkloadKind.Streams when options.HasNewerCommands => [Redis8CommandWritePatterns.Stream],
        WorkloadKind.Strings => [SequentialClientWritePatterns.Counter, SequentialClientWritePatterns.Text],
        WorkloadKind.Hashes => [SequentialClientWritePatterns.Hash],
        WorkloadKind.Lists => [SequentialClientWritePatterns.Lists],
        WorkloadKind.Sets => [SequentialClientWritePatterns.Sets],
        WorkloadKind.SortedSets => [SequentialClientWritePatterns.SortedSet],
        WorkloadKind.Streams => [SequentialClientWritePatterns.Stream],
        WorkloadKind.Transactions => [SequentialClientWritePatterns.Transactions],
        WorkloadKind.Scripts => [SequentialClientWritePatterns.Scripts],
        WorkloadKind.UndeclaredKeys => [SequentialClientWritePatterns.UndeclaredKey],
        _ => throw new ArgumentOutOfRangeException(nameof(kind)),
    };
}
