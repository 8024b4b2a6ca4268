using AkkaKv.Protocol;

namespace AkkaKv.Node.Outbound;

/// <summary>The result of a <see cref="RespCall"/>.</summary>
/// <param name="Stage">The last stage that the call reached.</param>
/// <param name="Replies">The raw replies received so far; after <see cref="CallStage.Refused"/>, the error.</param>
/// <param name="Error">The failure to connect, or a <see cref="TimeoutException"/>; otherwise null.</param>
internal sealed record RespOutcome(CallStage Stage, IReadOnlyList<byte[]> Replies, Exception? Error)
{
    /// <summary>Whether the peer may have executed the commands. If false, it has certainly executed none of them.</summary>
    public bool WasSent => Stage >= CallStage.Sending;

    /// <summary>The reply to the last command, or the refusal of the preamble; null if neither has come.</summary>
    public RespValue? Answer => Stage is CallStage.Answered or CallStage.Refused ? Parse(Replies[^1]) : null;

    /// <summary>The value of one of <see cref="Replies"/>; null if it is malformed.</summary>
    public static RespValue? Parse(byte[] reply)
    {
        var position = 0;
        return new ReplyReader().Read(reply, ref position, out var value) == ParseStatus.Ok ? value : null;
    }
}

/// <summary>The stages of a <see cref="RespCall"/>, in their order.</summary>
internal enum CallStage
{
    /// <summary>There is no connection yet.</summary>
    Connecting,

    /// <summary>The preamble is being exchanged.</summary>
    Preamble,

    /// <summary>The peer has answered a command of the preamble with an error. The call ends here.</summary>
    Refused,

    /// <summary>The commands are being sent.</summary>
    Sending,

    /// <summary>All commands are sent, and replies are missing.</summary>
    Receiving,

    /// <summary>All replies have come.</summary>
    Answered,
}
