using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>What a <see cref="CallPlan"/> needs of the coordinator's own shard.</summary>
internal interface ICoordinatorSteps
{
    /// <summary>The coordinator's shard.</summary>
    string Shard { get; }

    /// <summary>The name of a key of the coordinator that does not exist.</summary>
    byte[] AbsentKey { get; }

    /// <summary>The reply to a probe. One for this shard runs now, and so sees the transaction's earlier writes.</summary>
    byte[] Read(ShardCommand probe);

    /// <summary>Whether so many more bytes of stored values may go to other shards.</summary>
    bool HasRoomFor(long bytes);
}

/// <summary>What a <see cref="CallPlan"/> does with the commands that it makes: for a whole round, or for one call of a script.</summary>
internal interface IPlanSteps : ICoordinatorSteps
{
    /// <summary>Has a command run at its shard. Returns the part that has its reply, which <see cref="AddReply"/> must name.</summary>
    int Run(ShardCommand command);

    /// <summary>As <see cref="Run"/>, for a reply that is known.</summary>
    int Keep(ReadOnlySpan<byte> reply);

    /// <summary>Appends to the request's reply what the next replies of the given parts merge into.</summary>
    ReplyPiece AddReply(PieceKind merge, params IEnumerable<int> sources);
}

/// <summary>Shorthands for <see cref="IPlanSteps"/>.</summary>
internal static class PlanStepShorthands
{
    /// <inheritdoc cref="ICoordinatorSteps.Read"/>
    public static RespValue ReadValue(this IPlanSteps steps, ShardCommand probe) => Parse(steps.Read(probe));

    /// <summary>Appends bytes to the request's reply.</summary>
    public static void AddKnownReply(this IPlanSteps steps, ReadOnlySpan<byte> reply) => steps.AddReply(PieceKind.First, steps.Keep(reply));

    public static RespValue Parse(byte[] reply)
    {
        int position = 0;
        new ReplyReader { BulkLengthMax = int.MaxValue }.Read(reply, ref position, out RespValue value);
        return value;
    }
}
