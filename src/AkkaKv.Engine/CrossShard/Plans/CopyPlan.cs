using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>
/// The general way, for commands that combine whole values, for scripts, and for transactions whose commands depend on each other: the other shards' keys
/// are copied to the coordinator, the commands run there, and the changed values are written back. Its cost grows with the size of those values.
/// </summary>
internal sealed class CopyPlan : CommandPlan
{
    /// <summary>The most bytes of values that a request may fetch from other shards.</summary>
    public const long BytesMax = 256 * 1024 * 1024;

    private readonly List<ClientCommand> _commands;
    private readonly string _self;
    private readonly HashSet<int> _databases;
    private readonly List<Copy> _copies = [];

    public CopyPlan(List<ClientCommand> commands, string self, int databaseCount)
    {
        (_commands, _self) = (commands, self);
        _databases = [.. commands.SelectMany(DatabasesOf).Where(database => database >= 0 && database < databaseCount).Select(database => (int)database)];
        foreach (var uses in commands.SelectMany(command => command.Keys).Where(key => key.Shard != self).GroupBy(key => Encoding.Latin1.GetString(key.Name)))
        {
            CommandKey key = uses.First() with { IsWritten = uses.Any(use => use.IsWritten) };
            _copies.AddRange(_databases.Select(database =>
                new Copy(key, Make(key.Shard, database, "DUMP", key.Name), Make(key.Shard, database, "PEXPIRETIME", key.Name))));
        }

        Probes.AddRange(_copies.SelectMany(copy => new[] { copy.Value, copy.Expiry }));
    }

    public override void Decide(RoundDecision decision)
    {
        if (_copies.Sum(copy => (long)decision.Read(copy.Value).Length) > BytesMax)
        {
            _commands.ForEach(_ => decision.AddKnownReply("-CROSSSLOT The keys on other shards exceed 256 MB; give the keys a common hash tag\r\n"u8));
            return;
        }

        var names = new KeyCopies(decision, _databases);
        decision.Use(names);
        try
        {
            _copies.ForEach(copy => Restore(decision, copy, names.Add(copy.Key.Name)));
            foreach (ClientCommand command in _commands)
            {
                // A script gets the real names, and each of its calls is translated.
                OwnedRequestArguments arguments = command.Arguments;
                OwnedRequestArguments? translated = command.IsScript ? null : names.Translate(command.Row, arguments.View);
                decision.AddKnownReply(command.Denial ?? names.TranslateBack(decision.RunInSession(translated ?? arguments)));
            }

            _copies.FindAll(copy => copy.Key.IsWritten).ForEach(copy => WriteBack(decision, copy, names.Add(copy.Key.Name)));
        }
        finally
        {
            _copies.ForEach(copy => RunHere(decision, copy, "UNLINK", names.Add(copy.Key.Name)));
            decision.Use(null);
        }
    }

    private static IEnumerable<long> DatabasesOf(ClientCommand command) =>
        ClientCommand.OtherDatabasesOf(command.Row, command.Words).Prepend(command.Database);

    private static byte[][] RestoreArguments(byte[] key, RespValue value, RespValue expiry) =>
        [key, ClientCommand.Word(Math.Max(0, expiry.Integer)), value.Bytes, ClientCommand.Word("REPLACE"), ClientCommand.Word("ABSTTL")];

    private ShardCommand Make(string shard, int database, string name, params byte[][] arguments) =>
        new(shard, [ClientCommand.Word(name), .. arguments], _commands[0]) { Database = database };

    private RespValue RunHere(RoundDecision decision, Copy copy, string name, params byte[][] arguments) =>
        decision.ReadValue(Make(_self, copy.Value.Database, name, arguments));

    private void Restore(RoundDecision decision, Copy copy, byte[] name)
    {
        if (decision.ReadValue(copy.Value) is { IsNull: false } value)
        {
            RunHere(decision, copy, "RESTORE", RestoreArguments(name, value, decision.ReadValue(copy.Expiry)));
        }
    }

    private void WriteBack(RoundDecision decision, Copy copy, byte[] name)
    {
        (RespValue value, RespValue expiry) = (RunHere(decision, copy, "DUMP", name), RunHere(decision, copy, "PEXPIRETIME", name));
        if (value.Bytes.AsSpan().SequenceEqual(decision.ReadValue(copy.Value).Bytes) && expiry.Integer == decision.ReadValue(copy.Expiry).Integer)
        {
            return;
        }

        (string shard, int database) = (copy.Key.Shard, copy.Value.Database);
        ShardCommand write = value.IsNull
            ? Make(shard, database, "DEL", copy.Key.Name)
            : Make(shard, database, "RESTORE", RestoreArguments(copy.Key.Name, value, expiry));
        decision.AddReply(PieceKind.Ignored, decision.Run(write));
    }

    /// <summary>A key of another shard in one database, with the probes that fetch it.</summary>
    private sealed record Copy(CommandKey Key, ShardCommand Value, ShardCommand Expiry);
}
