using System.IO.Hashing;

namespace AkkaKv.Router.Forwarding;

/// <summary>
/// Remembers the part of a long reply that a client has been sent. If the master dies, the client gets the rest from the next master's reply, provided that
/// this begins with the same bytes.
/// </summary>
internal sealed class StreamedReply
{
    private readonly XxHash3 _hash = new();
    private long _length;

    /// <summary>Whether the reply has broken off, so that the next one must arrive whole.</summary>
    public bool IsInterrupted { get; set; }

    public void Begin()
    {
        _hash.Reset();
        (_length, IsInterrupted) = (0, false);
    }

    public void Add(ReadOnlySpan<byte> sent)
    {
        _hash.Append(sent);
        _length += sent.Length;
    }

    /// <summary>What a whole reply has beyond the part that was sent; empty if it does not begin with that part.</summary>
    public ReadOnlySpan<byte> FindRest(ReadOnlySpan<byte> whole) =>
        whole.Length > _length && XxHash3.HashToUInt64(whole[..(int)_length]) == _hash.GetCurrentHashAsUInt64() ? whole[(int)_length..] : default;
}
