using System.Runtime.CompilerServices;

namespace AkkaKv.Simulation.Engine;

/// <summary>How much detail the trace records.</summary>
internal enum TraceLevel
{
    /// <summary>Trace nothing, for speed. An interesting seed can be run again with a trace.</summary>
    None,

    /// <summary>Trace the simulation's events, but not individual messages.</summary>
    Events,

    /// <summary>Trace individual messages as well as events.</summary>
    Messages,
}

/// <summary>The events of a run, one line each. The same seed gives the same lines, byte for byte.</summary>
internal sealed class SimulationTrace(EventQueue queue, TraceLevel level)
{
    private readonly List<string> _lines = [];

    public IReadOnlyList<string> Lines => _lines;

    /// <summary>Whether tracing is enabled.</summary>
    public bool IsOn { get; } = level != TraceLevel.None;

    /// <summary>Whether the trace also records individual messages. Check this before building a message's trace text.</summary>
    public bool IsDetailed { get; } = level == TraceLevel.Messages;

    public void Note(string who, string text)
    {
        if (!IsOn)
        {
            return;
        }

        var (seconds, microseconds) = (queue.NowUs / 1_000_000, queue.NowUs % 1_000_000);
        _lines.Add($"{seconds,4}.{microseconds:D6} {who} {text}");
    }

    /// <summary>Adds a line to the trace. The text is not built when tracing is off.</summary>
    public void Note(string who, [InterpolatedStringHandlerArgument("")] ref TraceInterpolatedStringHandler text)
    {
        if (IsOn)
        {
            Note(who, text.ToStringAndClear());
        }
    }
}

/// <summary>An interpolated string that is put together only when the trace is on.</summary>
[InterpolatedStringHandler]
internal ref struct TraceInterpolatedStringHandler
{
    private DefaultInterpolatedStringHandler _text;

    public TraceInterpolatedStringHandler(int literalLength, int formattedCount, SimulationTrace trace, out bool isWanted)
    {
        isWanted = trace.IsOn;
        if (isWanted)
        {
            _text = new DefaultInterpolatedStringHandler(literalLength, formattedCount);
        }
    }

    public void AppendLiteral(string value) => _text.AppendLiteral(value);

    public void AppendFormatted<T>(T value) => _text.AppendFormatted(value);

    public string ToStringAndClear() => _text.ToStringAndClear();
}
