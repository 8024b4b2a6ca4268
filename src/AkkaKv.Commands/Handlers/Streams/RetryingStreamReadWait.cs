using AkkaKv.Commands.Execution;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>XREAD or XREADGROUP that waits as it does since Redis 7.2: when a key is ready the whole command runs again, with its usual errors.</summary>
internal sealed class RetryingStreamReadWait(StreamReadRequest request, StreamId[] ids) : BlockingCommandHandler
{
    public override DataType Type => DataType.Stream;

    public override bool WakesOnKeyLoss => request.IsForGroup;

    public override bool Serve(CommandContext context, ReadOnlySpan<byte> key) =>
        !request.TryReadIds(context, ids, hasWaited: true) || StreamReadCommands.TryReply(context, request, ids);

    public override bool OnKeyLost(CommandContext context, ReadOnlySpan<byte> key) => Serve(context, key);
}
