using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.State;

/// <summary>What a command of a round is told about the other ends of its time series' rules, and what it leaves to the coordinator to do to them.</summary>
internal sealed class SeriesExchange(SeriesCall call)
{
    private readonly Dictionary<ByteString, SeriesEnd> _ends = call.Ends.ToDictionary(end => end.Key);

    public SeriesCall Call => call;

    public SeriesResult Result { get; } = new();

    /// <summary>Whether the command must change nothing, because it will be called again with further ends.</summary>
    public bool HasMissed => Result.Missed.Count > 0;

    /// <summary>The links of another key. One that the call does not describe counts as missed, and has none.</summary>
    public SeriesEnd EndOf(ReadOnlySpan<byte> key)
    {
        var name = ByteString.CopyFrom(key);
        if (!_ends.TryGetValue(name, out SeriesEnd? end))
        {
            _ends[name] = end = new SeriesEnd();
            Result.Missed.Add(name);
        }

        return end;
    }
}
