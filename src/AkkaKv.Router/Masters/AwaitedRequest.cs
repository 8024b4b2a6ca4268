using AkkaKv.Protocol;

namespace AkkaKv.Router.Masters;

/// <summary>A client's request, as the connection that waits for its reply sees it.</summary>
internal abstract class AwaitedRequest
{
    /// <summary>The number of client requests that this object represents: one, or the size of a group of pipelined requests.</summary>
    public int Count { get; set; } = 1;

    /// <summary>How many RESP values of the request's reply are still to come.</summary>
    public int FramesLeft { get; set; }

    /// <summary>Whether the request is a blocking command, which may wait at the master until the command's timeout.</summary>
    public bool Blocks { get; set; }

    /// <summary>Whether part of the request's reply has already been sent to the client.</summary>
    public bool IsStreaming { get; set; }

    /// <summary>Whether a master has confirmed that this lost write has changed no data, and never will. A publication may have reached subscribers.</summary>
    public bool HadNoEffect { get; set; }

    /// <summary>Whether the request had blocked its master for seconds when its reply was lost.</summary>
    public bool HasBlockedMaster { get; set; }

    /// <summary>When the router has read the client's request, of which this one may be a part.</summary>
    public abstract long ArrivedAtMs { get; }

    /// <summary>Whether the router asks a master what became of the request if its reply is lost.</summary>
    public abstract bool IsRecoverable { get; }

    /// <summary>Whether the request or its transaction has a command that the router does not know.</summary>
    public abstract bool HasUnknownCommand { get; }

    /// <summary>Takes the request's reply. Valid while the request is in flight.</summary>
    public abstract IReplyReceiver Receiver { get; }
}

/// <summary>Takes the replies to one client's requests from the connections to masters.</summary>
internal interface IReplyReceiver
{
    /// <summary>Whether the client is gone, so that nobody needs its replies.</summary>
    bool IsRemoved { get; }

    /// <summary>Whether all earlier requests of the client are answered.</summary>
    bool IsNext(AwaitedRequest request);

    /// <summary>Turns a group into single requests, and returns them in their order.</summary>
    List<AwaitedRequest> Split(AwaitedRequest group);

    /// <summary>Handles a piece of a master's reply.</summary>
    void OnReply(MasterConnection connection, AwaitedRequest request, ReadOnlySpan<byte> piece, bool isComplete, ErrorKind error);

    /// <summary>Handles all replies to a group that <see cref="IsNext"/>. None is an error.</summary>
    void OnGroupReplies(MasterConnection connection, AwaitedRequest group, ReadOnlySpan<byte> replies);

    /// <summary>Forgets the pieces of a reply that have arrived.</summary>
    void ClearReply(AwaitedRequest request);

    /// <summary>Handles a request whose connection has ended before the whole reply arrived.</summary>
    void OnLost(AwaitedRequest request);
}
