using AkkaKv.Engine.CrossShard;
using AkkaKv.Engine.Host;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>CHECKPOINT, with which a backup finds mutually consistent offsets in the replication streams of all shards.</summary>
/// <remarks>SETTLE holds new transactions across shards back for at most 2.5 s, and MARK holds replies about later writes for at most 1 s.</remarks>
internal sealed class CheckpointCommands(IServerControl server, CrossShardTransactions crossShard, CheckpointCatalog catalog)
{
    private const int HoldMaxMs = 1000;

    public void Mark(CommandContext context)
    {
        if (!context.TryReadInteger(2, out long holdMs))
        {
            return;
        }

        if (holdMs is < 0 or > HoldMaxMs)
        {
            context.Reply.Error($"ERR The hold must be between 0 and {HoldMaxMs} milliseconds");
        }
        else if (context.Session.Router is not null)
        {
            // Refuse CHECKPOINT MARK through a router: the checkpoint belongs to one connection, but a router may replace a client's connection at any time.
            context.Reply.Error("ERR Send CHECKPOINT MARK to a master, not to a router; CHECKPOINT NODES lists the nodes"u8);
        }
        else
        {
            context.Session.IsBackupTool = true;
            crossShard.LiftBackupFence(context.Session);
            Find(context)?.Mark(context.Session, (int)holdMs, catalog.Write);
        }
    }

    public void Settle(CommandContext context)
    {
        if (context.Session.Router is not null)
        {
            context.Reply.Error("ERR Send CHECKPOINT SETTLE to a master, not to a router; CHECKPOINT NODES lists the nodes"u8);
        }
        else
        {
            crossShard.SettleForBackup(context);
        }
    }

    public void Commit(CommandContext context) => Find(context)?.Commit(context.Session);

    public void Nodes(CommandContext context) => Find(context)?.ListNodes(context.Session);

    public void Settings(CommandContext context) => catalog.WriteSettings(context.Reply);

    private ICheckpointCommandHost? Find(CommandContext context)
    {
        ICheckpointCommandHost? checkpoints = server.Checkpoints;
        if (checkpoints is null)
        {
            context.Reply.Error("ERR This host has no checkpoints"u8);
        }

        return checkpoints;
    }
}
