using Akka.Actor;
using AkkaKv.Node;
using AkkaKv.Node.Operations;
using AkkaKv.Platform;

namespace AkkaKv.Actors.Operations;

/// <summary>
/// Hyperion builds its code when the first message passes, which takes hundreds of milliseconds. Remoting would hold up votes and leases for that long, so an example passes first, in the background.
/// A node whose page nobody opens never pays for it.
/// </summary>
internal sealed class HyperionWarmUp(ActorSystem system, IWorkers workers, ILog log)
{
    private bool _hasBegun;
    private volatile bool _isDone;

    /// <summary>Whether messages may go by Hyperion now. The first call begins the warm-up. For one actor only.</summary>
    public bool TryUse()
    {
        if (!_hasBegun)
        {
            _hasBegun = true;
            workers.RunLong("hyperion-warm-up", Run);
        }

        return _isDone;
    }

    private void Run()
    {
        try
        {
            var example = SentinelOutlook.Example;
            var serializer = system.Serialization.FindSerializerFor(example);
            system.Serialization.Deserialize(serializer.ToBinary(example), serializer.Identifier, "");
            _isDone = true;
        }
        catch (Exception problem)
        {
            log.Warning("Hyperion does not work in this process, so the sentinels' views travel as JSON. Check akka.actor.serialization-settings.hyperion: {0}", problem.Message);
        }
    }
}
