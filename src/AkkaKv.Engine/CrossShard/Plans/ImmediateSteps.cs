using System.Buffers;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>Runs a <see cref="CallPlan"/> for one call of a <see cref="TentativeRun"/>, which needs the reply before it can go on.</summary>
/// <param name="decision">Runs the commands for this shard.</param>
/// <param name="call">Returns the reply of another shard; null if it is not known yet.</param>
internal sealed class ImmediateSteps(ICoordinatorSteps decision, Func<ShardCommand, byte[]?> call) : IPlanSteps
{
    private readonly List<byte[]?> _replies = [];
    private readonly List<ReplyPiece> _pieces = [];

    public string Shard => decision.Shard;

    public byte[] AbsentKey => decision.AbsentKey;

    /// <summary>Returns the command's reply; null if it depends on one that is not known yet.</summary>
    public byte[]? TryRun(CallPlan plan)
    {
        List<ShardCommand> probes = plan.Probes.FindAll(probe => probe.Shard != Shard);
        probes.ForEach(probe => probe.Reply = call(probe));
        if (probes.Exists(probe => probe.Reply is null))
        {
            return null;
        }

        plan.Issue(this);
        if (_replies.Contains(null))
        {
            return null;
        }

        var reply = new ArrayBufferWriter<byte>();
        _pieces.ForEach(piece => ReplyPieces.Merge(piece, [.. piece.Parts.Select(part => _replies[part]!)], reply));
        return reply.WrittenSpan.ToArray();
    }

    public byte[] Read(ShardCommand probe) => decision.Read(probe);

    public bool HasRoomFor(long bytes) => decision.HasRoomFor(bytes);

    public int Run(ShardCommand command) => Add(command.Shard == Shard ? Read(command) : call(command));

    public int Keep(ReadOnlySpan<byte> reply) => Add(reply.ToArray());

    public ReplyPiece AddReply(PieceKind merge, params IEnumerable<int> sources)
    {
        _pieces.Add(new ReplyPiece { Kind = merge, Parts = { sources } });
        return _pieces[^1];
    }

    private int Add(byte[]? reply)
    {
        _replies.Add(reply);
        return _replies.Count - 1;
    }
}
