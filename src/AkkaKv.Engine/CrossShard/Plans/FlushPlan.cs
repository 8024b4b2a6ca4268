using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>FLUSHDB or FLUSHALL in a transaction or script, which every shard executes. The round must have locked all keys against reads and writes.</summary>
internal sealed class FlushPlan(ClientCommand command, IEnumerable<string> shards) : CallPlan
{
    private readonly List<ShardCommand> _commands = [.. shards.Select(shard => new ShardCommand(shard, command.Words, command))];

    public override void Issue(IPlanSteps decision) => decision.AddReply(PieceKind.First, _commands.ConvertAll(decision.Run));
}
