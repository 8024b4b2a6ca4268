using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>Collects a transaction of the master's stream that arrives in several receives, so that a replica only ever executes whole ones.</summary>
internal sealed class SplitTransactionBuffer
{
    /// <summary>A larger buffer is not kept for the next transaction.</summary>
    private const int KeptBytesMax = 1024 * 1024;

    private readonly RequestParser _parser = new();
    private readonly RequestBatch _commands = new();
    private ArrayBufferWriter<byte> _bytes = new();

    public bool IsEmpty => _bytes.WrittenCount == 0;

    public static bool IsMulti(in RequestArguments request) => request.Count == 1 && Ascii.EqualsIgnoreCase(request[0], "MULTI"u8);

    /// <summary>The index of the first command from <paramref name="index"/> on that ends a transaction; -1 if the batch has none.</summary>
    public static int FindEnd(RequestBatch batch, int index)
    {
        for (; index < batch.Count; index++)
        {
            if (batch[index] is { Count: 1 } request && (Ascii.EqualsIgnoreCase(request[0], "EXEC"u8) || Ascii.EqualsIgnoreCase(request[0], "DISCARD"u8)))
            {
                return index;
            }
        }

        return -1;
    }

    /// <summary>Adds the commands from <paramref name="first"/> up to and including <paramref name="last"/>.</summary>
    public void Add(RequestBatch batch, int first, int last)
    {
        for (var index = first; index <= last; index++)
        {
            _bytes.Write(batch[index].Raw);
        }
    }

    /// <summary>The collected commands, which are valid until <see cref="Clear"/>.</summary>
    public RequestBatch Parse()
    {
        MemoryMarshal.TryGetArray(_bytes.WrittenMemory, out var bytes);
        _parser.Parse(bytes.Array!, 0, bytes.Count, _commands, out _);
        return _commands;
    }

    public void Clear()
    {
        _commands.Clear();
        _bytes.ResetWrittenCount();
        _bytes = _bytes.Capacity > KeptBytesMax ? new() : _bytes;
    }
}
