namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>Gives each run of a script the times that the runs before it have read, because a script may put them into its calls.</summary>
internal sealed class RepeatedClock<T>
{
    /// <summary>A script that reads the time more often is waiting for it.</summary>
    private const int ReadingsMax = 4096;

    private readonly List<T> _readings = [];
    private int _next;

    /// <summary>The run's next reading, which is <paramref name="now"/> if no run has got so far.</summary>
    public T Read(T now)
    {
        if (_next == _readings.Count && _readings.Count < ReadingsMax)
        {
            _readings.Add(now);
        }

        return _next < _readings.Count ? _readings[_next++] : now;
    }

    public void BeginRun() => _next = 0;

    public void Forget() => _readings.Clear();
}
