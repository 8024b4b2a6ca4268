using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Routing;

/// <summary>
/// Where a client stands between WATCH, MULTI and EXEC. Nothing of a transaction is executed before its EXEC, so the next master can be told it anew; but what was watched nobody has watched
/// since. So a transaction behind WATCH fails at the next master as if one of its keys had changed, for which every client is prepared.
/// </summary>
internal sealed class RoutedTransaction
{
    private static readonly byte[] Ok = "+OK\r\n"u8.ToArray();
    private static readonly byte[] Queued = "+QUEUED\r\n"u8.ToArray();
    private static readonly byte[] Null = "_\r\n"u8.ToArray();
    private static readonly byte[] NullArray = "*-1\r\n"u8.ToArray();

    private int _number;
    private bool _watchIsLost;
    private bool _changesSession;
    private RequestEffects _effects;
    private (bool IsBegun, bool IsWatching)? _suspended;

    /// <summary>Behind MULTI, before EXEC.</summary>
    public bool IsBegun { get; private set; }

    /// <summary>Keys are watched, which the master of the present connection knows and nobody else.</summary>
    public bool IsWatching { get; private set; }

    /// <summary>The number of the transaction that the request belongs to which was tracked last; 0: none.</summary>
    public int Number { get; private set; }

    /// <summary>
    /// Whether the client is told when the outcome of the last transaction is unknown, because a library would run it again after a disconnect. One that changes the session (SELECT) leaves the
    /// connection in an unknown state, which only a new connection mends.
    /// </summary>
    public bool NeedsAnswer => _effects == RequestEffects.Unrepeatable && !_changesSession;

    /// <summary>Whether the last transaction only reads.</summary>
    public bool OnlyReads => _effects is RequestEffects.None or RequestEffects.Reads;

    /// <summary>The answer to a request that was sent to a master which is none any more, in a transaction that is bound to fail.</summary>
    public static byte[] AnswerOfFailed(RequestKind kind, bool isResp3) => kind switch
    {
        RequestKind.Multi or RequestKind.Discard => Ok,
        RequestKind.Execute => isResp3 ? Null : NullArray,
        _ => Queued,
    };

    /// <summary>Takes note of a request that goes to the master.</summary>
    public void Track(RequestKind kind, in Arguments request)
    {
        if (kind == RequestKind.Multi && !IsBegun)
        {
            IsBegun = true;
            _number++;
            (_effects, _changesSession) = (RequestEffects.None, false);
        }
        else if (IsBegun && kind != RequestKind.Execute)
        {
            _changesSession |= kind.ChangesSession();
            if (_effects != RequestEffects.Unrepeatable)
                _effects |= EffectsOf(request);
        }
        Number = IsBegun ? _number : 0;
        switch (kind)
        {
            case RequestKind.Execute or RequestKind.Discard or RequestKind.Reset:
                IsBegun = IsWatching = _watchIsLost = false;
                break;
            case RequestKind.Watch:
                IsWatching = true;
                break;
            case RequestKind.Unwatch when !IsBegun:
                IsWatching = false;
                break;
        }
    }

    /// <summary>The connection has ended, and with it what the master knew. A transaction that is told anew begins again.</summary>
    public void ConnectionLost()
    {
        _watchIsLost |= IsWatching;
        IsBegun &= _watchIsLost;
    }

    /// <summary>Requests are repeated that came before the transaction whose watch is lost. They must neither be taken for a part of it nor end it.</summary>
    public void SuspendLostWatch()
    {
        if (!_watchIsLost)
            return;
        _suspended = (IsBegun, IsWatching);
        IsBegun = IsWatching = _watchIsLost = false;
    }

    /// <summary>Those requests have been repeated.</summary>
    public void ResumeLostWatch()
    {
        if (_suspended is not { } suspended)
            return;
        (IsBegun, IsWatching) = suspended;
        (_watchIsLost, _suspended, Number) = (true, null, 0);
    }

    /// <summary>The answer to a request that belongs to a transaction which must fail; null for any other, which goes to the master.</summary>
    public byte[]? AnswerIfLost(RequestKind kind, bool isResp3)
    {
        if (!_watchIsLost || kind == RequestKind.Reset)
            return null;
        switch (kind)
        {
            case RequestKind.Multi when !IsBegun:
                IsBegun = true;
                return Ok;
            case RequestKind.Discard or RequestKind.Execute when IsBegun:
                IsBegun = IsWatching = _watchIsLost = false;
                return AnswerOfFailed(kind, isResp3);
            case RequestKind.Unwatch when !IsBegun:
                IsWatching = _watchIsLost = false;
                return Ok;
            default:
                return IsBegun ? Queued : null;
        }
    }

    private static RequestEffects EffectsOf(in Arguments request)
    {
        Span<char> buffer = stackalloc char[32];
        if (!Encoding.Latin1.TryGetChars(request[0], buffer, out var length))
            return RequestEffects.Unrepeatable;
        if (ReadingCommands.Names.GetAlternateLookup<ReadOnlySpan<char>>().Contains(buffer[..length]))
            return RequestEffects.Reads;
        return RepeatableWrites.Rules.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(buffer[..length], out var rule) ? rule.EffectsOf(request) : RequestEffects.Unrepeatable;
    }
}
