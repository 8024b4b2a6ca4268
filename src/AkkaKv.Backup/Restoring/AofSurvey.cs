using System.Text;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Replay;
using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;

namespace AkkaKv.Backup.Restoring;

/// <summary>Finds how much of one file of commands can be replayed: whole transactions in verified blocks, up to a flush, damage or the file's end.</summary>
/// <param name="start">The offset of the file's first command.</param>
/// <param name="logOffset">The number of bytes that the chain's earlier files contribute.</param>
/// <param name="position">The replication position at which the earlier files end.</param>
internal sealed class AofSurvey(long start, long logOffset, AofPosition? position)
{
    /// <summary>How much of an incomplete last command is read, to tell an interrupted write from a damaged length.</summary>
    private const int TailBytesMax = 64 * 1024 * 1024;

    private readonly ReplicationCommandAssembler _parser = new();
    private readonly List<FlushOrSwapEvent> _pendingSwaps = [];
    private bool _isInTransaction;

    public long Start { get; } = start;

    /// <summary>The offset at which the usable part ends.</summary>
    public long End { get; private set; } = start;

    /// <summary>The last replication position in the usable part.</summary>
    public AofPosition? Position { get; private set; } = position;

    /// <summary>The SWAPDBs in the usable part.</summary>
    public List<FlushOrSwapEvent> Swaps { get; } = [];

    /// <summary>Whether the usable part ends at the flush.</summary>
    public bool HasMark { get; private set; }

    /// <summary>The damage that follows the usable part; null if there is none.</summary>
    public string? Problem { get; private set; }

    /// <summary>Reads the file, and returns <see cref="End"/>. It blocks.</summary>
    public long Run(IDiskFile file, FlushMark? mark, CancellationToken stop)
    {
        var reader = new AofItemReader(file, Start);
        try
        {
            ReadItems(reader, mark, stop);
            if (!HasMark && reader.Offset < file.Length && !IsInterrupted(file, reader))
            {
                throw new AofFormatException("a length is wrong");
            }
        }
        catch (AofFormatException damage)
        {
            Problem = TornBlockDetector.IsAt(file, reader.VerifiedOffset) ? null : damage.Message;
        }

        return End;
    }

    /// <summary>Whether the incomplete item at which the reader has stopped is the end of the file, and not a damaged length before further commands.</summary>
    private static bool IsInterrupted(IDiskFile file, AofItemReader reader)
    {
        if (reader.IsInsideBlock)
        {
            return reader.BlockEnd > file.Length;
        }

        var rest = new byte[Math.Min(file.Length - reader.Offset, TailBytesMax)];
        return AofCommandScanner.LooksTorn(rest.AsSpan(0, file.Read(rest, reader.Offset)));
    }

    /// <remarks>A later mark counts too: a node that died before it had written the flush gets it again from its master.</remarks>
    private void ReadItems(AofItemReader reader, FlushMark? mark, CancellationToken stop)
    {
        var (wholeUntil, seen) = (Start, Position);
        for (var kind = reader.Read(out var item); kind != AofItemKind.Incomplete; kind = reader.Read(out item))
        {
            stop.ThrowIfCancellationRequested();
            if (kind == AofItemKind.Command)
            {
                Note(item, wholeUntil);
            }
            else if (mark is { } wanted && FlushMark.Read(item) is { } found && (found == wanted || found.UnixMs > wanted.UnixMs))
            {
                while (reader.IsInsideBlock && reader.Read(out _) != AofItemKind.Incomplete)
                {
                    // The rest of the block is read only for its checksum.
                }

                HasMark = true;
                Accept(wholeUntil, seen);
                return;
            }
            else if (AofPosition.TryRead(item, seen, out var next))
            {
                seen = next;
            }

            wholeUntil = _isInTransaction ? wholeUntil : reader.Offset;
            if (!_isInTransaction && !reader.IsInsideBlock)
            {
                Accept(wholeUntil, seen);
            }
        }
    }

    private void Note(ReadOnlySpan<byte> item, long transactionStart)
    {
        var command = _parser.Parse(item)[0];
        _isInTransaction = Ascii.EqualsIgnoreCase(command[0], "MULTI"u8) || (_isInTransaction && !Ascii.EqualsIgnoreCase(command[0], "EXEC"u8));
        if (command.Count == 3 && Ascii.EqualsIgnoreCase(command[0], "SWAPDB"u8))
        {
            int[] databases = [ReplicationCommandClassifier.Number(command[1]), ReplicationCommandClassifier.Number(command[2])];
            _pendingSwaps.Add(new FlushOrSwapEvent("SWAPDB", logOffset + transactionStart - Start, TimeMs: 0, Client: "", databases));
        }
    }

    private void Accept(long end, AofPosition? reached)
    {
        (End, Position) = (end, reached);
        if (_pendingSwaps.Count > 0)
        {
            Swaps.AddRange(_pendingSwaps.Where(swap => swap.Offset < logOffset + end - Start));
            _pendingSwaps.Clear();
        }
    }
}
