using AkkaKv.Protocol;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads.Scenarios;

/// <summary>Increments <see cref="FedCounters"/> from several clients, and compares their feed with them at the end.</summary>
internal sealed class ChangeFeedScenario(WorkloadContext context, SimulationRandom random, bool mayBeTrimmed) : IVerifiableWorkloadKeys
{
    public const string Rule = $"stream {Stream} prefix {FedCounters.Prefix} values 20";

    private const string Stream = "changes";
    private const int Clients = 3;
    private const long MeanPauseMs = 60;

    private readonly FedCounters _counters = new(count: 24);
    private RespValue? _entries;
    private RespValue? _values;

    public IReadOnlyList<string> Keys => [];

    public IEnumerable<WorkloadRequest> FinalReads => [WorkloadRequest.Read("XRANGE", Stream, "-", "+"), WorkloadRequest.Read(["MGET", .. _counters.Keys])];

    public void Start()
    {
        context.Checked.Add(this);
        for (var index = 0; index < Clients; index++)
        {
            var client = new SimulatedRedisClient(context, random, "fed writer", needsRouter: true);
            context.Repeat(random, MeanPauseMs, next => client.Send(_counters.DrawWrite(random, shareOfPairs: 0.3), _ => next()));
        }
    }

    public void CheckFinal(RequestResult answer)
    {
        (_entries, _values) = answer.Request.Name == "XRANGE" ? (answer.Result, _values) : (_entries, answer.Result);
        if (_entries is null || _values is null || context.MayHaveLostSince(0))
        {
            return;
        }

        _counters.IsTrimmed = mayBeTrimmed && _entries.Items is [var first, ..] && first[1].Field("seq") != "1";
        foreach (var entry in _entries.Items)
        {
            _counters.Take(entry[1]);
        }

        foreach (var (key, value) in _counters.Keys.Zip(_values.Items))
        {
            _counters.CheckFinal(key, value);
        }
    }
}
