using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Routing;

namespace AkkaKv.Tests.Router;

/// <summary>Both sides of a <see cref="RouterSession"/>: a client and its master, played by the test.</summary>
internal sealed class RouterSides : IRouterEffects
{
    /// <summary>The answer to a request that was sent and not answered.</summary>
    public const string UnknownOutcome =
        "-UNKNOWNOUTCOME The connection to the master was lost before it answered; the command may or may not have been executed\r\n";

    /// <summary>The answer to a request that cannot be repeated in order.</summary>
    public const string Overtaken = "-TRYAGAIN The master was unavailable and a later command may have taken effect; this command was not executed\r\n";

    /// <summary>The number that the router gives its client.</summary>
    public const long ClientId = 77;

    private readonly StringBuilder _toClient = new();
    private readonly StringBuilder _toUpstream = new();

    public RouterSides() => Session = new RouterSession(this, RouterLimits.Default, ClientId);

    public RouterSession Session { get; }

    /// <summary>The time at which replies arrive.</summary>
    public long Now { get; set; }

    public int ConnectsWanted { get; private set; }

    public bool UpstreamClosed { get; private set; }

    public bool ClientClosed { get; private set; }

    /// <summary>A request as an array, the form in which the master gets every one.</summary>
    public static string Request(params string[] arguments) =>
        $"*{arguments.Length}\r\n" + string.Concat(arguments.Select(a => $"${a.Length}\r\n{a}\r\n"));

    /// <summary>A master of ours is connected: it takes the client's number, of which the tests see nothing, and accepts whatever it is told about the client.</summary>
    public void Connect()
    {
        ConnectOnly();
        FromUpstream("+OK\r\n");
    }

    /// <summary>A master is connected, and has not said whether it takes the client's number.</summary>
    public void ConnectOnly()
    {
        var before = _toUpstream.Length;
        Session.UpstreamConnected();
        var introduction = Request("CLIENT", "ROUTED", $"{ClientId}");
        Assert.StartsWith(introduction, _toUpstream.ToString(before, _toUpstream.Length - before), StringComparison.Ordinal);
        _toUpstream.Remove(before, introduction.Length);
    }

    public void FromClient(string text)
    {
        var bytes = Encoding.Latin1.GetBytes(text);
        Session.ClientInput(bytes, 0, bytes.Length, Now);
    }

    public void FromUpstream(string text) =>
        Assert.InRange(Session.UpstreamInput(Encoding.Latin1.GetBytes(text), Now), 1, text.Length);

    public void FromUpstreamByteByByte(string text)
    {
        var pending = new List<byte>();
        foreach (var b in Encoding.Latin1.GetBytes(text))
        {
            pending.Add(b);
            pending.RemoveRange(0, Session.UpstreamInput(pending.ToArray(), Now));
        }
        Assert.Empty(pending);
    }

    public string ToClient() => Take(_toClient);

    public string ToUpstream() => Take(_toUpstream);

    public void SendToClient(OutputBuffer bytes) => Append(_toClient, bytes);

    public void SendToUpstream(OutputBuffer bytes) => Append(_toUpstream, bytes);

    public void ConnectUpstream() => ConnectsWanted++;

    public void DisconnectUpstream() => UpstreamClosed = true;

    public void CloseClient() => ClientClosed = true;

    private static void Append(StringBuilder text, OutputBuffer bytes)
    {
        text.Append(Encoding.Latin1.GetString(bytes.ToArray()));
        bytes.Clear();
    }

    private static string Take(StringBuilder text)
    {
        var taken = text.ToString();
        text.Clear();
        return taken;
    }
}
