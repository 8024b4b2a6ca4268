using System.Buffers;
using System.Text;
using AkkaKv.Commands.Handlers.Strings;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Bitmaps;

/// <summary>
/// Implements BITOP AND|OR|XOR|NOT|DIFF|DIFF1|ANDOR|ONE destination source…. The reply is the length of the result, which equals that of the longest source.
/// </summary>
internal static class BitOpCommand
{
    private const int FirstSource = 3;
    private const int BlockLength = 8 * 1024;

    /// <summary>Runs BITOP.</summary>
    public static void Run(CommandContext context)
    {
        if (!TryParseOperation(context.Args[1], out BitwiseOperation operation))
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
            return;
        }

        if (operation == BitwiseOperation.Not && context.Args.Count != FirstSource + 1)
        {
            context.Reply.Error("ERR BITOP NOT must be called with a single source key."u8);
            return;
        }

        if (ComparesWithFirst(operation) && context.Args.Count == FirstSource + 1)
        {
            context.Reply.Error($"ERR BITOP {Encoding.ASCII.GetString(context.Args[1]).ToUpperInvariant()} must be called with at least two source keys.");
            return;
        }

        int length = 0;
        for (int i = FirstSource; i < context.Args.Count; i++)
        {
            KeyValueEntry source = context.LookupRead(context.Args[i]);
            if (source.Exists && source.Type != DataType.String)
            {
                context.Reply.Error(CommonErrorReplies.WrongType);
                return;
            }

            length = Math.Max(length, source.Exists ? source.StringValue.Length : 0);
        }

        ReadOnlySpan<byte> destination = context.Args[2];
        if (length >= LargeValueReceiveBuffer.LengthMin)
        {
            StoreLarge(context, operation, length);
        }
        else if (length > 0)
        {
            byte[] result = ArrayPool<byte>.Shared.Rent(length);
            Store(context, operation, result.AsSpan(0, length));
            ArrayPool<byte>.Shared.Return(result);
        }
        else if (context.Database.Remove(destination))
        {
            context.SignalModified(destination);
            context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "del"u8, destination);
            if (IsNewerThanRedis70(operation))
            {
                context.PropagateInstead("DEL"u8, destination);
            }
        }

        context.Reply.Integer(length);
    }

    /// <summary>
    /// Whether a BITOP operation is unknown to Redis 7.0. For such an operation, the result is propagated to replicas instead of the command.
    /// </summary>
    private static bool IsNewerThanRedis70(BitwiseOperation operation) => ComparesWithFirst(operation) || operation == BitwiseOperation.One;

    private static bool ComparesWithFirst(BitwiseOperation operation) => operation is BitwiseOperation.Diff or BitwiseOperation.Diff1 or BitwiseOperation.AndOr;

    /// <summary>Computes the result in memory that the store then adopts, so that it is written only once.</summary>
    private static void StoreLarge(CommandContext context, BitwiseOperation operation, int length)
    {
        LargeValueReceiveBuffer? received = context.Store.AdoptableBuffer;
        LargeValueReceiveBuffer result = context.Store.CreateLargeValue(length);
        context.Store.AdoptableBuffer = result;
        try
        {
            Store(context, operation, result.GetSpan()[..length]);
        }
        finally
        {
            context.Store.AdoptableBuffer = received;
            result.Release();
        }
    }

    private static void Store(CommandContext context, BitwiseOperation operation, Span<byte> result)
    {
        ReadOnlySpan<byte> destination = context.Args[2];
        Combine(context, operation, result);
        KeyValueEntry entry = context.OverwriteString(destination, result, Database.NoExpiry);
        entry.Form = StringEncodingHint.Raw;
        context.NotifyKeyspaceEvent(KeyspaceEvents.String, "set"u8, destination);
        if (IsNewerThanRedis70(operation))
        {
            context.PropagateInstead("SET"u8, destination, result);
        }
    }

    /// <summary>Writes every byte of <paramref name="result"/>, whose content is undefined before.</summary>
    private static void Combine(CommandContext context, BitwiseOperation operation, Span<byte> result)
    {
        if (operation == BitwiseOperation.One)
        {
            CombineOne(context, result);
            return;
        }

        if (operation == BitwiseOperation.Not)
        {
            BitwiseKernel.Invert(result, Source(context, FirstSource));
            return;
        }

        ReadOnlySpan<byte> combined = operation is BitwiseOperation.Diff1 or BitwiseOperation.AndOr
            ? BitwiseKernel.Fold(
                operation == BitwiseOperation.Diff1 ? BitwiseOperation.Diff : BitwiseOperation.And,
                result, FoldFrom(context, FirstSource + 1, BitwiseOperation.Or, result), Source(context, FirstSource))
            : FoldFrom(context, FirstSource, operation, result);

        // This copies only a single source. Anything else is in place already.
        combined.CopyTo(result);
        result[combined.Length..].Clear();
    }

    private static ReadOnlySpan<byte> FoldFrom(CommandContext context, int first, BitwiseOperation operation, Span<byte> result)
    {
        ReadOnlySpan<byte> combined = Source(context, first);
        for (int i = first + 1; i < context.Args.Count; i++)
        {
            combined = BitwiseKernel.Fold(operation, result, combined, Source(context, i));
        }

        return combined;
    }

    /// <summary>Computes BITOP ONE in fixed-size chunks, so that it needs no scratch buffer as large as the result.</summary>
    private static void CombineOne(CommandContext context, Span<byte> result)
    {
        Span<byte> seen = stackalloc byte[BlockLength];
        for (int start = 0; start < result.Length; start += BlockLength)
        {
            Span<byte> once = result.Slice(start, Math.Min(BlockLength, result.Length - start));
            ReadOnlySpan<byte> first = BlockOf(Source(context, FirstSource), start);
            first.CopyTo(once);
            once[first.Length..].Clear();
            once.CopyTo(seen);
            for (int i = FirstSource + 1; i < context.Args.Count; i++)
            {
                BitwiseKernel.FoldOne(once, seen, BlockOf(Source(context, i), start));
            }
        }
    }

    private static ReadOnlySpan<byte> BlockOf(ReadOnlySpan<byte> source, int start) =>
        source.Length > start ? source.Slice(start, Math.Min(BlockLength, source.Length - start)) : default;

    private static ReadOnlySpan<byte> Source(CommandContext context, int argument)
    {
        // This lookup cannot remove a key: on a master, the earlier lookups have already removed the expired source keys, and a replica only hides expired
        // keys.
        KeyValueEntry source = context.LookupQuiet(context.Args[argument]);
        return source.Exists ? source.StringValue : default;
    }

    private static bool TryParseOperation(ReadOnlySpan<byte> word, out BitwiseOperation operation)
    {
        operation = Ascii.EqualsIgnoreCase(word, "AND"u8) ? BitwiseOperation.And
            : Ascii.EqualsIgnoreCase(word, "OR"u8) ? BitwiseOperation.Or
            : Ascii.EqualsIgnoreCase(word, "XOR"u8) ? BitwiseOperation.Xor
            : Ascii.EqualsIgnoreCase(word, "DIFF"u8) ? BitwiseOperation.Diff
            : Ascii.EqualsIgnoreCase(word, "DIFF1"u8) ? BitwiseOperation.Diff1
            : Ascii.EqualsIgnoreCase(word, "ANDOR"u8) ? BitwiseOperation.AndOr
            : Ascii.EqualsIgnoreCase(word, "ONE"u8) ? BitwiseOperation.One
            : BitwiseOperation.Not;
        return operation != BitwiseOperation.Not || Ascii.EqualsIgnoreCase(word, "NOT"u8);
    }
}
