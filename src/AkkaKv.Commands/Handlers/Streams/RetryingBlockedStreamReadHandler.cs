using AkkaKv.Engine.Execution;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>
/// Handles a blocked XREAD or XREADGROUP as Redis 7.2 and later do: when a key becomes ready, the whole command runs again and may fail with any of its usual
/// errors.
/// </summary>
internal sealed class RetryingBlockedStreamReadHandler(StreamReadRequest request, StreamId[] ids) : BlockingCommandHandler
{
    public override DataType Type => DataType.Stream;

    public override bool WakesOnKeyLoss => request.IsForGroup;

    public override bool Serve(CommandContext context, ReadOnlySpan<byte> key) =>
        !request.TryReadIds(context, ids, hasWaited: true) || StreamReadCommands.TryReply(context, request, ids);

    public override bool OnKeyLost(CommandContext context, ReadOnlySpan<byte> key) => Serve(context, key);
}
