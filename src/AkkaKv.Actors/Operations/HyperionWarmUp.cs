using Akka.Actor;
using AkkaKv.Node.Operations;
using AkkaKv.Platform;

namespace AkkaKv.Actors.Operations;

/// <summary>
/// Warms up the Hyperion serialiser in the background with a sample message. Hyperion generates code for its first message, which would otherwise delay vote
/// and lease messages in Akka remoting by hundreds of milliseconds. The warm-up runs only if the status page is used.
/// </summary>
internal sealed class HyperionWarmUp(ActorSystem system, IBackgroundWorkRunner workers, ILog log)
{
    private bool _hasBegun;
    private volatile bool _isDone;

    /// <summary>
    /// Whether the Hyperion serialiser has been warmed up and may be used for messages. The first call starts the warm-up. Only one actor may call this method.
    /// </summary>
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
