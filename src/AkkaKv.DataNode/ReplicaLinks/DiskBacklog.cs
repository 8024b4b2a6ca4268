using AkkaKv.DataNode.Durability;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>How much of its master's stream a member of the quorum has.</summary>
internal sealed class MemberProgress
{
    /// <summary>The <see cref="Offset"/> of a member for which no old part of the stream is of use, because it gets a snapshot.</summary>
    public const long NeedsSnapshot = long.MaxValue;

    /// <summary>The offset that the member has last confirmed; null if it has not been attached to this master.</summary>
    public long? Offset { get; set; }

    /// <summary>When it did so; null while it is not attached.</summary>
    public long? ConfirmedAtMs { get; set; }
}

/// <summary>The bytes that a replica reads from a <see cref="BacklogFile"/> before its cursor.</summary>
/// <param name="File">The file.</param>
/// <param name="Offset">The last offset that the replica has.</param>
/// <param name="Pieces">The pieces that it has yet to get.</param>
internal sealed record BacklogRemainder(BacklogFile File, long Offset, Queue<BacklogPiece> Pieces);

/// <summary>
/// Keeps the part of a master's stream that leaves the backlog while a member of its quorum is away, so that a reboot costs no full resynchronisation. Used
/// only inside the keyspace actor.
/// </summary>
/// <remarks>
/// A cursor stays a little behind the slowest member. In a healthy shard that is within the backlog, and nothing is written. The cursor passes bytes that a
/// member needs only when the file has them, so the file and the backlog never have a gap between them. Whatever breaks the history also cuts the cursor off.
/// </remarks>
internal sealed class DiskBacklog(ReplicationContext context, ReplicationHistory history, ShardQuorum? quorum, string directory)
{
    private const int PieceBytesMax = 1024 * 1024;

    /// <summary>The most that waits in memory for a slow disk.</summary>
    private const long LagMax = 256L * 1024 * 1024;

    /// <summary>A member that only lags has its bytes in memory anyway. Writing them sooner would burden the disk when it is busiest.</summary>
    private const long LiveOverflowMax = LagMax / 4;

    private const long SilenceMs = 1_000;

    private readonly Dictionary<string, MemberProgress> _members = new(StringComparer.Ordinal);
    private readonly List<ReadOnlyMemory<byte>> _segments = [];
    private ReplicationCursor? _cursor;
    private BacklogFile? _file;
    private byte[]? _piece;
    private long _reviewAtOffset;

    /// <summary>The bytes in the file.</summary>
    private long Length => _file is null ? 0 : _file.End - _file.Start;

    private ReplicationBuffer Buffer => history.Buffer;

    /// <summary>A member without files returns empty, and needs a snapshot anyway.</summary>
    private bool IsOn => quorum is { IsOn: true, MemberState.Members.Count: > 1 } && Buffer.IsActive && !context.Engine.Replication.IsReplica
        && context.Engine.Settings.Get(Setting.AppendOnly);

    /// <summary>The record of a member's progress, which its link keeps up to date.</summary>
    public MemberProgress ProgressOf(string member) => _members.TryGetValue(member, out var progress) ? progress : _members[member] = new MemberProgress();

    /// <summary>Whether the file has the byte after an offset, and so the file and the backlog have all that follow.</summary>
    public bool Covers(long offset) => _file is { Failure: null } file && _cursor is { IsOverrun: false } && offset >= file.Start && offset < file.End;

    /// <summary>The bytes after an offset for which <see cref="Covers"/> holds. The backlog continues them at the file's present end.</summary>
    public BacklogRemainder FindRemainder(long offset) => new(_file!, offset, _file!.FindPiecesAfter(offset));

    /// <summary>Call after a turn that has added to the stream.</summary>
    public void OnAppended()
    {
        if (Buffer.EndOffset >= _reviewAtOffset)
        {
            Review();
        }
    }

    /// <summary>Moves the cursor, and writes or deletes the file. Call several times a second.</summary>
    public void Review()
    {
        _reviewAtOffset = Buffer.EndOffset + (Buffer.SizeMax / 8);
        if (!IsOn)
        {
            Stop();
            return;
        }

        _file?.CheckProgress();
        if (FindReasonToGiveUp() is { } reason)
        {
            GiveUp(reason);
        }

        var cursor = _cursor ??= Buffer.OpenCursor(Buffer.FirstOffset - 1, LagMax);
        var (needed, isAway) = FindNeed(_file?.Start ?? cursor.Offset);

        // Until its first write has ended, a file ends at its start, and a member that needs the stream from there still needs the file.
        if (_file is not null && needed >= _file.End && needed > _file.Start)
        {
            CloseFile();
        }

        while (_file is null && cursor.Offset < needed)
        {
            cursor.Advance((int)Math.Min(needed - cursor.Offset, int.MaxValue));
        }

        var overflow = Buffer.EndOffset - Buffer.SizeMax - cursor.Offset;
        if (overflow > 0 && _file is not { IsWriting: true } && (_file is not null || isAway || overflow > LiveOverflowMax))
        {
            Write(cursor);
        }
    }

    /// <summary>Deletes the file, and holds no part of the stream back any more.</summary>
    public void Stop()
    {
        if (_cursor is null)
        {
            return;
        }

        CloseFile();
        Buffer.Release(_cursor);
        _cursor = null;
        foreach (var progress in _members.Values.Where(progress => progress.ConfirmedAtMs is null))
        {
            progress.Offset = null;
        }
    }

    private string? FindReasonToGiveUp() =>
        _cursor is null ? null
        : _cursor.IsOverrun ? "the disk is too slow, or the stream has begun anew"
        : _file?.Failure ?? (Length > context.Engine.Store.UsedMemory ? "it is larger than the data" : null);

    private void GiveUp(string reason)
    {
        if (_file is not null)
        {
            context.Log.Info("The backlog on disk is deleted, so an absent member will need a full resynchronisation: {0}", reason);
        }

        Stop();
        foreach (var name in quorum!.MemberState.Members)
        {
            ProgressOf(name).Offset = MemberProgress.NeedsSnapshot;
        }
    }

    /// <summary>The offset after which the members may need the stream, and whether one whose bytes are about to leave the backlog is away.</summary>
    private (long Offset, bool IsAway) FindNeed(long keptFrom)
    {
        var (needed, isAway, members) = (Buffer.EndOffset, false, quorum!.MemberState.Members);
        for (var index = 0; index < members.Count; index++)
        {
            var progress = ProgressOf(members[index]);
            if (members[index] == quorum.MemberState.Name || progress.Offset < keptFrom)
            {
                continue;
            }

            // A member that loses power returns without the last writes that it has confirmed.
            var offset = Math.Max(keptFrom, (progress.Offset ?? keptFrom) - (Buffer.SizeMax / 2));
            needed = Math.Min(needed, offset);
            isAway |= offset < Buffer.EndOffset - Buffer.SizeMax && !(context.MonotonicMs - progress.ConfirmedAtMs < SilenceMs);
        }

        return (needed, isAway);
    }

    private void Write(ReplicationCursor cursor)
    {
        // A copy of so few data is cheaper than the file.
        var dataBytes = context.Engine.Store.UsedMemory;
        if (_file is null && dataBytes <= Buffer.SizeMax)
        {
            GiveUp("the data are few");
            return;
        }

        if (_file is null)
        {
            context.Log.Info("A member is more than {0} behind, so the backlog continues on disk", ByteSizeFormatter.Format(Buffer.SizeMax / 2));
            (_file, _piece) = (new BacklogFile(context, directory, cursor.Offset), new byte[PieceBytesMax]);
        }

        var (file, length) = (_file, 0);
        cursor.Peek(_segments, PieceBytesMax);
        foreach (var segment in _segments)
        {
            segment.CopyTo(_piece.AsMemory(length));
            length += segment.Length;
        }

        _segments.Clear();

        // The next rewrite of the append-only file needs room for the data, and the log grows by as much until then.
        file.Append(_piece.AsMemory(0, length), freeBytesMin: 2 * dataBytes, () =>
        {
            if (file == _file && file.Failure is null && !cursor.IsOverrun)
            {
                cursor.Advance(length);
            }

            Review();
        });
    }

    private void CloseFile()
    {
        _file?.Close();
        (_file, _piece) = (null, null);
    }
}
