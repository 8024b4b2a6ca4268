using AkkaKv.Network;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Outbound;

/// <summary>What a <see cref="RespCall"/> sends, and how long it waits.</summary>
/// <param name="Target">Where to connect.</param>
/// <param name="Commands">The commands, which are sent in one go. The call empties the buffer, whatever its outcome.</param>
/// <param name="ReplyCount">How many replies they get.</param>
/// <param name="Timeout">The time limit; see <see cref="TimeoutKind"/>.</param>
internal sealed record RespRequest(ConnectRequest Target, OutputBuffer Commands, int ReplyCount, TimeSpan Timeout)
{
    /// <summary>AUTH commands, which are tried until one is accepted. If none is, the call ends as after a refused preamble.</summary>
    public IReadOnlyList<string[]> Logins { get; init; } = [];

    /// <summary>Commands such as SELECT that follow the login, one by one. Nothing follows a refused one, because it would mean something else.</summary>
    public IReadOnlyList<string[]> Preamble { get; init; } = [];

    /// <summary>What <see cref="Timeout"/> limits.</summary>
    public TimeoutKind TimeoutKind { get; init; }

    /// <summary>If set, each line shorter than this counts as a reply, as for MIGRATE in Redis. Otherwise replies are RESP values.</summary>
    public int? LineLengthMax { get; init; }

    /// <summary>Where the bytes are counted, if anywhere.</summary>
    public TrafficCounters? Traffic { get; init; }

    /// <summary>A request that sends these commands in one go.</summary>
    public static RespRequest Of(ConnectRequest target, TimeSpan timeout, params string[][] commands)
    {
        var output = new OutputBuffer();
        foreach (var command in commands)
            RequestWriter.Write(output, command);
        return new RespRequest(target, output, commands.Length, timeout);
    }
}

/// <summary>What the timeout of a <see cref="RespRequest"/> limits.</summary>
internal enum TimeoutKind
{
    /// <summary>The time from the connection to the last reply. Connecting has limits of its own.</summary>
    AfterConnecting,

    /// <summary>The whole call.</summary>
    WholeCall,

    /// <summary>The time for which no byte is sent or received on the connection.</summary>
    Silence,
}
