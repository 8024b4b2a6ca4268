using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.CrossShard;
using AkkaKv.Engine.Feeds;
using AkkaKv.Engine.Placement;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.Storage;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.Dispatch;

/// <summary>Executes the <see cref="StreamRecords"/> that come from a master, an append-only file or the source of a slot move.</summary>
internal static class StreamRecordHandler
{
    private const string UnknownRecord = $"UNKNOWNRECORD The stream has {StreamRecords.Unreadable}";

    /// <summary>Executes a REPLCONF if it is such a record. Returns false if it is left to the replication controller.</summary>
    public static bool TryExecute(
        CommandContext context, ReplicatedScripts scripts, RouterResults results, RoundRecords rounds, ShardPlacement placement, SlotMoveWriteTagger moveMarks,
        FeedOutboxes outboxes, PendingCatalogWrites catalog)
    {
        ClientSession session = context.Session;
        if (session.Kind == SessionKind.Master && (results.ApplyUnparsed(context.Args) ?? outboxes.ApplyUnparsed(context.Args)) is { } isApplied)
        {
            if (!isApplied)
            {
                context.Reply.Error(UnknownRecord);
                return true;
            }

            context.Effects.PropagateVerbatim();
            context.Reply.Ok();
            return true;
        }

        if ((session.Kind != SessionKind.Master && session.Import is null) || !StreamRecords.TryDecode(context.Args, out StreamRecord? record))
        {
            return false;
        }

        if (session.Import is not null)
        {
            ApplyKeyAttributes(context, record?.KeyAttributes);
            return true;
        }

        switch (record)
        {
            case { QuorumMark: not null }:
                return false;
            case { HasSlotMove: true }:
                moveMarks.Mark(session);
                break;
            case { Flush: not null }:
                // Only backups read it.
                break;
            default:
                // The error counts as a lost write: it is logged and reported, and the sentinels prefer another replica.
                if (ApplyState(scripts, results, rounds, placement, outboxes, catalog, record) is { } error)
                {
                    context.Reply.Error(error);
                    return true;
                }

                context.Effects.PropagateVerbatim();
                break;
        }

        context.Reply.Ok();
        return true;
    }

    /// <summary>Applies a record that builds state, from the stream or from a snapshot. Returns the error, or null.</summary>
    public static string? ApplyState(
        ReplicatedScripts scripts, RouterResults results, RoundRecords rounds, ShardPlacement placement, FeedOutboxes outboxes, PendingCatalogWrites catalog,
        StreamRecord? record)
    {
        switch (record)
        {
            case { Script: { } script }:
                return scripts.Apply(script);
            case { HasScriptsFlushed: true }:
                scripts.ApplyFlush();
                return null;
            case { Placement: { } state }:
                placement.Apply(state);
                return null;
            default:
                return results.TryApply(record) || rounds.TryApply(record) || outboxes.TryApply(record) || catalog.TryApply(record) ? null : UnknownRecord;
        }
    }

    /// <summary>Applies the attributes of imported keys; null stands for unreadable ones.</summary>
    private static void ApplyKeyAttributes(CommandContext context, KeyAttributes? attributes)
    {
        if (attributes is not null && CopiedKeyMetadataBatch.TryApply(attributes, context.Database, context.KeyUse.Adopt))
        {
            context.Reply.Ok();
        }
        else
        {
            context.Reply.Error("ERR Malformed key attributes"u8);
        }
    }
}
