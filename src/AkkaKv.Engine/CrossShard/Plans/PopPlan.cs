using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>A pop from the first of several lists or sorted sets that exists: BLPOP, BZPOPMIN, LMPOP and their like.</summary>
internal sealed class PopPlan : CallPlan
{
    private readonly ClientCommand _command;

    public PopPlan(ClientCommand command)
    {
        _command = command;
        Probes.AddRange(command.Keys.Select(key => command.On(key, "EXISTS")));
        TimeoutSeconds = command.Row.Name[0] == 'b' ? ReadTimeout(command.Words[IsCounted ? 1 : ^1]) : null;
    }

    private bool IsCounted => _command.Row.Name.EndsWith("mpop", StringComparison.Ordinal);

    /// <summary>A command that ends with a key is malformed, and would get another error with fewer keys.</summary>
    public static bool Applies(ClientCommand command) =>
        command.Row.Name is "blpop" or "brpop" or "bzpopmin" or "bzpopmax" or "lmpop" or "blmpop" or "zmpop" or "bzmpop"
        && command.Keys[^1].Position < command.Words.Count - 1;

    /// <summary>If the first key is here, exists and is not locked, the others do not matter. Returns the command for that key alone; otherwise null.</summary>
    public OwnedRequestArguments? FindShortcut(KeyValueStore store, ShardScope scope, KeyLocks locks, long nowMs)
    {
        CommandKey first = _command.Keys[0];
        return first.Shard == scope.Cluster!.ShardName && store[_command.Database].Find(first.Name) is { Exists: true } entry && !entry.IsExpired(nowMs)
            && locks.StateOf(first.Name, writes: true) == LockState.Free
            ? new OwnedRequestArguments([.. WithOnly(first)])
            : null;
    }

    public override IEnumerable<AwaitRequest>? FindAwaited(IPlanSteps decision) =>
        FindFirst(decision) is null && FindSyntaxError(decision, _command, WithOnly(_command.Keys[0]), _command.Keys[0].Position) is null
            ? _command.Keys.Select(key => new AwaitRequest
            {
                Key = ByteString.CopyFrom(key.Name),
                Database = _command.Database,
                IsSortedSet = _command.Row.Name.Contains('z', StringComparison.Ordinal),
            })
            : null;

    public override void Issue(IPlanSteps decision)
    {
        CommandKey key = FindFirst(decision) ?? _command.Keys[0];
        decision.AddReply(PieceKind.First, decision.Run(new ShardCommand(key.Shard, WithOnly(key), _command)));
    }

    private CommandKey? FindFirst(IPlanSteps decision) => _command.Keys.Where((_, index) => decision.ReadValue(Probes[index]).Integer > 0).FirstOrDefault();

    private List<byte[]> WithOnly(CommandKey key)
    {
        (List<byte[]> words, int first) = (_command.Words, _command.Keys[0].Position);
        List<byte[]> head = IsCounted ? [.. words[..(first - 1)], ClientCommand.Word(1)] : words[..first];
        return [.. head, key.Name, .. words[(_command.Keys[^1].Position + 1)..]];
    }
}
