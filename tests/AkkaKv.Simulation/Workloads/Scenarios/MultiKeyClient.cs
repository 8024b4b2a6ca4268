using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Workloads.Reference;

namespace AkkaKv.Simulation.Workloads.Scenarios;

/// <summary>
/// A simulated client that sends MSET, DEL and MGET with keys in different hash slots. The router splits such commands, so each key is checked separately, but
/// a refused command must have changed none of its keys.
/// </summary>
internal sealed class MultiKeyClient(WorkloadContext context, ReferenceEngine reference, SimulationRandom random)
{
    private const int GroupLengthMax = 40;

    private readonly SimulatedRedisClient _client = new(context, random, "multi-key", needsRouter: true);
    private readonly SingleClientKeyGroup?[] _groups = new SingleClientKeyGroup?[6];

    public void Start(long meanPauseMs) => context.Repeat(random, meanPauseMs, Turn);

    private void Turn(Action next)
    {
        var first = (int)random.Between(0, _groups.Length - 1);
        var groups = Enumerable.Range(first, (int)random.Between(2, 4)).Select(index => GroupAt(index % _groups.Length)).ToArray();
        var name = random.Pick("MSET", "MSET", "MGET", "MGET", "DEL");
        var parts = Array.ConvertAll(groups, group => name switch
        {
            "MSET" => WorkloadRequest.Write("SET", group.Keys[0], $"v{context.NextNumber()}"),
            "DEL" => WorkloadRequest.Write("DEL", group.Keys[0]),
            _ => WorkloadRequest.Read("GET", group.Keys[0]),
        });
        _client.Send(new WorkloadRequest([[name, .. parts.SelectMany(part => part.Commands[0].Skip(1))]], parts[0].IsWrite), answer =>
        {
            var result = answer.Outcome == RequestOutcome.Executed ? answer.Result : null;
            if (result is not null && (name == "MGET" ? result.Items.Count != groups.Length : result.Integer > groups.Length))
            {
                throw new InvariantViolation("keys", $"{answer}, but the request has {groups.Length} keys");
            }

            for (var index = 0; index < groups.Length; index++)
            {
                groups[index].CheckPart(answer, parts[index], name == "MGET" ? result?[index] : name == "MSET" ? result : null);
            }

            next();
        });
    }

    private SingleClientKeyGroup GroupAt(int index)
    {
        if (_groups[index] is { IsRetired: false, Length: < GroupLengthMax } group)
        {
            return group;
        }

        var key = context.NewTag() + ":string";
        return _groups[index] = new SingleClientKeyGroup(context, reference, [key], [WorkloadRequest.Read("GET", key)]);
    }
}
