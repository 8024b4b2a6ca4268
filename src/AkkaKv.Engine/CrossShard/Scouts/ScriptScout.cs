using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.Host;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard.Scouts;

/// <summary>
/// Finds the keys and calls of a script that follows a chain of keys, which would otherwise need a run from its start for each link. The scout is a copy of the
/// script that is suspended while another shard answers. The round then locks all that it has found at once, and runs the script again.
/// </summary>
/// <remarks>
/// A scout reads without locks, and no run gets its replies. So one that is misled, by a concurrent write or by a guess, only costs time. The round keeps its
/// earlier locks meanwhile, so the part of the chain that a run has seen stays as it is.
/// </remarks>
internal sealed class ScriptScout(
    IServerControl server, ShardScope scope, OtherShards otherShards, RoundSteps roundSteps, ScoutProbes probes, ScoutRun.Factory createRun,
    BlockedOnShards wait, long round, RoundClock clock, LockRenewal renewal, Action onEnded)
{
    /// <summary>After so many calls that need no other shard, or after so long, other clients get a turn.</summary>
    private const int TurnStepsMax = 1024, TurnMaxMs = 5;

    private bool _isCancelled;

    /// <summary>Creates an instance. The engine's composition supplies the other arguments of the constructor.</summary>
    public delegate ScriptScout Factory(BlockedOnShards wait, long round, RoundClock clock, LockRenewal renewal, Action onEnded);

    private ScoutCalls Calls => field ??= new ScoutCalls(scope, wait.Plan.Calls!, question => probes.Run(RequestFor(question)));

    private ScoutRun Run => field ??= createRun(wait.Plan, Calls);

    /// <summary>Call it when the round holds all its locks.</summary>
    public void Start()
    {
        wait.Plan.Calls!.BeginRun();
        Advance();
    }

    /// <summary>Ends the scout without a result, because its round has failed.</summary>
    public void Cancel()
    {
        _isCancelled = true;
        Run.CloseScript();

        // The next round would get their replies without locking their keys.
        wait.Plan.Calls!.ForgetLastRun();
    }

    private void Advance()
    {
        if (_isCancelled)
        {
            return;
        }

        renewal.RenewIfDue();
        long endNanoseconds = server.TimestampNanoseconds + (TurnMaxMs * 1_000_000L);
        for (int steps = 0; wait.IsCurrent && !Run.HasEnded; steps++)
        {
            if (Calls.Question is { } question)
            {
                Ask(question);
                return;
            }

            if (steps >= TurnStepsMax || server.TimestampNanoseconds >= endNanoseconds)
            {
                otherShards.Peers!.Later(1, Advance);
                return;
            }

            Run.Step();
        }

        Run.CloseScript();
        ((ScriptPlan)wait.Plan.Commands[0]).ScoutedKeys = [.. Calls.Keys];
        onEnded();
    }

    private void Ask(ScoutQuestion question) => roundSteps.Call(question.Shard, "LOCK", RequestFor(question), reply =>
    {
        Calls.Answer(reply is { IsError: false, IsNull: false } ? [.. reply.Items.Select(item => item.Bytes)] : null);
        Advance();
    });

    private LockRequest RequestFor(ScoutQuestion question) => new()
    {
        Shard = question.Shard,
        Kind = LockKind.Write,
        Part = new PartState
        {
            Round = round,
            Coordinator = Calls.Shard,
            UnixMs = clock.TimeAt(question.Shard) ?? 0,
            Written = { question.Keys.Select(key => UnsafeByteOperations.UnsafeWrap(key)).Distinct() },
        },
        Probes = { question.Probes },
        Scout = new ScoutOptions { Seed = wait.Plan.Undeclared!.Seed!.Value },
    };
}
