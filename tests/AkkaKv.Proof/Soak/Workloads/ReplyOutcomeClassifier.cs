using AkkaKv.Proof.Histories;
using AkkaKv.Protocol;

namespace AkkaKv.Proof.Soak.Workloads;

/// <summary>What a reply says about whether the request was executed.</summary>
internal static class ReplyOutcomeClassifier
{
    /// <summary>The error prefixes that mean that a request was not executed.</summary>
    private static readonly HashSet<string> Refusals =
        ["TRYAGAIN", "READONLY", "NOREPLICAS", "LOADING", "MASTERDOWN", "MISCONF", "OOM", "BUSY", "NOAUTH", "NOPERM", "WRONGTYPE"];

    /// <summary>
    /// The prefix of the error that means a write was applied in memory and may survive, although writing it to disk failed (<c>appendfsync always</c>).
    /// </summary>
    private const string Executed = "MISCONF The command was executed";

    /// <summary>The first word of an error; empty for all other replies.</summary>
    public static string ErrorKind(RespValue reply) => reply.IsError ? reply.Text.Split(' ')[0] : "";

    /// <summary>Classifies a reply as acknowledged, refused, or of unknown outcome.</summary>
    public static OperationOutcome OutcomeOf(RespValue reply) =>
        !reply.IsError ? OperationOutcome.Acknowledged
        : Refusals.Contains(ErrorKind(reply)) && !reply.Text.StartsWith(Executed, StringComparison.Ordinal) ? OperationOutcome.Refused
        : OperationOutcome.Unknown;
}
