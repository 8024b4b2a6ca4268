using System.Text;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>
/// The way for commands that combine whole values: the other shards' keys are copied to the coordinator, the commands run there, and the changed values are
/// written back. Its cost grows with the size of those values.
/// </summary>
/// <remarks>A value is written back by RESTORE or DEL, and may get a more compact encoding by that.</remarks>
internal class CopyPlan : CommandPlan
{
    /// <summary>The most bytes of values that a request may fetch from other shards, and the most that it may send to them.</summary>
    public const long BytesMax = 256 * 1024 * 1024;

    private readonly string _self;
    private readonly List<Copy> _copies = [];

    /// <param name="commands">The commands, in their order.</param>
    /// <param name="keys">The keys that they use.</param>
    /// <param name="databases">The databases in which they do so.</param>
    /// <param name="self">The coordinator's shard.</param>
    public CopyPlan(List<ClientCommand> commands, IEnumerable<CommandKey> keys, HashSet<int> databases, string self)
    {
        (Commands, Databases, _self) = (commands, databases, self);
        foreach (var uses in keys.Where(key => key.Shard != self).GroupBy(key => Encoding.Latin1.GetString(key.Name)))
        {
            AddCopies(uses.First() with { IsWritten = uses.Any(use => use.IsWritten) });
        }

        Probes.AddRange(_copies.SelectMany(copy => new[] { copy.Value, copy.Expiry }));
    }

    public List<ClientCommand> Commands { get; }

    protected HashSet<int> Databases { get; }

    public override void Decide(RoundDecision decision)
    {
        if (FindRefusal(decision) is { } refusal)
        {
            Commands.ForEach(_ => decision.AddKnownReply(refusal));
            return;
        }

        WithCopies(decision, names =>
        {
            List<byte[]> replies = [];
            foreach (ClientCommand command in Commands)
            {
                OwnedRequestArguments arguments = command.Arguments;
                replies.Add(command.Denial ?? names.TranslateBack(decision.RunInSession(names.Translate(command.Row, arguments.View) ?? arguments)).ToArray());
            }

            // A command that only concerns the session, such as SELECT, is not undone.
            bool isCommitted = TryCommit(decision, names, calls: []);
            foreach ((ClientCommand command, byte[] reply) in Commands.Zip(replies))
            {
                decision.AddKnownReply(isCommitted || command is { Keys.Count: 0, Row.Publishes: false } ? reply : TooLargeToSend);
            }
        });
    }

    /// <summary>The error if too many bytes would travel; otherwise null.</summary>
    protected byte[]? FindRefusal(RoundDecision decision) => _copies.Sum(copy => (long)decision.Read(copy.Value).Length) > BytesMax
        ? "-CROSSSLOT The keys on other shards exceed 256 MB; give the keys a common hash tag\r\n"u8.ToArray()
        : decision.HasRoomFor(Commands.Sum(command => BytesSentWhole(decision, command))) ? null : TooLargeToSend.ToArray();

    /// <summary>Makes the copies, and removes them after <paramref name="run"/>. Everything is undone unless that has committed.</summary>
    protected void WithCopies(RoundDecision decision, Action<KeyCopies> run)
    {
        var names = new KeyCopies(decision.Record);
        decision.BeginTentative(names);
        try
        {
            _copies.ForEach(copy => Restore(decision, copy, names));
            run(names);
        }
        finally
        {
            foreach (byte[] name in names.All)
            {
                Array.ForEach([.. Databases], database => decision.Read(Make(_self, database, "UNLINK", name)));
            }

            decision.EndTentative();
        }
    }

    private void AddCopies(CommandKey key) => _copies.AddRange(Databases.Select(database =>
        new Copy(key, Make(key.Shard, database, "DUMP", key.Name), Make(key.Shard, database, "PEXPIRETIME", key.Name))));

    /// <summary>
    /// Commits the run, with its <paramref name="calls"/> to other shards, and makes their keys like the copies. Returns false instead if that is too much.
    /// </summary>
    protected bool TryCommit(RoundDecision decision, KeyCopies names, IEnumerable<ShardCommand> calls)
    {
        List<ShardCommand> writes = [.. calls, .. _copies.Where(copy => copy.Key.IsWritten).SelectMany(copy => FindWrites(decision, copy, names))];
        if (!decision.HasRoomFor(writes.Sum(RoundDecision.BytesOf)))
        {
            return false;
        }

        decision.Commit();
        writes.ForEach(write => decision.AddReply(PieceKind.Ignored, decision.Run(write)));
        return true;
    }

    protected void RefuseAsTooLarge(RoundDecision decision) => Commands.ForEach(_ => decision.AddKnownReply(TooLargeToSend));

    /// <summary>
    /// The memory of this shard's values that a command puts whole into a key of another shard. It is checked in advance, which spares a huge dump.
    /// </summary>
    private long BytesSentWhole(RoundDecision decision, ClientCommand command)
    {
        int destination = command.Row.Name switch
        {
            "rename" or "renamenx" or "copy" => 2,
            "sunionstore" or "zunionstore" => 1,
            _ => 0,
        };
        return command.Keys.Exists(key => key.Position == destination && key.Shard != _self)
            ? command.Keys.Where(key => key.Shard == _self).Sum(key => decision.MemoryOf(command.Database, key.Name))
            : 0;
    }

    private static byte[][] RestoreArguments(byte[] key, RespValue value, long expiry) =>
        [key, ClientCommand.Word(Math.Max(0, expiry)), value.Bytes, ClientCommand.Word("REPLACE"), ClientCommand.Word("ABSTTL")];

    /// <summary>Moves a reply of PEXPIRETIME to another clock, so that the key has as long to live there.</summary>
    private static long Shift(long expiry, long byMs) => expiry < 0 ? expiry : (long)Int128.Clamp((Int128)expiry + byMs, 1, long.MaxValue);

    private static long ExpiryHere(RoundDecision decision, Copy copy) => Shift(decision.ReadValue(copy.Expiry).Integer, -decision.LeadOf(copy.Key.Shard));

    private ShardCommand Make(string shard, int database, string name, params byte[][] arguments) =>
        new(shard, [ClientCommand.Word(name), .. arguments], Commands[0]) { Database = database };

    private RespValue RunHere(RoundDecision decision, Copy copy, string name, params byte[][] arguments) =>
        decision.ReadValue(Make(_self, copy.Value.Database, name, arguments));

    private void Restore(RoundDecision decision, Copy copy, KeyCopies names)
    {
        byte[] name = names.Add(copy.Key.Name);
        if (decision.ReadValue(copy.Value) is { IsNull: false } value)
        {
            decision.RunBySlowerClock(copy.Key.Shard, () =>
            {
                RunHere(decision, copy, "RESTORE", RestoreArguments(name, value, ExpiryHere(decision, copy)));
                ShiftFields(decision, copy, name, -decision.LeadOf(copy.Key.Shard));
            });
            names.Touched.Remove(KeyCopies.IdOf(copy.Value.Database, name));
            names.Events.Remove(KeyCopies.IdOf(copy.Value.Database, name));
        }
    }

    /// <summary>Moves the deadlines of a hash's fields to another clock. Unlike the key's own, they travel inside its dump.</summary>
    private void ShiftFields(RoundDecision decision, Copy copy, byte[] name, long byMs)
    {
        if (byMs == 0 || RunHere(decision, copy, "TYPE", name).Text != "hash")
        {
            return;
        }

        byte[][] fields = [.. RunHere(decision, copy, "HKEYS", name).Items.Select(field => field.Bytes)];
        IEnumerable<long> deadlines = RunHere(decision, copy, "HPEXPIRETIME", [name, .. Counted(fields)]).Items.Select(deadline => deadline.Integer);
        foreach (var same in fields.Zip(deadlines).Where(field => field.Second >= 0).GroupBy(field => field.Second, field => field.First))
        {
            RunHere(decision, copy, "HPEXPIREAT", [name, ClientCommand.Word(Shift(same.Key, byMs)), .. Counted([.. same])]);
        }

        static byte[][] Counted(byte[][] names) => [ClientCommand.Word("FIELDS"), ClientCommand.Word(names.Length), .. names];
    }

    private RespValue DumpForOwner(RoundDecision decision, Copy copy, byte[] name)
    {
        RespValue value = RespValue.Null;
        decision.RunBySlowerClock(copy.Key.Shard, () =>
        {
            ShiftFields(decision, copy, name, decision.LeadOf(copy.Key.Shard));
            value = RunHere(decision, copy, "DUMP", name);
        });
        return value;
    }

    /// <summary>The commands that make a key like its copy. One that was written is written even if it ends as it began, because WATCH must notice.</summary>
    private ShardCommand[] FindWrites(RoundDecision decision, Copy copy, KeyCopies names)
    {
        (string shard, int database, byte[] key, byte[] name) = (copy.Key.Shard, copy.Value.Database, copy.Key.Name, names.Add(copy.Key.Name));
        bool isTouched = names.Touched.Contains(KeyCopies.IdOf(database, name));
        if (!isTouched && !names.WasGivenToWrite(name))
        {
            return [];
        }

        long expiry = RunHere(decision, copy, "PEXPIRETIME", name).Integer;
        EventNames events = names.Events.GetValueOrDefault(KeyCopies.IdOf(database, name))?.Clone() ?? new();
        (RespValue value, long formerExpiry) = (DumpForOwner(decision, copy, name), ExpiryHere(decision, copy));
        bool exists = expiry >= -1 && !value.IsNull;

        // Some writes touch no key, such as those to consumer groups.
        if (!isTouched && expiry == formerExpiry && value.Bytes.AsSpan().SequenceEqual(decision.ReadValue(copy.Value).Bytes))
        {
            return [];
        }

        ShardCommand[] writes = exists ? [Make(shard, database, "RESTORE", RestoreArguments(key, value, Shift(expiry, decision.LeadOf(shard))))]
            : formerExpiry >= -1 ? [Make(shard, database, "DEL", key)]
            : [Make(shard, database, "SET", key, []), Make(shard, database, "DEL", key)];
        Array.ForEach(writes, write => write.Events = new EventNames());
        writes[^1].Events = events;
        return writes;
    }

    /// <summary>A key in one database, with the reads that fetch it.</summary>
    private sealed record Copy(CommandKey Key, ShardCommand Value, ShardCommand Expiry);
}
