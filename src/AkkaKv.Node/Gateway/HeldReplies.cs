using System.Text;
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

    /// <summary>Puts an error in the place of each reply; false if that cannot be done, because there are messages among them that nobody asked for.</summary>
    public bool TryReplaceBy(string error)
    {
        var count = 0;
        var scanner = new ReplyScanner();
        var bytes = Output.ToArray();
        for (var position = 0; position < bytes.Length; count++)
        {
            if (bytes[position] == (byte)'>' || scanner.Scan(bytes, ref position) != ParseStatus.Ok)
                return false;
        }

        Output.Clear();
        for (var number = 0; number < count; number++)
            Output.Write(Encoding.UTF8.GetBytes($"-{error}\r\n"));
        return true;
    }
}
