using System.Runtime.CompilerServices;
using AkkaKv.Engine.Sessions;

namespace AkkaKv.DataNode.Gateway;

/// <summary>Marks the bytes of a connection's output that answer plain reads. If those replies must fail, the client may simply ask again.</summary>
internal sealed class ReadReplyRanges
{
    private const int KeptMax = 256;

    private readonly Queue<(long Start, long End)> _earlier = new();
    private (long Start, long End) _last;
    private long _notedBytes;

    // The open transaction, and where its replies begin. They count as reads if it ends without having queued anything else.
    private Transaction? _transaction;
    private long _transactionStart;

    /// <summary>Attributes the session's output since the last call to its last command.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Note(ClientSession session)
    {
        var end = session.Output.Length;
        if (end > _notedBytes && session is { LastCommand.IsPlainRead: true, Transaction: null })
        {
            Add(_notedBytes, end);
        }

        if (session.Transaction != _transaction)
        {
            FollowTransaction(session, end);
        }

        _notedBytes = end;
    }

    /// <summary>Forgets all ranges, because the output was sent or has been replaced by <paramref name="outputBytes"/> others.</summary>
    public void Clear(long outputBytes = 0)
    {
        DropBefore(long.MaxValue);
        (_last, _notedBytes, _transactionStart) = (default, outputBytes, outputBytes);
    }

    /// <summary>Moves the ranges along with their output, which is appended to other output at <paramref name="position"/>.</summary>
    public void MoveTo(ReadReplyRanges target, long position)
    {
        while (_earlier.TryDequeue(out var range))
        {
            target.Add(position + range.Start, position + range.End);
        }

        if (_last.End > 0)
        {
            target.Add(position + _last.Start, position + _last.End);
        }

        Clear();
    }

    /// <summary>Whether the reply at a position answers a read. Positions must be asked for in ascending order.</summary>
    public bool Covers(long position)
    {
        DropBefore(position);
        var (start, end) = _earlier.TryPeek(out var first) ? first : _last;
        return position >= start && position < end;
    }

    public void DropBefore(long position)
    {
        while (_earlier.TryPeek(out var range) && range.End <= position)
        {
            _earlier.Dequeue();
        }

        if (_earlier.Count == 0 && _earlier.Capacity > 16 * KeptMax)
        {
            _earlier.TrimExcess(KeptMax);
        }
    }

    private void FollowTransaction(ClientSession session, long end)
    {
        if (_transaction is { OnlyReads: true } && session.LastCommand?.Name == "exec" && end > _transactionStart)
        {
            Add(_transactionStart, end);
        }

        (_transaction, _transactionStart) = (session.Transaction, _notedBytes);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Add(long start, long end)
    {
        if (start != _last.End && _last.End > 0)
        {
            _earlier.Enqueue(_last);
        }

        _last = (start == _last.End ? _last.Start : start, end);
    }
}
