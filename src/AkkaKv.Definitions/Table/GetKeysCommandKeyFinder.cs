using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Table;

/// <summary>
/// Finds a request's keys for COMMAND GETKEYS. The request is not executed and may be malformed. If it does not match the command's key specifications, the key
/// count is parsed leniently, like C's atoi, as in Redis: <c>SINTERCARD 1.5 a</c> has one key.
/// </summary>
internal static class GetKeysCommandKeyFinder
{
    /// <summary>A placeholder key specification without flags, for keys of which it is unknown whether the command reads or writes them.</summary>
    private static readonly KeySpec Unflagged = KeySpec.Range("", 0);

    /// <summary>Adds the argument positions of a request's keys, each with the key specification that found it; adds none if the request is invalid.</summary>
    public static void Find(CommandRow row, in RequestArguments request, List<(int Position, KeySpec Spec)> keys, RedisVersion version)
    {
        int arguments = request.Count;
        if (version == RedisVersion.Redis88 && row.Name == "pfmerge" && arguments == 2)
        {
            keys.Add((1, row.Keys[0]));
            return;
        }

        if (CommandKeyExtractor.TryFind(row, request, keys) && !HasEmptyCount(row, request)
            && !row.Keys.Any(spec => spec.Begin is KeyStartAtPosition index && index.Position >= arguments))
        {
            return;
        }

        keys.Clear();
        if (row.Keys.FirstOrDefault(spec => spec.Find is NumKeysKeyFinder) is { Begin: KeyStartAtPosition begin, Find: NumKeysKeyFinder count })
        {
            AddKeysByLenientCount(request, begin.Position + count.NumberIndex, begin.Position + count.FirstKey, keys);

            // Also report the destination key, which precedes the numkeys argument in ZUNIONSTORE and similar commands.
            if (keys.Count > 0 && row.Keys[0].Find is KeyArgumentRange)
            {
                keys.Add((1, Unflagged));
            }
        }
    }

    private static bool HasEmptyCount(CommandRow row, in RequestArguments request)
    {
        foreach (KeySpec spec in row.Keys)
        {
            if (spec is { Begin: KeyStartAtPosition begin, Find: NumKeysKeyFinder count } && request[begin.Position + count.NumberIndex].SequenceEqual("0"u8))
            {
                return true;
            }
        }

        return false;
    }

    private static void AddKeysByLenientCount(in RequestArguments request, int numberAt, int first, List<(int Position, KeySpec Spec)> keys)
    {
        int number = numberAt < request.Count ? LeadingNumber(request[numberAt]) : 0;
        if (number < 1 || number > request.Count - first)
        {
            return;
        }

        for (int i = 0; i < number; i++)
        {
            keys.Add((first + i, Unflagged));
        }
    }

    /// <summary>Parses the number at the start of a text and returns its lower 32 bits; 0 if there is no number.</summary>
    private static int LeadingNumber(ReadOnlySpan<byte> text)
    {
        text = text.TrimStart(" \t\n\v\f\r"u8);
        bool isNegative = text is [(byte)'-', ..];
        if (text is [(byte)'-' or (byte)'+', ..])
        {
            text = text[1..];
        }

        Int128 number = 0;
        foreach (byte digit in text)
        {
            if (digit is < (byte)'0' or > (byte)'9')
            {
                break;
            }

            number = Int128.Min((number * 10) + (digit - '0'), (Int128)long.MaxValue + (isNegative ? 1 : 0));
        }

        return unchecked((int)(long)(isNegative ? -number : number));
    }
}
