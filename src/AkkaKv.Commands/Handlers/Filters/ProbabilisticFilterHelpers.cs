using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Filters;

/// <summary>Helpers shared by the Bloom and cuckoo filter commands. As in RedisBloom, several errors lack the ERR prefix.</summary>
internal static class ProbabilisticFilterHelpers
{
    public static ReadOnlySpan<byte> NotFound => "ERR not found"u8;

    public static ReadOnlySpan<byte> KeyExists => "ERR item exists"u8;

    public static ReadOnlySpan<byte> UnknownArgument => "Unknown argument received"u8;

    /// <summary>Looks up the Bloom or cuckoo filter at the command's key for reading. If there is none, writes an error reply and returns false.</summary>
    public static bool TryReadExisting(CommandContext context, DataType type, out KeyValueEntry entry) =>
        context.TryRead(context.Args[1], type, out entry) && (entry.Exists || context.Refuse(NotFound));

    /// <summary>
    /// Checks that the command's key does not exist, so that a Bloom or cuckoo filter can be created there. If it exists, writes an error reply and returns
    /// false.
    /// </summary>
    public static bool IsKeyFree(CommandContext context, DataType type) =>
        context.TryWrite(context.Args[1], type, out KeyValueEntry entry) && (!entry.Exists || context.Refuse(KeyExists));

    /// <summary>
    /// Reports the key of a new Bloom or cuckoo filter as modified, and sends replicas the filter's header instead of the original command. That command takes
    /// some parameters from server settings, which may differ on replicas.
    /// </summary>
    public static void Created(CommandContext context, ReadOnlySpan<byte> loadCommand, ReadOnlySpan<byte> header)
    {
        context.SignalModified(context.Args[1]);
        context.PropagateInstead(4);
        context.PropagateArgument(loadCommand);
        context.PropagateArgument(context.Args[1]);
        context.PropagateArgument(1);
        context.PropagateArgument(header);
    }

    /// <summary>
    /// Sends replicas an insert command for the Bloom or cuckoo filter instead of the running command. It carries the items in the arguments from
    /// <paramref name="first"/> up to, but not including, <paramref name="end"/>.
    /// </summary>
    public static void PropagateItems(CommandContext context, ReadOnlySpan<byte> insertCommand, int first, int end)
    {
        context.PropagateInstead(4 + end - first);
        context.PropagateArgument(insertCommand);
        context.PropagateArgument(context.Args[1]);
        context.PropagateArgument("NOCREATE"u8);
        context.PropagateArgument("ITEMS"u8);
        for (int i = first; i < end; i++)
        {
            context.PropagateArgument(context.Args[i]);
        }
    }

    /// <summary>
    /// Replies to BF.SCANDUMP or CF.SCANDUMP with the first chunk of <paramref name="rest"/>, the filter data not yet sent. The reply's iterator is the byte
    /// position after the chunk, counted from 1, or 0 if no data are left.
    /// </summary>
    public static void ReplyChunk(CommandContext context, long position, ReadOnlySpan<byte> rest)
    {
        ReadOnlySpan<byte> chunk = rest[..Math.Min(rest.Length, BloomAndCuckooLimits.ChunkBytesMax)];
        context.Reply.Array(2);
        context.Reply.Integer(chunk.IsEmpty ? 0 : position + chunk.Length);
        context.Reply.Bulk(chunk);
    }

    /// <summary>Replies to SCANDUMP at position 0 with the filter's header.</summary>
    public static void ReplyHeader(CommandContext context, ReadOnlySpan<byte> header)
    {
        context.Reply.Array(2);
        context.Reply.Integer(1);
        context.Reply.Bulk(header);
    }

    /// <summary>
    /// One letter of a BF.INSERT or CF.INSERT option, in lower case. Redis recognises these options by single letters, and propagates them as the client
    /// spelled them.
    /// </summary>
    public static char LetterOf(ReadOnlySpan<byte> option, int index) => index < option.Length ? char.ToLowerInvariant((char)option[index]) : '\0';
}
