namespace AkkaKv.Commands.Cluster;

/// <summary>
/// The memory of each slot's keys, for CLUSTER SLOT-STATS. It is measured when a client asks, because keeping count would cost every write. A large data set is
/// measured between requests while that client waits.
/// </summary>
internal sealed class SlotMemory(CommandEngine engine)
{
    /// <summary>The most keys whose memory is measured without making the client wait; they take about a millisecond.</summary>
    private const long KeysAtOnceMax = 10_000;

    private const long ResultKeptMs = 1_000;

    private SlotLoadSurvey? _survey;
    private (long[] Bytes, long AtMs)? _result;

    /// <summary>
    /// The bytes used by each slot. Null means that the request must wait as <see cref="Sessions.BlockedBySlotMove"/> and rerun when they are known.
    /// </summary>
    public long[]? Find(long nowMs, bool mayWait)
    {
        bool isSmall = Enumerable.Range(0, engine.Store.DatabaseCount).Sum(index => engine.Store[index].Count) <= KeysAtOnceMax;
        if (!isSmall && _result is { } result && nowMs - result.AtMs is >= 0 and < ResultKeptMs)
        {
            return result.Bytes;
        }

        if (!isSmall && mayWait)
        {
            _survey ??= new SlotLoadSurvey(engine.Store);
            return null;
        }

        var survey = new SlotLoadSurvey(engine.Store);
        while (!survey.IsComplete)
        {
            survey.MeasureSome();
        }

        return survey.Bytes;
    }

    /// <summary>Measures the memory of a few more keys; false if there was nothing to do.</summary>
    public bool MeasureSome(long nowMs)
    {
        if (_survey is not { } survey)
        {
            return false;
        }

        survey.MeasureSome();
        if (survey.IsComplete)
        {
            _survey = null;
            _result = (survey.Bytes, nowMs);
            engine.Waiting.SlotsDecided();
        }

        return true;
    }
}
