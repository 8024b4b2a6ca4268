using System.Numerics;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Routing.Shards;

/// <summary>The reply that a client is owed to one request, in the order of its requests. The replies of different shards come in any order.</summary>
internal sealed class PendingAnswer
{
    /// <summary>Up to this length an early reply is kept in an array of the answer's own: in <see cref="Early"/> it would occupy a whole segment.</summary>
    public const int ShortMax = 512;

    private byte[] _short = [];
    private int _shortLength;
    private OutputBuffer? _early;
    private byte[]?[]? _parts;
    private int _missing;

    /// <summary>What has come before its turn. Most answers never need it, and looking at it would cost each a miss of the cache.</summary>
    public OutputBuffer Early => _early ??= new OutputBuffer();

    /// <summary>Whether there is something in <see cref="Early"/>.</summary>
    public bool HasEarly => _early is { IsEmpty: false };

    /// <summary>What <see cref="EndShort(ReadOnlySpan{byte})"/> was given.</summary>
    public ReadOnlySpan<byte> Short => _short.AsSpan(0, _shortLength);

    /// <summary>The client gets a shard's reply as it is, and nothing of it is kept yet.</summary>
    public bool IsPlain => !IsJoined && !IsMuted && Whole is null && !HasEarly;

    /// <summary>Its request is a plain one that came together with the one before it, and went to this shard; null: nothing is to wait for it.</summary>
    public ShardLane? ComesSoonFrom { get; set; }

    /// <summary>All of it has come.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>The client does not want it.</summary>
    public bool IsMuted { get; private set; }

    /// <summary>It is made of the replies of several shards, or of one that has to be changed.</summary>
    public bool IsJoined => _parts is { Length: > 0 };

    /// <summary>How the parts become one.</summary>
    public JoinBy Join { get; private set; }

    /// <summary>Whether the request changes something, so that one shard's refusal does not say what became of all of it. Set after each beginning in parts.</summary>
    public bool Changes { get; set; }

    /// <summary>See <see cref="ReplyJoin.Write"/>.</summary>
    public IReadOnlyList<int[]>? Places { get; private set; }

    /// <summary>Of SCAN: where it stands, and how many shards there are.</summary>
    public (ShardCursor At, Func<SlotMap?> Map)? Cursor { get; private set; }

    /// <summary>It is itself a part of another answer, because its request had to be divided on the way; null: the client gets it.</summary>
    public (PendingAnswer Answer, int Part)? Whole { get; init; }

    /// <summary>Begins anew, for a reply of one shard.</summary>
    public void Begin(bool isMuted)
    {
        _early?.Clear();
        (_shortLength, ComesSoonFrom) = (0, null);
        (IsComplete, IsMuted, _parts, Places, Cursor) = (false, isMuted, null, null, null);
    }

    /// <summary>Begins anew, for the replies of several shards.</summary>
    public void Begin(bool isMuted, int parts, JoinBy join, IReadOnlyList<int[]>? places, (ShardCursor At, Func<SlotMap?> Map)? cursor = null)
    {
        Begin(isMuted);
        (_parts, _missing, Join, Places, Cursor) = (new byte[]?[parts], parts, join, places, cursor);
    }

    /// <summary>The reply of one shard is whole.</summary>
    public void End()
    {
        IsComplete = true;
        if (Whole is not { } whole)
            return;
        if (whole.Answer.IsJoined)
        {
            whole.Answer.EndPart(whole.Part, Early.ToArray());
            return;
        }

        Early.MoveTo(whole.Answer.Early);
        whole.Answer.End();
    }

    /// <summary>A plain answer has come, in no more than <see cref="ShortMax"/> bytes.</summary>
    public void EndShort(ReadOnlySpan<byte> reply) => reply.CopyTo(EndShort(reply.Length));

    /// <summary>A plain answer has come; takes it from the beginning of <paramref name="replies"/>.</summary>
    public void EndWith(OutputBuffer replies, int length)
    {
        if (length <= ShortMax)
        {
            replies.MoveFirstTo(EndShort(length));
            return;
        }

        replies.MoveFirstTo(Early, length);
        End();
    }

    /// <summary>One of the parts is whole.</summary>
    public void EndPart(int part, byte[] reply)
    {
        _parts![part] = reply;
        if (--_missing > 0)
            return;
        if (Cursor is { } cursor)
            cursor.At.WriteReply(reply, cursor.Map()!, Early);
        else
            ReplyJoin.Write(Join, _parts!, Places, Changes, Early);
        End();
    }

    private Span<byte> EndShort(int length)
    {
        if (_short.Length < length)
            _short = new byte[BitOperations.RoundUpToPowerOf2((uint)length)];
        (_shortLength, IsComplete) = (length, true);
        return _short.AsSpan(0, length);
    }
}
