using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Strings;

/// <summary>LCS key1 key2 [LEN | IDX [MINMATCHLEN n] [WITHMATCHLEN]]: the longest common subsequence of two strings.</summary>
internal static class LcsCommand
{
    /// <summary>Runs LCS.</summary>
    public static void Run(CommandContext context)
    {
        KeyValueEntry first = context.LookupRead(context.Args[1]);
        KeyValueEntry second = context.LookupRead(context.Args[2]);
        if ((first.Exists && first.Type != DataType.String) || (second.Exists && second.Type != DataType.String))
        {
            context.Reply.Error("ERR The specified keys must contain string values"u8);
            return;
        }

        if (!TryParseOptions(context, out LcsRequestOptions options))
        {
            return;
        }

        // Look up the first key again: looking up the second may have deleted an expired key, which invalidates the earlier result.
        first = context.LookupQuiet(context.Args[1]);
        ReadOnlySpan<byte> left = first.Exists ? first.StringValue : default;
        ReadOnlySpan<byte> right = second.Exists ? second.StringValue : default;
        if (LongestCommonSubsequence.TableBytes(left.Length, right.Length) > context.SizeLimit())
        {
            context.Reply.Error("ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len"u8);
            return;
        }

        LongestCommonSubsequence common = new(left, right);
        if (options.Runs)
        {
            ReplyRuns(context.Reply, common.Runs(left, right, options.MinimumLength), common.Length, options.WithLengths);
        }
        else if (options.LengthOnly)
        {
            context.Reply.Integer(common.Length);
        }
        else
        {
            context.Reply.Bulk(common.Text(left, right));
        }
    }

    private static bool TryParseOptions(CommandContext context, out LcsRequestOptions options)
    {
        options = default;
        RequestArguments arguments = context.Args;
        for (int i = 3; i < arguments.Count; i++)
        {
            ReadOnlySpan<byte> word = arguments[i];
            if (Ascii.EqualsIgnoreCase(word, "IDX"u8))
            {
                options.Runs = true;
            }
            else if (Ascii.EqualsIgnoreCase(word, "LEN"u8))
            {
                options.LengthOnly = true;
            }
            else if (Ascii.EqualsIgnoreCase(word, "WITHMATCHLEN"u8))
            {
                options.WithLengths = true;
            }
            else if (Ascii.EqualsIgnoreCase(word, "MINMATCHLEN"u8) && i + 1 < arguments.Count)
            {
                if (!context.TryReadInteger(++i, out options.MinimumLength))
                {
                    return false;
                }
            }
            else
            {
                return context.Refuse(CommonErrorReplies.Syntax);
            }
        }

        if (options.Runs && options.LengthOnly)
        {
            return context.Refuse("ERR If you want both the length and indexes, please just use IDX."u8);
        }

        return true;
    }

    private static void ReplyRuns(ReplyWriter reply, List<LcsMatchRange> runs, int length, bool withLengths)
    {
        reply.Map(2);
        reply.Bulk("matches"u8);
        reply.Array(runs.Count);
        foreach (LcsMatchRange run in runs)
        {
            reply.Array(withLengths ? 3 : 2);
            reply.Array(2);
            reply.Integer(run.FirstStart);
            reply.Integer(run.FirstEnd);
            reply.Array(2);
            reply.Integer(run.SecondStart);
            reply.Integer(run.SecondEnd);
            if (withLengths)
            {
                reply.Integer(run.Length);
            }
        }

        reply.Field("len"u8, length);
    }

    private struct LcsRequestOptions
    {
        public bool Runs;
        public bool LengthOnly;
        public bool WithLengths;
        public long MinimumLength;
    }
}
