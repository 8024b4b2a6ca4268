using AkkaKv.Modules.TimeSeries;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>The buffers that range commands reuse, and the memory of the label indexes.</summary>
internal sealed class TimeSeriesModule(CommandEngine engine) : EngineModule
{
    private long _indexBytes;

    public RangeReader Reader { get; } = new();

    public SeriesQueryBudget Budget { get; } = new();

    public SampleRows Rows { get; } = new();

    public override long ManagedBytes => _indexBytes;

    /// <summary>Adds up the indexes here, because the memory check before each write must not visit all databases.</summary>
    public override void BeginCron(long nowMs)
    {
        _indexBytes = 0;
        for (int index = 0; index < engine.Store.DatabaseCount; index++)
        {
            _indexBytes += LabelIndex.Of(engine.Store[index])?.Bytes ?? 0;
        }
    }
}
