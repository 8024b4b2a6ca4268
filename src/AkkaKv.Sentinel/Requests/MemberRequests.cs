namespace AkkaKv.Sentinel.Requests;

/// <summary>
/// The requests that a machine's sentinel takes after a <see cref="Protocol.MemberProof"/>: those of <c>akkakv cluster</c> and <c>akkakv status</c>. Routers
/// give that proof for any user who may move slots and forget nodes, so nothing that needs a further right belongs here.
/// </summary>
internal static class MemberRequests
{
    /// <summary>Whether a member may send the request without a login.</summary>
    public static bool Has(SentinelArguments request) => Array.ConvertAll(request.From(0).ToArray(), word => word.ToLowerInvariant()) is
        ["ping"] or ["role"] or ["info", ..]
        or ["sentinel", "machines" or "plan"] or ["sentinel", "sentinels" or "remove-machine" or "min-shards", _, ..]
        or ["sentinel", "config", "get", "balance*"] or ["sentinel", "config", "set", "balance" or "balance-except", _];
}
