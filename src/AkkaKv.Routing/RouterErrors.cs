namespace AkkaKv.Routing;

/// <summary>What the router answers itself where no master can.</summary>
internal static class RouterErrors
{
    public static ReadOnlySpan<byte> UnknownOutcome =>
        "-UNKNOWNOUTCOME The connection to the master was lost before it answered; the command may or may not have been executed\r\n"u8;

    /// <summary>
    /// Answers a WAIT behind requests that an earlier connection carried. A master counts the replicas that have what was written on the connection that asks; on a new one that
    /// is nothing, so that it would at once vouch for writes that it may never have had.
    /// </summary>
    public static ReadOnlySpan<byte> CannotVouch =>
        "-UNKNOWNOUTCOME The connection to the master has changed; its replicas may not have what was written before\r\n"u8;

    /// <summary>Answers a request that cannot be repeated in order; see <see cref="RequestOrder"/>.</summary>
    public static ReadOnlySpan<byte> Overtaken =>
        "-TRYAGAIN The master was unavailable and a later command may have taken effect; this command was not executed\r\n"u8;

    public static ReadOnlySpan<byte> NoMaster =>
        "-TRYAGAIN No master is reachable; the command was not executed\r\n"u8;
}
