using AkkaKv.Protocol;

namespace AkkaKv.Simulation.Workloads;

/// <summary>What a client may conclude about its request.</summary>
internal enum RequestOutcome
{
    /// <summary>The request was executed once, and the reply is its result.</summary>
    Executed,

    /// <summary>No part of the request was executed, and none will be.</summary>
    Refused,

    /// <summary>The request may have been executed, or may still be at any time, but at most once.</summary>
    Unknown,
}

/// <summary>How a request ended.</summary>
/// <param name="Request">The request that the client sent.</param>
/// <param name="Outcome">Whether the request was executed, was refused, or has an unknown outcome.</param>
/// <param name="Reply">The server's reply; null if none came.</param>
/// <param name="Server">The address of the server that the request was sent to.</param>
/// <param name="SentMs">The simulation time at which the request was sent.</param>
/// <param name="EndedMs">The simulation time at which the reply arrived or the client gave up.</param>
internal sealed record RequestResult(WorkloadRequest Request, RequestOutcome Outcome, RespValue? Reply, string Server, long SentMs, long EndedMs)
{
    /// <summary>Returns the reply to an executed request whose command is not expected to return an error.</summary>
    public RespValue Result =>
        Reply is { IsError: false } reply ? reply : throw new Engine.InvariantViolation("errors", $"{this}: the documentation does not list this error");

    public override string ToString() =>
        $"{Request} -> {(Reply is null ? "no reply" : ReplyClassifier.Show(Reply))} (at {Server}, {SentMs} to {EndedMs} ms, {Outcome})";
}
