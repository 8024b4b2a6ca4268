using AkkaKv.Definitions;
using AkkaKv.Engine.Scripts;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Sorting;

/// <summary>
/// The arguments of SORT: key [BY pattern] [LIMIT offset count] [GET pattern]… [ASC|DESC] [ALPHA] [STORE destination]. Each pattern is stored as its index in
/// the request's arguments.
/// </summary>
internal sealed class SortRequest
{
    /// <summary>Whether SORT has the DESC option.</summary>
    public bool IsDescending { get; private set; }

    /// <summary>Whether SORT has the ALPHA option, which compares elements as strings instead of as numbers.</summary>
    public bool IsAlphabetic { get; private set; }

    /// <summary>Whether SORT's BY pattern has no asterisk, so that the elements are left in their stored order.</summary>
    public bool IsUnsorted { get; private set; }

    /// <summary>The argument index of the BY pattern; 0 if there is none.</summary>
    public int WeightPattern { get; private set; }

    /// <summary>The argument index of STORE's destination key; 0 if there is none.</summary>
    public int Target { get; private set; }

    /// <summary>The argument indexes of the GET patterns.</summary>
    public List<int> Gets { get; } = [];

    /// <summary>The run of a request across shards, through which the patterns reach their keys; otherwise null.</summary>
    public ITentativeRun? Run { get; private init; }

    private long Offset { get; set; }

    private long Count { get; set; } = -1;

    /// <summary>Parses SORT's arguments. On failure, writes the error and returns null.</summary>
    public static SortRequest? TryRead(CommandContext context, bool mayStore, ITentativeRun? run)
    {
        var request = new SortRequest { Run = run };
        for (int i = 2; i < context.Args.Count; i++)
        {
            int left = context.Args.Count - 1 - i;
            if (context.IsWord(i, "ASC"u8))
            {
                request.IsDescending = false;
            }
            else if (context.IsWord(i, "DESC"u8))
            {
                request.IsDescending = true;
            }
            else if (context.IsWord(i, "ALPHA"u8))
            {
                request.IsAlphabetic = true;
            }
            else if (left >= 2 && context.IsWord(i, "LIMIT"u8))
            {
                if (!context.TryReadInteger(i + 1, out long offset) || !context.TryReadInteger(i + 2, out long count))
                {
                    return null;
                }

                (request.Offset, request.Count) = (offset, count);
                i += 2;
            }
            else if (mayStore && left >= 1 && context.IsWord(i, "STORE"u8))
            {
                request.Target = ++i;
            }
            else if (left >= 1 && context.IsWord(i, "BY"u8))
            {
                request.WeightPattern = ++i;
                request.IsUnsorted |= !SortPattern.HasAsterisk(context.Args[i]);
                if (SortPattern.HasAsterisk(context.Args[i]) && !context.HasAllKeys && run is null)
                {
                    context.RefuseAcrossShards("ERR BY option of SORT denied in Cluster mode.");
                    return null;
                }

                if (SortPattern.HasAsterisk(context.Args[i]) && !context.MayReadAllKeys)
                {
                    context.Reply.Error("ERR BY option of SORT denied due to insufficient ACL permissions."u8);
                    return null;
                }
            }
            else if (left >= 1 && context.IsWord(i, "GET"u8))
            {
                if (SortPattern.HasAsterisk(context.Args[i + 1]) && !context.HasAllKeys && run is null)
                {
                    context.RefuseAcrossShards("ERR GET option of SORT denied in Cluster mode.");
                    return null;
                }

                if (!context.MayReadAllKeys)
                {
                    context.Reply.Error("ERR GET option of SORT denied due to insufficient ACL permissions."u8);
                    return null;
                }

                request.Gets.Add(++i);
            }
            else
            {
                context.Reply.Error(CommonErrorReplies.Syntax);
                return null;
            }
        }

        return request;
    }

    /// <summary>
    /// Makes SORT sort a set alphabetically, despite a BY that skips sorting, if the result is stored or returned to a script. A set's own order is not
    /// deterministic.
    /// </summary>
    public void ForceDeterministicOrder(DataType type, bool isInScript)
    {
        if (IsUnsorted && type == DataType.Set && (Target > 0 || isInScript))
        {
            IsUnsorted = false;
            IsAlphabetic = true;
            WeightPattern = 0;
        }
    }

    /// <summary>Applies SORT's LIMIT to <paramref name="length"/> elements, and returns the first index and the number of elements to return.</summary>
    public (int First, int Count) Window(long length)
    {
        long first = Math.Clamp(Offset, 0, length);
        long count = Count < 0 ? length : Count;
        return ((int)first, (int)Math.Min(count, length - first));
    }
}
