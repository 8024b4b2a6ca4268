using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Protocol;

namespace AkkaKv.Persistence.Rdb;

/// <summary>Writes commands into a buffer and counts them.</summary>
internal sealed class BufferedCommandWriter(OutputBuffer output) : ICommandWriter
{
    private readonly OutputBuffer _output = output;

    /// <summary>How many commands were written.</summary>
    public long Count { get; set; }

    public void Begin(int argumentCount)
    {
        Count++;
        RequestWriter.WriteHeader(_output, argumentCount);
    }

    public void Argument(ReadOnlySpan<byte> value) => RequestWriter.WriteArgument(_output, value);

    public void Argument(long value) => RequestWriter.WriteArgument(_output, value);

    /// <summary>Moves the buffered commands, and their count, to the end of another writer.</summary>
    public void MoveTo(BufferedCommandWriter target)
    {
        _output.MoveTo(target._output);
        target.Count += Count;
        Count = 0;
    }
}
