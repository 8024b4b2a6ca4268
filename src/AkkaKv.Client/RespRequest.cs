using AkkaKv.Network;
using AkkaKv.Protocol;

namespace AkkaKv.Client;

/// <summary>The target, commands and timeout of a <see cref="RespCall"/>.</summary>
/// <param name="Target">The server to connect to.</param>
/// <param name="Commands">The commands, which are sent in one go. The call empties the buffer, whatever its outcome.</param>
/// <param name="ReplyCount">The number of replies to expect.</param>
/// <param name="Timeout">The call's time limit; <see cref="TimeoutKind"/> says which period it covers.</param>
internal sealed record RespRequest(ConnectRequest Target, OutputBuffer Commands, int ReplyCount, TimeSpan Timeout)
{
    /// <summary>The proof of membership to offer first; null for none. It cannot be combined with <see cref="LineLengthMax"/>.</summary>
    public MemberProof? Proof { get; init; }

    /// <summary>The AUTH commands to try in order until the server accepts one. If the server rejects them all, the call is reported as refused.</summary>
    public IReadOnlyList<string[]> Logins { get; init; } = [];

    /// <summary>
    /// Commands such as SELECT that are sent one by one after the login. If one is refused, nothing more is sent, because later commands would have a different
    /// meaning.
    /// </summary>
    public IReadOnlyList<string[]> Preamble { get; init; } = [];

    /// <summary>The period that <see cref="Timeout"/> applies to.</summary>
    public RequestTimeoutScope TimeoutKind { get; init; }

    /// <summary>
    /// If set, replies are read as single lines that must be shorter than this length, as Redis's MIGRATE reads them. If null, replies are parsed as RESP
    /// values.
    /// </summary>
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

/// <summary>Selects which phase of a call is limited by the timeout of a <see cref="RespRequest"/>.</summary>
internal enum RequestTimeoutScope
{
    /// <summary>The timeout covers the time from the established connection to the last reply. Connecting has limits of its own.</summary>
    AfterConnecting,

    /// <summary>The timeout covers the whole call, including connecting.</summary>
    WholeCall,

    /// <summary>The timeout covers any period in which no byte is sent or received on the connection.</summary>
    Silence,
}
