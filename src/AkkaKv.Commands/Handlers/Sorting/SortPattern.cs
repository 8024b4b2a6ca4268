using System.Buffers;
using AkkaKv.Commands.Handlers.Hashes;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.Scripts;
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
    public static bool TryFind(CommandContext context, ITentativeRun? run, ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> element, out CollectionElement value)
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
        bool found = run is null ? TryRead(context, key, field, out value) : TryReadAtOwner(context, run, key.ToArray(), field, out value);
        if (rented is not null)
        {
            ScratchArrays.Return(rented);
        }

        return found;
    }

    /// <summary>Reads a string, or a field of a hash if one is named.</summary>
    private static bool TryRead(CommandContext context, scoped ReadOnlySpan<byte> key, ReadOnlySpan<byte> field, out CollectionElement value)
    {
        KeyValueEntry entry = context.LookupRead(key);
        bool isString = entry.Exists && field.IsEmpty && entry.Type == DataType.String;
        value = isString ? new CollectionElement(entry.StringValue) : default;
        return isString || (entry.Exists && !field.IsEmpty && entry.Type == DataType.Hash && context.ReadHash(entry).TryGet(field, out value));
    }

    /// <summary>Reads a key as a script's GET or HGET does. The run notes a key or a reply that it lacks, and is repeated with all of them.</summary>
    private static bool TryReadAtOwner(CommandContext context, ITentativeRun run, byte[] key, ReadOnlySpan<byte> field, out CollectionElement value)
    {
        OwnedRequestArguments read = field.IsEmpty ? new("GET"u8.ToArray(), key) : new("HGET"u8.ToArray(), key, field.ToArray());
        if (run.Intercept(context.Session, CommandTable.Default.FindForCall(read.View)!, read.View, context.Database.Index) is not { } reply)
        {
            return TryRead(context, run.Copies.ByKey.GetValueOrDefault(key, key), field, out value);
        }

        RespValue found = PlanStepShorthands.Parse(reply);
        value = new CollectionElement(found.Bytes);
        return found is { IsNull: false, IsError: false };
    }

    /// <summary>The index of the first asterisk in a SORT BY or GET pattern, or -1. As in Redis, the search stops at a zero byte.</summary>
    private static int IndexOfAsterisk(ReadOnlySpan<byte> pattern) => CString.Of(pattern).IndexOf((byte)'*');
}
