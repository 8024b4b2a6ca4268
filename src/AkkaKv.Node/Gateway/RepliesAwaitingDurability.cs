using AkkaKv.Protocol;

namespace AkkaKv.Node.Gateway;

/// <summary>
/// One client connection's replies that wait until the writes they depend on are durable. The connection reads no new requests meanwhile, so it has at most one
/// batch of waiting replies.
/// </summary>
internal sealed class RepliesAwaitingDurability
{
    /// <summary>What a client connection does next, once the replies that were waiting for durability have been sent.</summary>
    internal enum ConnectionActionAfterReplies
    {
        /// <summary>Continue executing the rest of the client's batch of requests.</summary>
        GoOn,

        /// <summary>Receive the client's next requests.</summary>
        Receive,

        /// <summary>Close the client's connection.</summary>
        Close,
    }

    /// <summary>The buffer with the replies that wait for durability.</summary>
    public OutputBuffer Output { get; } = new();

    /// <summary>Whether any replies are waiting for their writes to become durable.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>What the connection does next, once the replies that wait for durability have been sent.</summary>
    public ConnectionActionAfterReplies NextAction { get; set; }

    /// <summary>Starts holding the given replies until their writes are durable.</summary>
    public void Begin(OutputBuffer output)
    {
        output.MoveTo(Output);
        IsWaiting = true;
        NextAction = ConnectionActionAfterReplies.GoOn;
    }

    /// <summary>Stops holding the replies, and returns the connection's next step.</summary>
    public ConnectionActionAfterReplies End()
    {
        IsWaiting = false;
        return NextAction;
    }

    /// <summary>Discards the replies that wait for durability, and makes closing the connection its next action.</summary>
    public void Drop()
    {
        Output.Clear();
        NextAction = ConnectionActionAfterReplies.Close;
    }
}
