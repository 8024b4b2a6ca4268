using AkkaKv.Network;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Outbound;

/// <summary>The target, commands and timeout of a <see cref="RespCall"/>.</summary>
/// <param name="Target">Where to connect.</param>
/// <param name="Commands">The commands, which are sent in one go. The call empties the buffer, whatever its outcome.</param>
/// <param name="ReplyCount">The number of replies to expect.</param>
/// <param name="Timeout">The time limit; see <see cref="TimeoutKind"/>.</param>
internal sealed record RespRequest(ConnectRequest Target, OutputBuffer Commands, int ReplyCount, TimeSpan Timeout)
{
    /// <summary>AUTH commands, which are tried until one is accepted. If none is, the call ends as after a refused preamble.</summary>
    public IReadOnlyList<string[]> Logins { get; init; } = [];

    /// <summary>
    /// Commands such as SELECT that are sent one by one after the login. If one is refused, nothing more is sent, because later commands would have a different
    /// meaning.
    /// </summary>
    public IReadOnlyList<string[]> Preamble { get; init; } = [];

    /// <summary>The period that <see cref="Timeout"/> applies to.</summary>
    public TimeoutKind TimeoutKind { get; init; }

    /// <summary>If set, each line shorter than this counts as a reply, as for MIGRATE in Redis. Otherwise replies are RESP values.</summary>
    public int? LineLengthMax { get; init; }

    /// <summary>Counts the call's bytes; optional.</summary>
    public TrafficCounters? Traffic { get; init; }

    /// <summary>A request that sends these commands in one go.</summary>
    public static RespRequest Of(ConnectRequest target, TimeSpan timeout, params string[][] commands)
    {
        var output = new OutputBuffer();
        foreach (var command in commands)
        {
            RequestWriter.Write(output, command);
        }

        return new RespRequest(target, output, commands.Length, timeout);
    }
}

/// <summary>The period that the timeout of a <see cref="RespRequest"/> applies to.</summary>
internal enum TimeoutKind
{
    /// <summary>The time from the connection to the last reply. Connecting has limits of its own.</summary>
    AfterConnecting,

    /// <summary>The whole call.</summary>
    WholeCall,

    /// <summary>The time for which no byte is sent or received on the connection.</summary>
    Silence,
}
