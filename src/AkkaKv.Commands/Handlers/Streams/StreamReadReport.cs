using AkkaKv.Engine.CrossShard;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>Tells the coordinator of an XREAD or XREADGROUP across shards whether one of its streams would answer it, without delivering anything.</summary>
internal sealed class StreamReadReport(StreamWait wait) : AwaitedKeyReport(DataType.Stream)
{
    /// <summary>A pending entry becomes claimable without any command, so it is polled for.</summary>
    private const long ClaimPollMs = 100;

    public override bool WakesOnKeyLoss => wait.HasGroup;

    public override long QuestionMaxMs => wait.HasMinIdleMs ? ClaimPollMs : base.QuestionMaxMs;

    /// <summary>
    /// Replies with the error that a read of one stream would get, with null if it would return something, or with the <see cref="StreamWait"/> for which it
    /// would block.
    /// </summary>
    public static void Peek(CommandContext context, in RequestArguments read)
    {
        RequestArguments whole = context.Args;
        context.Args = read;
        try
        {
            if (StreamReadRequest.TryRead(context, context.IsWord(0, "XREADGROUP"u8), out StreamReadRequest request)
                && new StreamId[request.KeyCount] is var ids && request.TryReadIds(context, ids))
            {
                ReplyWithWait(context, request, ids[0]);
            }
        }
        finally
        {
            context.Args = whole;
        }
    }

    /// <summary>Replies with the id that <c>$</c> stands for in XREAD.</summary>
    public static void ReplyWithLastId(CommandContext context, Database database, ReadOnlySpan<byte> key) => context.Reply.Id(
        database.Find(key) is { Exists: true, Type: DataType.Stream } entry && !entry.IsExpired(context.NowMs)
            ? database.ReadStream(entry).LastId
            : StreamId.Min);

    /// <summary>XREADGROUP is also woken by the loss of its stream or group, to get its error.</summary>
    public override bool IsReady(Database database, ReadOnlySpan<byte> key, long nowMs)
    {
        if (!base.IsReady(database, key, nowMs))
        {
            return wait.HasGroup;
        }

        KeyValueEntry entry = database.Find(key);
        StreamView view = database.ReadStream(entry);
        if (!wait.HasGroup)
        {
            return view.Length > 0 && view.LastPresentId > new StreamId(wait.AfterMs, wait.AfterSequence);
        }

        StreamGroup group = view.FindGroup(wait.Group.Span);
        return !group.Exists || (view.Length > 0 && view.LastPresentId > group.LastId)
            || (wait.HasMinIdleMs && GroupReadReplies.HasIdle(database.EditStream(entry), group, nowMs - wait.MinIdleMs));
    }

    private static void ReplyWithWait(CommandContext context, in StreamReadRequest request, StreamId after)
    {
        StreamWait awaited = request.IsForGroup
            ? new() { Group = ByteString.CopyFrom(context.Args[request.GroupArgument]) }
            : new() { AfterMs = after.Ms, AfterSequence = after.Sequence };
        if (request.Claims)
        {
            awaited.MinIdleMs = request.MinIdleMs;
        }

        bool isHistory = request.IsForGroup && after != StreamId.Max;
        if (isHistory || new StreamReadReport(awaited).IsReady(context.Database, context.Args[request.FirstKey], context.NowMs))
        {
            context.Reply.NullBulk();
        }
        else
        {
            context.Reply.Bulk(awaited.ToByteArray());
        }
    }
}
