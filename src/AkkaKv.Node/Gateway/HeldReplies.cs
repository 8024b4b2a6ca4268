using AkkaKv.Protocol;

namespace AkkaKv.Node.Gateway;

/// <summary>Replies of one connection that wait until what they are about is safe. The connection receives nothing meanwhile, so that there is one such group at a time.</summary>
internal sealed class HeldReplies
{
    /// <summary>What the connection does when they are sent.</summary>
    internal enum Next
    {
        /// <summary>What it did anyway: its batch is not done.</summary>
        GoOn,

        /// <summary>It receives the next requests.</summary>
        Receive,

        /// <summary>It closes.</summary>
        Close,
    }

    /// <summary>The replies.</summary>
    public OutputBuffer Output { get; } = new();

    /// <summary>Whether there are some.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>What comes after them.</summary>
    public Next Then { get; set; }

    /// <summary>Takes over what is to wait.</summary>
    public void Begin(OutputBuffer output)
    {
        output.MoveTo(Output);
        IsWaiting = true;
        Then = Next.GoOn;
    }

    /// <summary>The wait is over; returns what comes after it.</summary>
    public Next End()
    {
        IsWaiting = false;
        return Then;
    }

    /// <summary>The connection ends without them.</summary>
    public void Drop()
    {
        Output.Clear();
        Then = Next.Close;
    }
}
