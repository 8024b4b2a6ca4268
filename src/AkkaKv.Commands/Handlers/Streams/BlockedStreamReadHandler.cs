using AkkaKv.Engine.Execution;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>
/// A blocked XREAD or XREADGROUP. XREAD waits for entries after the ids resolved when it arrived, XREADGROUP for entries after the group's position when the
/// key becomes ready.
/// </summary>
internal sealed class BlockedStreamReadHandler(StreamReadRequest request, StreamId[] ids) : BlockingCommandHandler
{
    // The COUNT used when a blocked XREAD or XREADGROUP without COUNT is woken, so that reading from an old id does not return the whole stream.
    private const long DefaultCount = 1000;

    public override DataType Type => DataType.Stream;

    public override bool WakesOnKeyLoss => request.IsForGroup;

    public override bool Serve(CommandContext context, ReadOnlySpan<byte> key)
    {
        KeyValueEntry entry = context.LookupQuiet(key);
        StreamView stream = context.Database.ReadStream(entry);
        StreamId behind = ids[NumberOf(context, key)];
        if (request.IsForGroup)
        {
            StreamGroup group = stream.FindGroup(context.Args[request.GroupArgument]);
            if (!group.Exists)
            {
                context.Reply.Error("NOGROUP the consumer group this client was blocked on no longer exists"u8);
                return true;
            }

            behind = group.LastId;
        }

        if (stream.LastId <= behind)
        {
            return false;
        }

        if (context.Reply.RespVersion == 2)
        {
            context.Reply.Array(1);
            context.Reply.Array(2);
        }
        else
        {
            context.Reply.Map(1);
        }

        StreamReadCommands.ReplyStream(context, request, key, entry, behind, isHistory: false, request.Count == 0 ? DefaultCount : request.Count);
        return true;
    }

    public override bool OnKeyLost(CommandContext context, ReadOnlySpan<byte> key)
    {
        context.Reply.Error("UNBLOCKED the stream key no longer exists"u8);
        return true;
    }

    private int NumberOf(CommandContext context, ReadOnlySpan<byte> key)
    {
        int number = 0;
        while (!context.Args[request.FirstKey + number].SequenceEqual(key))
        {
            number++;
        }

        return number;
    }
}
