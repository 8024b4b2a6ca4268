using Akka.Actor;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.DataNode;
using AkkaKv.Commands.Cluster;
using AkkaKv.Platform;

namespace AkkaKv.Actors.Node;

/// <summary>The keyspace's part in fetching the cluster's users and settings; see <see cref="SettingsWait"/>.</summary>
internal static class SettingsExchange
{
    /// <summary>Asks the keyspace whether it still wants them; answered with <see cref="Looked"/>.</summary>
    /// <param name="Node">The node's actor.</param>
    /// <param name="Clock">The time.</param>
    public sealed record Look(IActorRef Node, IClock Clock) : IKeyspaceWork
    {
        /// <inheritdoc/>
        public void Execute(KeyspaceTurn turn) =>
            Node.Tell(new Looked(turn.Engine.Cluster?.SettingsWait?.Look(turn.Engine, Clock.MonotonicMs) == true), ActorRefs.NoSender);
    }

    /// <summary>The answer to <see cref="Look"/>.</summary>
    /// <param name="AreWanted">Other nodes are to be asked.</param>
    public sealed record Looked(bool AreWanted);

    /// <summary>Another node asks for them. Only a master that has slots answers, and not one that may have been replaced.</summary>
    /// <param name="Asker">That node's actor.</param>
    /// <param name="Node">This node's actor.</param>
    public sealed record Give(IActorRef Asker, IActorRef Node) : IKeyspaceWork
    {
        /// <inheritdoc/>
        public void Execute(KeyspaceTurn turn)
        {
            if (SettingsWait.IsSource(turn.Engine) && !turn.Engine.Replication.IsFenced)
                Asker.Tell(new SettingsTold([.. turn.Engine.GetShardSettings()]), Node);
        }
    }

    /// <summary>Another node has answered.</summary>
    /// <param name="Told">Its answer.</param>
    public sealed record Take(SettingsTold Told) : IKeyspaceWork
    {
        /// <inheritdoc/>
        public void Execute(KeyspaceTurn turn) => turn.Engine.Cluster?.SettingsWait?.Receive(turn.Engine, Told.Requests, turn.NowMs);
    }
}
