using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Table;

/// <summary>Finds the keys of a request by its command's key specifications.</summary>
public static class CommandKeyExtractor
{
    /// <summary>
    /// Finds the argument positions of the keys in <paramref name="request"/>, each with the key specification that matched it. Returns false if the request
    /// does not fit one of its command's key specifications, which makes it invalid.
    /// </summary>
    /// <param name="row">The request's row in the command table.</param>
    /// <param name="request">The request whose keys are to be found.</param>
    /// <param name="keys">Receives the argument positions of the keys.</param>
    /// <param name="withChannels">Whether to include shard channels, which hash to slots like keys.</param>
    public static bool TryFind(CommandRow row, in RequestArguments request, List<(int Position, KeySpec Spec)> keys, bool withChannels = false)
    {
        if (row.Name == "migrate")
        {
            // MIGRATE's keys cannot be found by searching for the keyword KEYS, because the password argument may be that word too.
            return TryFindMigrating(row, request, keys);
        }

        // An enumerator would be allocated for each request.
        for (int index = 0; index < row.Keys.Count; index++)
        {
            KeySpec spec = row.Keys[index];
            if (!withChannels && spec.Flags.Contains("not_key", StringComparison.Ordinal))
            {
                continue;
            }

            if (spec.Begin is KeyStartUnknown)
            {
                // SORT needs its own parser to find its destination key: searching for the keyword STORE fails if a pattern is that same word. Keys produced by
                // BY and GET patterns are not arguments, so they are not listed.
                int target = row.Name == "sort" && spec.Flags.StartsWith("OW", StringComparison.Ordinal) ? FindSortTarget(request) : 0;
                if (target > 0)
                {
                    keys.Add((target, spec));
                }

                continue;
            }

            int begin = Begin(spec.Begin, request);
            if (begin < 0)
            {
                continue;
            }

            if (!TryAdd(spec, begin, request, keys))
            {
                return false;
            }
        }

        return true;
    }

    private static bool TryFindMigrating(CommandRow row, in RequestArguments request, List<(int Position, KeySpec Spec)> keys)
    {
        if (!TryFindMigrateKeys(request, out int first, out int count))
        {
            return false;
        }

        for (int i = 0; i < count; i++)
        {
            keys.Add((first + i, row.Keys[0]));
        }

        return true;
    }

    private static int Begin(KeyStartLocator search, in RequestArguments request)
    {
        switch (search)
        {
            case KeyStartAtPosition index:
                return index.Position < request.Count ? index.Position : -1;
            case KeyStartAfterKeyword keyword:
                int step = keyword.StartFrom > 0 ? 1 : -1;
                int start = keyword.StartFrom > 0 ? keyword.StartFrom : request.Count + keyword.StartFrom;
                for (int i = start; i > 0 && i < request.Count; i += step)
                {
                    if (Ascii.EqualsIgnoreCase(request[i], keyword.Keyword))
                    {
                        return i + 1 < request.Count ? i + 1 : -1;
                    }
                }

                return -1;
            default:
                return -1;
        }
    }

    private static bool TryAdd(KeySpec spec, int begin, in RequestArguments request, List<(int Position, KeySpec Spec)> keys)
    {
        int last;
        int step;
        switch (spec.Find)
        {
            case KeyArgumentRange range:
                step = range.Step;
                last = range.Last >= 0
                    ? begin + range.Last
                    : range.Limit <= 1 || range.Last < -1
                        ? request.Count + range.Last
                        : begin + ((request.Count - begin) / range.Limit) - 1;
                break;
            case NumKeysKeyFinder count:
                step = count.Step;
                if (begin + count.NumberIndex >= request.Count
                    || !DecimalNumber.TryParse(request[begin + count.NumberIndex], out long number) || number < 0 || number > request.Count)
                {
                    return false;
                }

                begin += count.FirstKey;
                last = begin + ((int)number - 1) * step;
                break;
            default:
                return true;
        }

        if (last >= request.Count)
        {
            return false;
        }

        for (int i = begin; i <= last; i += step)
        {
            keys.Add((i, spec));
        }

        return true;
    }

    /// <summary>
    /// Returns the argument index of the STORE destination key in a SORT request, which may be invalid; 0 if there is none. If STORE occurs more than once, the
    /// last one is used.
    /// </summary>
    private static int FindSortTarget(in RequestArguments request)
    {
        int target = 0;
        for (int i = 2; i < request.Count; i++)
        {
            if (Ascii.EqualsIgnoreCase(request[i], "LIMIT"u8))
            {
                i += 2;
            }
            else if (Ascii.EqualsIgnoreCase(request[i], "GET"u8) || Ascii.EqualsIgnoreCase(request[i], "BY"u8))
            {
                i++;
            }
            else if (i + 1 < request.Count && Ascii.EqualsIgnoreCase(request[i], "STORE"u8))
            {
                target = i + 1;
            }
        }

        return target;
    }

    /// <summary>Finds the keys of a possibly malformed MIGRATE, for COMMAND GETKEYS and ACL checks. False if there are none.</summary>
    private static bool TryFindMigrateKeys(in RequestArguments request, out int first, out int count)
    {
        const int KeyPosition = 3, FirstOption = 6;
        (first, count) = (KeyPosition, 1);
        for (int i = FirstOption; i < request.Count; i++)
        {
            ReadOnlySpan<byte> word = request[i];
            if (Ascii.EqualsIgnoreCase(word, "KEYS"u8))
            {
                if (!request[KeyPosition].IsEmpty)
                {
                    return false;
                }

                (first, count) = (i + 1, request.Count - i - 1);
                return true;
            }

            i += Ascii.EqualsIgnoreCase(word, "AUTH"u8) ? 1 : Ascii.EqualsIgnoreCase(word, "AUTH2"u8) ? 2 : 0;
        }

        return request.Count > KeyPosition;
    }
}
