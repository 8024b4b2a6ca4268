using System.Buffers;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.Sessions;

/// <summary>The replies to consecutive requests of one link, encoded as <see cref="RecordedReplies"/>.</summary>
/// <param name="owner">Counts the log's memory.</param>
internal sealed class ReplyLog(StoredResults owner)
{
    /// <summary>An empty log keeps an array up to this size.</summary>
    private const int KeptBytesMax = 1024;

    /// <summary>The shared pool would keep larger arrays alive for too long.</summary>
    private const int PooledBytesMax = 1024 * 1024;

    /// <summary>After more missing replies the log begins anew, so that a damaged number allocates nothing.</summary>
    private const int GapMax = 64 * 1024;

    private byte[] _bytes = [];
    private int _start;
    private int _end;

    /// <summary>The number of the first request.</summary>
    public long First { get; private set; }

    public long Count { get; private set; }

    public long Last => First + Count - 1;

    public ReadOnlySpan<byte> Bytes => _bytes.AsSpan(_start.._end);

    /// <summary>Adds a reply, and returns the room for its bytes.</summary>
    public Span<byte> Add(long number, int length)
    {
        Span<byte> room = Extend(number, count: 1, RecordedReplies.SizeOfLength(length) + length);
        return room[RecordedReplies.WriteLength(room, length)..];
    }

    /// <summary>Adds <paramref name="count"/> encoded replies.</summary>
    public void Add(long first, int count, ReadOnlySpan<byte> replies) => replies.CopyTo(Extend(first, count, replies.Length));

    /// <summary>The encoded replies up to and including a request.</summary>
    public ReadOnlySpan<byte> Through(long number)
    {
        ReadOnlySpan<byte> rest = Bytes;
        if (number >= Last)
        {
            return rest;
        }

        for (long next = First; next <= number; next++)
        {
            RecordedReplies.TryTake(ref rest, out _);
        }

        return Bytes[..^rest.Length];
    }

    /// <summary>Drops the replies up to and including a request.</summary>
    public void DropThrough(long number)
    {
        if (number >= Last)
        {
            (_start, _end, Count) = (0, 0, 0);
            if (_bytes.Length > KeptBytesMax)
            {
                Replace([]);
            }
        }
        else if (number >= First)
        {
            _start += Through(number).Length;
            (First, Count) = (number + 1, Last - number);
        }
    }

    /// <summary>Drops all replies, and frees their memory.</summary>
    public void Clear()
    {
        (_start, _end, Count) = (0, 0, 0);
        Replace([]);
    }

    /// <summary>Makes room for replies. Requests that were skipped get the mark of a reply that was not kept.</summary>
    private Span<byte> Extend(long first, int count, int length)
    {
        if (Count == 0 || first <= Last || (ulong)(first - Last) > GapMax)
        {
            (_start, _end, First, Count) = (0, 0, first, 0);
        }

        int gap = (int)(first - Last - 1);
        if (_bytes.Length - _end < gap + length)
        {
            MakeRoom(gap + length);
        }

        Span<byte> room = _bytes.AsSpan(_end, gap + length);
        room[..gap].Clear();
        _end += room.Length;
        Count += gap + count;
        return room[gap..];
    }

    private void MakeRoom(int length)
    {
        int used = _end - _start;
        int size = (2 * used) + length;
        byte[] target = size <= _bytes.Length ? _bytes : size <= PooledBytesMax ? ArrayPool<byte>.Shared.Rent(size) : new byte[size];
        Bytes.CopyTo(target);
        (_start, _end) = (0, used);
        if (target != _bytes)
        {
            Replace(target);
        }
    }

    private void Replace(byte[] next)
    {
        owner.Bytes += next.Length - _bytes.Length;
        if (_bytes.Length is > 0 and <= PooledBytesMax)
        {
            ArrayPool<byte>.Shared.Return(_bytes);
        }

        _bytes = next;
    }
}
