using AkkaKv.Protocol;

namespace AkkaKv.Client;

/// <summary>The result of a <see cref="RespCall"/>.</summary>
/// <param name="Stage">The last stage that the request to the other server reached.</param>
/// <param name="Replies">The raw replies received so far; after <see cref="RespCallStage.Refused"/>, the error.</param>
/// <param name="Error">The failure to connect, or a <see cref="TimeoutException"/>; otherwise null.</param>
internal sealed record RespCallResult(RespCallStage Stage, IReadOnlyList<byte[]> Replies, Exception? Error)
{
    /// <summary>Whether the other server may have executed the commands of this call. If false, it has certainly executed none of them.</summary>
    public bool WasSent => Stage >= RespCallStage.Sending;

    /// <summary>The other server's reply to the last command, or its error reply to a login or setup command; null if neither has arrived.</summary>
    public RespValue? Answer => Stage is RespCallStage.Answered or RespCallStage.Refused ? Parse(Replies[^1]) : null;

    /// <summary>Parses a raw reply from <see cref="Replies"/>; null if the reply is malformed.</summary>
    public static RespValue? Parse(byte[] reply)
    {
        var position = 0;
        return new ReplyReader().Read(reply, ref position, out var value) == ParseStatus.Ok ? value : null;
    }
}

/// <summary>The stages of a <see cref="RespCall"/>, in their order.</summary>
internal enum RespCallStage
{
    /// <summary>The connection to the other server is not established yet.</summary>
    Connecting,

    /// <summary>The login and setup commands, such as SELECT, are being exchanged.</summary>
    Preamble,

    /// <summary>The remote server has answered a login or setup command with an error, so the request is abandoned.</summary>
    Refused,

    /// <summary>The commands are being sent to the other server.</summary>
    Sending,

    /// <summary>All commands are sent, and some replies have not arrived yet.</summary>
    Receiving,

    /// <summary>All replies from the other server have arrived.</summary>
    Answered,
}
