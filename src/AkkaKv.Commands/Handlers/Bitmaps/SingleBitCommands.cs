using AkkaKv.Commands.Handlers.Strings;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Bitmaps;

/// <summary>SETBIT and GETBIT.</summary>
internal static class SingleBitCommands
{
    /// <summary>SETBIT key offset 0|1: sets a bit and replies with its previous value.</summary>
    public static void Set(CommandContext context)
    {
        if (!context.TryParseBitOffset(2, fieldBits: 0, out long offset))
        {
            return;
        }

        if (!DecimalNumber.TryParse(context.Args[3], out long bit) || bit is not (0 or 1))
        {
            context.Reply.Error("ERR bit is not an integer or out of range"u8);
            return;
        }

        ReadOnlySpan<byte> key = context.Args[1];
        if (!BitmapValue.TryOpen(context, key, offset, out Span<byte> value, out bool grown))
        {
            return;
        }

        ref byte target = ref value[(int)(offset >> 3)];
        int shift = 7 - (int)(offset & 7);
        int old = (target >> shift) & 1;
        if (grown || old != bit)
        {
            target = (byte)((target & ~(1 << shift)) | ((int)bit << shift));
            context.SignalModified(key);
            context.NotifyKeyspaceEvent(KeyspaceEvents.String, "setbit"u8, key);
        }

        context.Reply.Integer(old);
    }

    /// <summary>GETBIT key offset: replies with the bit at the offset, or 0 if the offset is past the end of the value.</summary>
    public static void Get(CommandContext context)
    {
        if (context.TryParseBitOffset(2, fieldBits: 0, out long offset) && context.TryReadString(context.Args[1], out KeyValueEntry entry))
        {
            context.Reply.Integer(entry.Exists ? (long)BitFieldAccess.Read(entry.StringValue, offset, 1) : 0);
        }
    }
}
