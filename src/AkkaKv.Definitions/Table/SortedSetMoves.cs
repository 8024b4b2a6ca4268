using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Table;

/// <summary>The arguments of ZMOVE and BZMOVE, besides the keys, the timeout and the bounds.</summary>
/// <param name="FromTop">MAX: the highest scores are moved, the highest first.</param>
/// <param name="IsByScore">Whether the arguments at <see cref="MinIndex"/> and <see cref="MaxIndex"/> bound the scores.</param>
/// <param name="Count">The most members to move.</param>
public readonly record struct SortedSetRangeMove(bool FromTop, bool IsByScore, long Count)
{
    /// <summary>The position of BZMOVE's timeout.</summary>
    public const int TimeoutIndex = 4;

    /// <summary>The position of BYSCORE's lower bound.</summary>
    public const int MinIndex = 4;

    /// <summary>The position of BYSCORE's upper bound.</summary>
    public const int MaxIndex = 5;

    /// <summary>Parses a request that has the command's least number of arguments. Returns the error, which is empty if there is none.</summary>
    public static ReadOnlySpan<byte> Parse(scoped in RequestArguments request, bool hasTimeout, out SortedSetRangeMove move)
    {
        bool isByScore = !hasTimeout && request.Count > MaxIndex && Ascii.EqualsIgnoreCase(request[3], "BYSCORE"u8);
        move = new(Ascii.EqualsIgnoreCase(request[3], "MAX"u8), isByScore, Count: isByScore ? long.MaxValue : 1);
        if (!isByScore && !move.FromTop && !Ascii.EqualsIgnoreCase(request[3], "MIN"u8))
        {
            return CommonErrorReplies.Syntax;
        }

        int at = isByScore ? MaxIndex + 1 : hasTimeout ? TimeoutIndex + 1 : TimeoutIndex;
        if (request.Count != at + 2 || !Ascii.EqualsIgnoreCase(request[at], "COUNT"u8))
        {
            return request.Count == at ? default : CommonErrorReplies.Syntax;
        }

        if (!DecimalNumber.TryParse(request[at + 1], out long count) || count < 1)
        {
            return "ERR count should be greater than 0"u8;
        }

        move = move with { Count = count };
        return default;
    }
}

/// <summary>The arguments of ZMOVEMEMBER, besides the keys.</summary>
/// <param name="First">The position of the first member.</param>
/// <param name="Count">The number of members.</param>
/// <param name="OnlyNew">NX: only members that the destination lacks are moved.</param>
/// <param name="OnlyPresent">XX: only members that the destination has are moved.</param>
public readonly record struct SortedSetMemberMove(int First, int Count, bool OnlyNew, bool OnlyPresent)
{
    /// <summary>Whether the condition lets a member be moved.</summary>
    public bool Allows(bool isInDestination) => isInDestination ? !OnlyNew : !OnlyPresent;

    /// <summary>Parses a request, whose condition may precede or follow its members. Returns the error, which is empty if there is none.</summary>
    public static ReadOnlySpan<byte> Parse(scoped in RequestArguments request, out SortedSetMemberMove move)
    {
        move = default;
        for (int at = 3; at < request.Count; at++)
        {
            if (Ascii.EqualsIgnoreCase(request[at], "NX"u8))
            {
                move = move with { OnlyNew = true };
            }
            else if (Ascii.EqualsIgnoreCase(request[at], "XX"u8))
            {
                move = move with { OnlyPresent = true };
            }
            else if (move.Count > 0 || at + 1 == request.Count || !Ascii.EqualsIgnoreCase(request[at], "MEMBERS"u8))
            {
                return CommonErrorReplies.Syntax;
            }
            else if (DecimalNumber.TryParse(request[at + 1], out long count) && count > 0 && count <= request.Count - at - 2)
            {
                move = move with { First = at + 2, Count = (int)count };
                at += 1 + move.Count;
            }
            else
            {
                return "ERR nummembers must be greater than 0 and match the number of members"u8;
            }
        }

        return move.Count == 0 ? CommonErrorReplies.Syntax
            : move is { OnlyNew: true, OnlyPresent: true } ? "ERR XX and NX options at the same time are not compatible"u8
            : default;
    }
}
