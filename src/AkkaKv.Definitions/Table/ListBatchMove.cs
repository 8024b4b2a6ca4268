using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Table;

/// <summary>The arguments of LMOVEM and BLMOVEM, besides the keys and the timeout.</summary>
/// <param name="PopsLeft">Whether the elements come from the source's head.</param>
/// <param name="PushesLeft">Whether they go to the destination's head.</param>
/// <param name="Count">The most elements to move.</param>
/// <param name="IsExact">Whether nothing is moved unless the source has <paramref name="Count"/> elements.</param>
/// <param name="KeepsOrder">BULK: the elements keep their order. Otherwise they are pushed in the order in which they were popped.</param>
public readonly record struct ListBatchMove(bool PopsLeft, bool PushesLeft, long Count, bool IsExact, bool KeepsOrder)
{
    /// <summary>The position of BLMOVEM's timeout.</summary>
    public const int TimeoutIndex = 5;

    /// <summary>The length that the source needs.</summary>
    public long LengthMin => IsExact ? Count : 1;

    /// <summary>Whether the elements are pushed in the order that they have in the source, rather than in the opposite one.</summary>
    public bool PushesInSourceOrder => KeepsOrder ? !PushesLeft : PopsLeft;

    /// <summary>Whether the elements have the same order in the destination, and so in the reply, as in the source.</summary>
    public bool ArrivesInSourceOrder => PushesInSourceOrder != PushesLeft;

    /// <summary>Parses a request that has the command's least number of arguments. Returns the error, which is empty if there is none.</summary>
    public static ReadOnlySpan<byte> Parse(scoped in RequestArguments request, bool hasTimeout, out ListBatchMove move)
    {
        move = new(Ascii.EqualsIgnoreCase(request[3], "LEFT"u8), Ascii.EqualsIgnoreCase(request[4], "LEFT"u8), Count: 1, IsExact: false, KeepsOrder: false);
        if (!(move.PopsLeft || Ascii.EqualsIgnoreCase(request[3], "RIGHT"u8)) || !(move.PushesLeft || Ascii.EqualsIgnoreCase(request[4], "RIGHT"u8)))
        {
            return CommonErrorReplies.Syntax;
        }

        int at = hasTimeout ? TimeoutIndex + 1 : TimeoutIndex;
        if (request.Count != at + 3)
        {
            return request.Count == at ? default : CommonErrorReplies.Syntax;
        }

        (bool isExact, bool keepsOrder) = (Ascii.EqualsIgnoreCase(request[at], "EXACTLY"u8), Ascii.EqualsIgnoreCase(request[at + 2], "BULK"u8));
        if (!(isExact || Ascii.EqualsIgnoreCase(request[at], "COUNT"u8)) || !(keepsOrder || Ascii.EqualsIgnoreCase(request[at + 2], "OBO"u8)))
        {
            return CommonErrorReplies.Syntax;
        }

        if (!DecimalNumber.TryParse(request[at + 1], out long count) || count < 1)
        {
            return "ERR count should be greater than 0"u8;
        }

        move = move with { Count = count, IsExact = isExact, KeepsOrder = keepsOrder };
        return default;
    }
}
