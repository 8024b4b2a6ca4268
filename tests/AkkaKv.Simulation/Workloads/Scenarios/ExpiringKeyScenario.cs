using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads.Scenarios;

/// <summary>A key, or the only field of a hash, with a short TTL. It must exist until its earliest possible deadline, and not after its latest.</summary>
internal sealed class ExpiringKeyScenario(WorkloadContext context, bool isField, long ttlMs) : IVerifiableWorkloadKeys
{
    private readonly string _key = context.NewTag() + ":session";
    private RequestResult? _lastRenewal;
    private long _existsUntilMs = -1;
    private long _goneAfterMs = -1;
    private bool _isPersistent;

    public IReadOnlyList<string> Keys => [_key];

    public IEnumerable<WorkloadRequest> FinalReads => [Read];

    /// <summary>Whether a write to the key had an unknown outcome. Such a write may still execute at any later time and set a new expiry.</summary>
    public bool HasUnknownWrite { get; private set; }

    public WorkloadRequest Create =>
        isField ? WorkloadRequest.Transaction(["HSET", _key, "field", "value"], Renew.Commands[0]) : WorkloadRequest.Write(
            "SET", _key, "value", "PX", $"{ttlMs}");

    public WorkloadRequest Renew =>
        isField ? WorkloadRequest.Write("HPEXPIRE", _key, $"{ttlMs}", "FIELDS", "1", "field") : WorkloadRequest.Write("PEXPIRE", _key, $"{ttlMs}");

    public WorkloadRequest Persist => isField ? WorkloadRequest.Write("HPERSIST", _key, "FIELDS", "1", "field") : WorkloadRequest.Write("PERSIST", _key);

    public WorkloadRequest Read => isField ? WorkloadRequest.Read("HEXISTS", _key, "field") : WorkloadRequest.Read("EXISTS", _key);

    /// <summary>
    /// Checks that a reply is consistent with the TTL of the key or hash field under test. Returns whether the reply shows that the key or field exists.
    /// </summary>
    public bool Check(RequestResult answer)
    {
        if (answer.Request.IsWrite)
        {
            context.NoteShortTtl(answer, ttlMs);
        }

        HasUnknownWrite |= answer is { Outcome: RequestOutcome.Unknown, Request.IsWrite: true };
        if (answer.Outcome != RequestOutcome.Executed)
        {
            return false;
        }

        var creates = answer.Request.Name is "SET" or "EXEC";
        var result = answer.Result is { Items: [var only] } ? only : answer.Result;
        var exists = creates || result.Integer == 1;
        if (!creates && !IsPossible(exists, answer.SentMs))
        {
            var expected = exists ? $"it had to expire by {_goneAfterMs} ms" : _isPersistent ? "it has no TTL" : $"it cannot expire before {_existsUntilMs} ms";
            throw new InvariantViolation("expiry", $"{_key}: {answer}, but {expected}. Last change: {_lastRenewal?.ToString() ?? "none was executed"}");
        }
        if (exists && answer.Request.IsWrite)
        {
            _lastRenewal = answer;
            _isPersistent = answer.Request.Name is "PERSIST" or "HPERSIST";
            _existsUntilMs = _isPersistent ? long.MaxValue : answer.SentMs + ttlMs - context.ClockMarginMs;
            _goneAfterMs = _isPersistent ? long.MaxValue : answer.EndedMs + ttlMs + context.ClockMarginMs;
        }
        return exists;
    }

    public void CheckFinal(RequestResult answer) => Check(answer);

    /// <summary>
    /// The final key scan starts after the key's latest possible expiry time, so its result can be checked against the current time instead of the scan's start
    /// time.
    /// </summary>
    public bool AllowsScan(string key, bool isListed) => IsPossible(isListed, context.Queue.NowMs);

    private bool IsPossible(bool exists, long sentMs) => exists
        ? HasUnknownWrite || sentMs <= _goneAfterMs
        : _lastRenewal is null || context.Queue.NowMs >= _existsUntilMs || context.MayHaveLostSince(_lastRenewal.SentMs)
            || context.Target.MayEvict(hasExpiry: !isField && !_isPersistent);
}
