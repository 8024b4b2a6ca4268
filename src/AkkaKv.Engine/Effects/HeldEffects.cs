using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;

namespace AkkaKv.Engine.Effects;

internal enum HeldEffectKind
{
    KeyChanged,
    Wake,
    Event,
    FieldEvent,
    Message,
    ShardMessage,
    MessageElsewhere,
}

/// <summary>An effect that waits until its change is committed.</summary>
/// <param name="Kind">What has happened.</param>
/// <param name="Subject">The key or the channel.</param>
/// <param name="Text">The event's name or the message.</param>
/// <param name="Database">The key's database.</param>
/// <param name="By">The session that has changed the key.</param>
/// <param name="Fields">The fields of a hash that an event names.</param>
internal readonly record struct HeldEffect(
    HeldEffectKind Kind, ReadOnlyMemory<byte> Subject, ReadOnlyMemory<byte> Text, Database? Database, ClientSession? By, List<byte[]>? Fields);

/// <summary>The effects of a run that may still be undone, in their order. A run of ordinary size allocates nothing here.</summary>
internal sealed class HeldEffects
{
    private const int BufferBytes = 32 * 1024;
    private const int KeptCapacityMax = 1024;

    private byte[] _buffer = [];
    private int _used;

    public List<HeldEffect> All { get; } = [];

    public void Add(
        HeldEffectKind kind, ReadOnlySpan<byte> subject, ReadOnlySpan<byte> text = default, Database? database = null, ClientSession? by = null,
        List<byte[]>? fields = null) => All.Add(new HeldEffect(kind, Copy(subject), Copy(text), database, by, fields));

    /// <summary>A loop that writes one key adds one entry.</summary>
    public void AddKeyChange(ClientSession? by, Database database, ReadOnlySpan<byte> key)
    {
        if (All is not [.., { Kind: HeldEffectKind.KeyChanged } last] || last.Database != database || last.By != by || !key.SequenceEqual(last.Subject.Span))
        {
            Add(HeldEffectKind.KeyChanged, key, database: database, by: by);
        }
    }

    public void Clear()
    {
        All.Clear();
        _used = 0;
        if (All.Capacity > KeptCapacityMax)
        {
            All.Capacity = KeptCapacityMax;
        }
    }

    private ReadOnlyMemory<byte> Copy(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > BufferBytes)
        {
            return bytes.ToArray();
        }

        // The earlier effects keep the full buffer alive.
        if (bytes.Length > _buffer.Length - _used)
        {
            (_buffer, _used) = (new byte[BufferBytes], 0);
        }

        Memory<byte> copy = _buffer.AsMemory(_used, bytes.Length);
        bytes.CopyTo(copy.Span);
        _used += bytes.Length;
        return copy;
    }
}
