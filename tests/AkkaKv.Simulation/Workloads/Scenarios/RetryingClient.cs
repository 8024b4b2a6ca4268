using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Workloads.Reference;

namespace AkkaKv.Simulation.Workloads.Scenarios;

/// <summary>
/// Sends transactions that must not run twice, like a library that retries them after a disconnect. If a running server closes the connection, the transaction
/// counts as refused and must have no effect. A second, idle connection shows whether the server is still running.
/// </summary>
internal sealed class RetryingClient(WorkloadContext context, ReferenceEngine reference, SimulationRandom random)
{
    private const int GroupLengthMax = 20;

    /// <summary>
    /// How long to wait after a disconnect before checking whether the server still runs, so that a server that is shutting down has closed its other
    /// connections too.
    /// </summary>
    private const long StopMs = 500;

    private readonly SimulatedRedisClient _client = new(context, random, "retrying");
    private SingleClientKeyGroup? _group;
    private SimulatedRespClient? _witness;

    public void Start(long meanPauseMs) => context.Repeat(random, meanPauseMs, Turn);

    private void Turn(Action next)
    {
        if (_group is not { IsRetired: false, Length: < GroupLengthMax } group)
        {
            var name = context.NewTag() + ":string";
            _group = group = new SingleClientKeyGroup(context, reference, [name], [WorkloadRequest.Read("GET", name)]);
        }
        var key = group.Keys[0];
        var request = random.Chance(0.5)
            ? WorkloadRequest.Transaction(["INCR", key])
            : WorkloadRequest.Transaction(["SET", key, $"{context.NextNumber()}000", "GET"]);
        _client.Send(request, sent => Judge(sent, answer =>
        {
            group.Check([answer]);
            KeepWitness(next);
        }));
    }

    private void Judge(RequestResult answer, Action<RequestResult> judged)
    {
        if (answer is not { Outcome: RequestOutcome.Unknown, Reply: null } || _client.Link is not { WasClosedByServer: true } link
            || _witness is not { } witness
            || witness.Address != link.Address)
        {
            judged(answer);
            return;
        }
        context.Queue.AfterMs(StopMs, () =>
        {
            if (witness.IsOpen)
            {
                witness.Call(["PING"], context.Options.TimeoutMaxMs,
                    reply => judged(
                        reply is null ? answer : answer with { Outcome = RequestOutcome.Refused, Server = $"{link}, which lives and has hung up" }));
            }
            else
            {
                judged(answer);
            }
        });
    }

    private void KeepWitness(Action next)
    {
        if (_client.Link is not { IsOpen: true } link || (_witness is { IsOpen: true } && _witness.Address == link.Address))
        {
            next();
            return;
        }
        _witness?.Close();
        _witness = context.NewLink(link.Address);
        _witness.Call(["PING"], context.Options.TimeoutMaxMs, _ => next());
    }
}
