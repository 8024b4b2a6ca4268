namespace AkkaKv.Modules.TimeSeries;

/// <summary>Reads all rows of a <see cref="SampleRows"/> in order, including the repeated ones.</summary>
internal sealed class SampleRowCursor(SampleRows rows)
{
    private int _nextRepeat;

    /// <summary>The stored row that has the current row's values.</summary>
    public int Row { get; private set; } = -1;

    public long Time { get; private set; }

    /// <summary>How many rows with the same values follow, each <see cref="StepMs"/> after the one before.</summary>
    public long RepeatsLeft { get; private set; }

    public long StepMs { get; private set; }

    public bool MoveNext()
    {
        if (RepeatsLeft > 0)
        {
            Skip(1);
            return true;
        }

        if (Row + 1 == rows.StoredCount)
        {
            return false;
        }

        Row++;
        Time = rows.Times[Row];
        (_, RepeatsLeft, StepMs) = rows.RepeatsOf(Row, ref _nextRepeat);
        return true;
    }

    /// <summary>Moves on by at most <see cref="RepeatsLeft"/> rows.</summary>
    public void Skip(long count)
    {
        RepeatsLeft -= count;
        Time += count * StepMs;
    }
}
