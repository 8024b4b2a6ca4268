using System.Text;
using AkkaKv.Engine.Execution;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.CrossShard;

/// <summary>Why a round does not get its locks. Routers and masters of 1.0.0 know these errors by their words.</summary>
internal static class RoundErrors
{
    /// <summary>A router repeats the request until its <c>park-timeout</c>.</summary>
    public static TypedError Unavailable { get; } =
        new(ErrorKind.ShardUnavailable, "TRYAGAIN A transaction across shards cannot use one of its shards now; nothing was executed");

    public static TypedError NoAnswer { get; } =
        new(ErrorKind.ShardUnavailable, "TRYAGAIN A transaction across shards cannot reach one of its shards; nothing was executed");

    /// <summary>The reply if a link that watched keys here has ended. Only its router can watch them again.</summary>
    public static TypedError WatchEnded { get; } =
        new(ErrorKind.WatchEnded, "TRYAGAIN A transaction across shards has lost the WATCH at one of its shards; nothing was executed");

    /// <summary>The reply to a request for locks that must not wait.</summary>
    public static TypedError Locked { get; } = new(ErrorKind.NotExecuted, "LOCKED Another transaction has one of the keys");

    /// <summary>The reply to a request for locks that <see cref="RuleAdmission"/> refuses.</summary>
    public static TypedError Linked { get; } = new(ErrorKind.NotExecuted, "LINKED A time series has a rule that needs a key in another slot");

    /// <summary>The reply to a request for locks while the cluster makes room for the shard's keys.</summary>
    public static TypedError Slowed { get; } = new(ErrorKind.NotExecuted, "SLOWED One of the shards is filling up");

    public static TypedError Stuck { get; } = OfCheck(LockedKeyCheck.Stuck);

    public static TypedError OfCheck(ReadOnlySpan<byte> refusal) => new(RefusalKinds.Of(refusal), Encoding.UTF8.GetString(refusal));

    /// <summary>Whether a refusal is the client's reply. All others pass by themselves.</summary>
    public static bool IsFinal(TypedError error) => error is { Code: "OOM" or "MISCONF" or "STANDBY" } or { Code: "NOREPLICAS", Kind: ErrorKind.NotExecuted };
}
