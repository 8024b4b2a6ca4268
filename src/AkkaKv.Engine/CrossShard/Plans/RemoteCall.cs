using AkkaKv.Protocol;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>A command that a run has made at another shard, and the reply that a probe has got for it.</summary>
internal sealed class RemoteCall(int id, ShardCommand command, bool writes)
{
    // A script's session has changed by the time that the command is sent.
    private readonly int _respVersion = command.Session.Reply.RespVersion;
    private readonly bool _isNoTouch = command.Session.IsNoTouch;
    private ShardCommand? _probe;

    public int Id => id;

    public string Shard => command.Shard;

    public bool Writes => writes;

    /// <summary>Null until the shard has answered.</summary>
    public byte[]? Reply => _probe?.Reply;

    /// <summary>Whether a run has got <see cref="Reply"/>.</summary>
    public bool IsUsed { get; set; }

    public void ForgetReply() => (_probe, IsUsed) = (null, false);

    /// <summary>The probe that gets the reply; for a write that has one, a probe that only repeats the write. Only the commit counts as its access.</summary>
    public ShardCommand ToProbe() => Reply is null ? _probe = Make(command.Words, writes || _isNoTouch) : Repeat(isNoTouch: true);

    public ShardCommand ToCommit() => Repeat(_isNoTouch);

    /// <summary>With the same keys and time, each write does the same again, except SPOP.</summary>
    private ShardCommand Repeat(bool isNoTouch) => command.Source.Row.Name == "spop" && MembersOf(PlanStepShorthands.Parse(Reply!)) is [_, ..] members
        ? Make([ClientCommand.Word("SREM"), command.Words[1], .. members], isNoTouch, isPop: true)
        : Make(command.Words, isNoTouch);

    private static byte[][] MembersOf(RespValue popped) => popped.Kind == RespKind.Bulk ? [popped.Bytes] : [.. popped.Items.Select(item => item.Bytes)];

    private ShardCommand Make(IReadOnlyList<byte[]> words, bool isNoTouch, bool isPop = false) =>
        new(command.Shard, words, command.Source)
        {
            Database = command.Database,
            RespVersion = _respVersion,
            IsNoTouch = isNoTouch,
            IsPop = isPop,
            Events = command.Events,
            Series = command.Series,
        };
}
