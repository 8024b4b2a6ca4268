using AkkaKv.Engine.Execution;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Lists;

namespace AkkaKv.Engine.CrossShard;

/// <summary>Tells another shard's master that a command which is blocked there should look at a key again. It consumes nothing.</summary>
/// <param name="type">The type of value that the command waits for.</param>
/// <param name="lengthMin">The length that a list must reach; 0 if any will do.</param>
internal class AwaitedKeyReport(DataType type, long lengthMin = 0) : BlockingCommandHandler
{
    public override DataType Type => type;

    /// <summary>The question is repeated after this long, which ends it if its waiters are gone.</summary>
    public virtual long QuestionMaxMs => 1_000;

    public virtual bool IsReady(Database database, ReadOnlySpan<byte> key, long nowMs) =>
        database.Find(key) is { Exists: true } entry && entry.Type == type && !entry.IsExpired(nowMs) && IsEnough(database, entry);

    public override bool IsEnough(Database database, KeyValueEntry entry) => type != DataType.List || database.ReadList(entry).Count >= lengthMin;

    public override bool Serve(CommandContext context, ReadOnlySpan<byte> key)
    {
        bool isReady = IsReady(context.Database, key, context.NowMs);
        if (isReady)
        {
            context.Reply.Ok();
        }

        return isReady;
    }

    public override bool OnKeyLost(CommandContext context, ReadOnlySpan<byte> key) => Serve(context, key);
}
