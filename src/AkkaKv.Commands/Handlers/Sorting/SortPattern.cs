using System.Buffers;
using AkkaKv.Commands.Handlers.Hashes;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Sorting;

/// <summary>
/// The patterns of SORT's BY and GET: a key name in which the element replaces an asterisk, optionally followed by "->" and a hash field. "#" is the element
/// itself.
/// </summary>
internal static class SortPattern
{
    private const int ScratchSize = 256;

    /// <summary>Whether the pattern contains an asterisk.</summary>
    public static bool HasAsterisk(ReadOnlySpan<byte> pattern) => IndexOfAsterisk(pattern) >= 0;

    /// <summary>
    /// Looks up the value that a SORT BY or GET pattern selects for an element. Returns false if the key or field is missing, the key has the wrong type, or
    /// the pattern is not "#" and has no asterisk. The value is valid until the next lookup.
    /// </summary>
    public static bool TryFind(CommandContext context, ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> element, out CollectionElement value)
    {
        if (pattern is [(byte)'#'])
        {
            value = new CollectionElement(element);
            return true;
        }

        value = default;
        int position = IndexOfAsterisk(pattern);
        if (position < 0)
        {
            return false;
        }

        ReadOnlySpan<byte> behind = pattern[(position + 1)..];
        ReadOnlySpan<byte> field = default;
        int arrow = CString.Of(behind).IndexOf("->"u8);
        bool hasField = arrow >= 0 && arrow + 2 < behind.Length && behind[arrow + 2] != 0;
        if (hasField)
        {
            field = behind[(arrow + 2)..];
            behind = behind[..arrow];
        }

        int length = position + element.Length + behind.Length;
        byte[]? rented = length > ScratchSize ? ArrayPool<byte>.Shared.Rent(length) : null;
        Span<byte> scratch = stackalloc byte[ScratchSize];
        Span<byte> key = rented is null ? scratch[..length] : rented.AsSpan(0, length);
        pattern[..position].CopyTo(key);
        element.CopyTo(key[position..]);
        behind.CopyTo(key[(position + element.Length)..]);
        KeyValueEntry entry = context.LookupRead(key);
        bool found = false;
        if (entry.Exists && hasField && entry.Type == DataType.Hash)
        {
            found = context.ReadHash(entry).TryGet(field, out value);
        }
        else if (entry.Exists && !hasField && entry.Type == DataType.String)
        {
            value = new CollectionElement(entry.StringValue);
            found = true;
        }

        if (rented is not null)
        {
            ScratchArrays.Return(rented);
        }

        return found;
    }

    /// <summary>The index of the first asterisk in a SORT BY or GET pattern, or -1. As in Redis, the search stops at a zero byte.</summary>
    private static int IndexOfAsterisk(ReadOnlySpan<byte> pattern) => CString.Of(pattern).IndexOf((byte)'*');
}
