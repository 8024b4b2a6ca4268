using System.Globalization;

namespace AkkaKv.DataNode.Moves;

/// <summary>Finds out from its replies to TIME how far the clock of a slot move's target is ahead of this node's. Times are Unix milliseconds.</summary>
/// <remarks>The target has read its clock between the question and the answer, so only the lead beyond that interval is certain.</remarks>
internal sealed class MoveTargetClock
{
    /// <summary>Synchronised clocks differ by less. Their keys keep their exact deadlines.</summary>
    private const long ToleranceMs = 10;

    private const int QuestionsMax = 3;

    private long _shortestTripMs = long.MaxValue;
    private long? _askedAtMs;
    private int _questions;

    /// <summary>The lead by the quickest answer; negative if the target is behind.</summary>
    public long LeadMs { get; private set; }

    /// <summary>Takes the RESP text of the reply to the last question, if there was one. Returns whether to ask now, because no reply was quick.</summary>
    public bool ShouldAsk(string lastReply, long nowMs)
    {
        if (_askedAtMs is { } askedAtMs && askedAtMs <= nowMs && nowMs - askedAtMs < _shortestTripMs && TimeOf(lastReply) is { } thereMs)
        {
            var leadMs = thereMs - Math.Clamp(thereMs, askedAtMs, nowMs);
            _shortestTripMs = nowMs - askedAtMs;

            // A lead that is smaller than its own error is not worth changing the deadlines.
            LeadMs = Math.Abs(leadMs) < Math.Max(ToleranceMs, _shortestTripMs) ? 0 : leadMs;
        }

        _askedAtMs = nowMs;
        return _shortestTripMs > ToleranceMs && _questions++ < QuestionsMax;
    }

    private static long? TimeOf(string reply) => reply.Split("\r\n") is ["*2", _, var first, _, var second, ""]
        && long.TryParse(first, CultureInfo.InvariantCulture, out var seconds) && long.TryParse(second, CultureInfo.InvariantCulture, out var microseconds)
        ? (seconds * 1000) + (microseconds / 1000)
        : null;
}
