using AkkaKv.Network;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Outbound;

/// <summary>The target, commands and timeout of a <see cref="RespCall"/>.</summary>
/// <param name="Target">The server to connect to.</param>
/// <param name="Commands">The commands, which are sent in one go. The call empties the buffer, whatever its outcome.</param>
/// <param name="ReplyCount">The number of replies to expect.</param>
/// <param name="Timeout">The call's time limit; <see cref="TimeoutKind"/> says which period it covers.</param>
internal sealed record RespRequest(ConnectRequest Target, OutputBuffer Commands, int ReplyCount, TimeSpan Timeout)
{
    /// <summary>AUTH commands, which are tried until the server accepts one. If it accepts none, the call ends as refused.</summary>
    public IReadOnlyList<string[]> Logins { get; init; } = [];

    /// <summary>
    /// Commands such as SELECT that are sent one by one after the login. If one is refused, nothing more is sent, because later commands would have a different
    /// meaning.
    /// </summary>
    public IReadOnlyList<string[]> Preamble { get; init; } = [];

    /// <summary>The period that <see cref="Timeout"/> applies to.</summary>
    public TimeoutKind TimeoutKind { get; init; }

    /// <summary>If set, each line shorter than this length counts as a reply, as for MIGRATE in Redis. Otherwise replies are RESP values.</summary>
    public int? LineLengthMax { get; init; }

    /// <summary>Optional counters for the bytes that the call sends and receives.</summary>
    public TrafficCounters? Traffic { get; init; }

    /// <summary>Creates a request that sends the given commands in one go.</summary>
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
    /// <summary>The timeout covers the time from the established connection to the last reply. Connecting has limits of its own.</summary>
    AfterConnecting,

    /// <summary>The timeout covers the whole call, including connecting.</summary>
    WholeCall,

    /// <summary>The timeout covers any period in which no byte is sent or received on the connection.</summary>
    Silence,
}
