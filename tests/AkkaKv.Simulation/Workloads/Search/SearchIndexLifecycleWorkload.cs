using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads.Search;

/// <summary>
/// A workload that repeatedly creates a search index under a new name, adds a field and an alias, and drops the index. Each command is retried until it is
/// acknowledged, after which all shards must show its effect.
/// </summary>
internal sealed class SearchIndexLifecycleWorkload(WorkloadContext context, SimulationRandom random)
{
    private const long PauseMs = 250;

    private readonly SimulatedRedisClient _client = new(context, random, "index-deployer", needsRouter: true);
    private readonly Queue<SearchIndexLifecycleStep> _changes = new();
    private long _beganAtMs;

    /// <summary>
    /// Whether a command for the current search index got no reply. Such a command may still be executed later, even after the index has been dropped.
    /// </summary>
    private bool _hasUnknownOutcome;

    public void Start() => context.Repeat(random, PauseMs, Send);

    private void Begin()
    {
        var name = $"deployed{context.NextNumber()}";
        (_beganAtMs, _hasUnknownOutcome) = (context.Queue.NowMs, false);
        _changes.Enqueue(new(["FT.CREATE", name, "PREFIX", "1", "none:", "SCHEMA", "first", "TAG"], "already exists", ["FT.SEARCH", name, "*"]));
        _changes.Enqueue(new(["FT.ALTER", name, "SCHEMA", "ADD", "second", "TAG"], "duplicate field", ["FT.SEARCH", name, "@second:{a}", "DIALECT", "2"]));
        _changes.Enqueue(new(["FT.ALIASADD", $"{name}-alias", name], "already exists", ["FT.SEARCH", $"{name}-alias", "*"]));
        _changes.Enqueue(new(["FT.DROPINDEX", name], "index", ["FT.SEARCH", name, "*"]));
    }

    private void Send(Action next)
    {
        if (_changes.Count == 0)
        {
            Begin();
        }

        var change = _changes.Peek();
        _client.Send([WorkloadRequest.Write(change.Command), WorkloadRequest.Read(change.Probe)], answers =>
        {
            _hasUnknownOutcome |= answers[0].Outcome == RequestOutcome.Unknown;
            if (answers[0].Outcome == RequestOutcome.Executed)
            {
                Check(_changes.Dequeue(), answers[0], answers[1]);
            }

            next();
        });
    }

    private void Check(SearchIndexLifecycleStep change, RequestResult changed, RequestResult probed)
    {
        if (context.MayHaveLostSince(_beganAtMs))
        {
            return;
        }

        if (changed.Reply!.IsError && !(_hasUnknownOutcome && IndexErrorClassifier.Says(changed.Reply, change.Repetition)))
        {
            throw new InvariantViolation("indexes", $"{changed}");
        }

        if (probed.Outcome != RequestOutcome.Executed || IndexErrorClassifier.IsTimeout(probed.Reply))
        {
            return;
        }

        if (_changes.Count > 0 ? probed.Reply!.IsError : !IndexErrorClassifier.IsUnknown(probed.Reply) && !_hasUnknownOutcome)
        {
            throw new InvariantViolation("indexes", $"{changed}, but then {probed}");
        }
    }

    /// <summary>A command that changes a search index, with the means to verify its effect.</summary>
    /// <param name="Command">The index command and its arguments.</param>
    /// <param name="Repetition">A substring of the error that the index command returns if it is repeated after it has already taken effect.</param>
    /// <param name="Probe">A search query that shows the command's effect.</param>
    private sealed record SearchIndexLifecycleStep(string[] Command, string Repetition, string[] Probe);
}
