using AkkaKv.Protocol;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads.Scenarios;

/// <summary>
/// Subscribes through a router to the keyspace events of keys that are written only once. Events may be missed, but an event that no client caused fails the
/// simulation.
/// </summary>
internal sealed class KeyspaceEventSubscriber(WorkloadContext context, SimulationRandom random)
{
    private readonly string _channelPrefix = $"__keyspace@{context.Options.Database}__:";
    private readonly SimulatedRedisClient _administrator = new(context, random, "events", needsRouter: true);
    private readonly Dictionary<string, string[]> _writes = [];
    private SimulatedRespClient? _link;
    private bool _areEventsOn;

    public void Start() => context.Repeat(() => random.Between(200, 1000), Turn);

    public void Expect(WorkloadRequest write) => _writes[write.Commands[0][1]] = write.Commands[0];

    private void Turn(Action next)
    {
        if (!_areEventsOn)
        {
            _administrator.Send(WorkloadRequest.Write("CONFIG", "SET", "notify-keyspace-events", "KA"), answer =>
            {
                _areEventsOn = answer is { Outcome: RequestOutcome.Executed, Reply.IsError: false };
                next();
            });
            return;
        }
        if (_link is not { IsOpen: true })
        {
            var link = _link = context.NewLink(random.Pick([.. context.Target.Routers]));
            link.Pushed += Check;
            link.Call(["PSUBSCRIBE", $"{_channelPrefix}{WorkloadContext.KeyPrefix}*"], context.Options.TimeoutMaxMs, reply =>
            {
                if (reply is { IsError: true })
                {
                    link.Close();
                }
            });
        }
        next();
    }

    private void Check(RespValue message)
    {
        if (message.Items is not [{ Text: "pmessage" }, _, var channel, { Text: var name }]
            || !_writes.TryGetValue(channel.Text[_channelPrefix.Length..], out var write))
        {
            return;
        }

        var hasExpiry = write.Contains("PXAT");

        // Accept a "del" event wherever eviction is possible: a replica that is being promoted reports a key evicted by its old master as deleted.
        var isCaused = name.Equals(write[0], StringComparison.OrdinalIgnoreCase) || (name == "expire" && hasExpiry)
            || (name is "evicted" or "del" && context.Target.MayEvict(hasExpiry));
        if (!isCaused)
        {
            throw new InvariantViolation(
                "events", $"{write[1]}: {_link} reported the event '{name}', but the only write of the key is {WorkloadRequest.Write(write)}");
        }
    }
}
