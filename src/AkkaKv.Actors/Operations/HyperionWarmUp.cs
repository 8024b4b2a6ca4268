using Akka.Actor;
using AkkaKv.Node;
using AkkaKv.Node.Operations;
using AkkaKv.Platform;

namespace AkkaKv.Actors.Operations;

/// <summary>
/// Serialises a sample message in the background before Hyperion is used. Hyperion generates code for its first message, which would hold up votes and leases
/// in remoting for hundreds of milliseconds. The warm-up runs only if the status page is used.
/// </summary>
internal sealed class HyperionWarmUp(ActorSystem system, IBackgroundWorkRunner workers, ILog log)
{
    private bool _hasBegun;
    private volatile bool _isDone;

    /// <summary>Whether messages may be sent with Hyperion now. The first call starts the warm-up. Only one actor may call this.</summary>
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
            log.Warning("Hyperion does not work in this process, so the sentinels' views travel as JSON. Check akka.actor.serialization-settings.hyperion: {0}",
                problem.Message);
        }
    }
}
