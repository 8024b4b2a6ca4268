using AkkaKv.Protocol;

namespace AkkaKv.Simulation.Workloads.Reference;

/// <summary>Holds one group of keys in the reference command engine, and can run a request against any given state of those keys.</summary>
internal sealed class ReferenceEngineKeyGroup(ReferenceEngine engine, IReadOnlyList<string> names)
{
    private const int BytesPerWorkUnit = 4096;

    private KeyValueAndExpiry?[] _loaded = [.. names.Select(engine.Capture)];

    public KeyGroupState Empty => new(new KeyValueAndExpiry?[names.Count], Applied: 0);

    /// <summary>The total cost of all requests run in the reference engine. A request on small values costs 1, and larger values add to the cost.</summary>
    public long Work { get; private set; }

    public (RespValue Reply, KeyGroupState After) Run(KeyGroupState before, WorkloadRequest request)
    {
        Load(before);
        var reply = engine.Run(request);
        Work += 1 + (before.Keys.Sum(key => key?.Payload.Length ?? 0) / BytesPerWorkUnit);
        if (!request.IsWrite)
        {
            return (reply, before);
        }

        _loaded = [.. names.Select(engine.Capture)];
        return (reply, before with { Keys = _loaded });
    }

    private void Load(KeyGroupState state)
    {
        for (var index = 0; index < names.Count; index++)
        {
            if (state.Keys[index] == _loaded[index])
            {
                continue;
            }

            if (state.Keys[index] is { } key)
            {
                engine.Restore(names[index], key);
            }
            else
            {
                engine.Run("DEL", names[index]);
            }
        }
        _loaded = state.Keys;
    }
}
