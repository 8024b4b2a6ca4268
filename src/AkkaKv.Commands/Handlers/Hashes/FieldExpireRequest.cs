using System.Numerics;
using AkkaKv.Commands.Handlers.Keys;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Hashes;

/// <summary>The arguments after the time in the HEXPIRE family: conditions and FIELDS n field…, in any order.</summary>
/// <param name="Conditions">The conditions under which a field gets the expiry.</param>
/// <param name="First">The argument index of the first field.</param>
/// <param name="Count">The number of fields.</param>
internal readonly record struct FieldExpireRequest(ExpiryConditions Conditions, int First, int Count)
{
    private const int FirstOption = 3;
    private const string NoCount = "ERR Parameter `numFields` should be greater than 0";

    /// <summary>Parses the conditions and fields of an HEXPIRE family command. On failure, writes the error and returns false.</summary>
    public static bool TryRead(CommandContext context, out FieldExpireRequest request)
    {
        if (Parse(context, out request) is not { } error)
        {
            return true;
        }

        // Redis 7.4 requires a fixed argument order and reports the first argument that is out of place. Reply with Redis 7.4's error instead of our parser's,
        // unless the server is configured to reply like Redis 8.
        int fieldsAt = ConditionAt(context, FirstOption) == ExpiryConditions.None ? FirstOption : FirstOption + 1;
        if (context.Settings.RepliesAsRedis8 || HashFieldListParser.TryRead(context, fieldsAt, NoCount, out _))
        {
            context.Reply.Error(error);
        }

        return false;
    }

    private static string? Parse(CommandContext context, out FieldExpireRequest request)
    {
        request = default;
        for (int i = FirstOption; i < context.Args.Count; i++)
        {
            if (!context.IsWord(i, "FIELDS"u8))
            {
                ExpiryConditions condition = ConditionAt(context, i);
                if (condition == ExpiryConditions.None)
                {
                    return HashFieldCommandOptions.Unknown(context.Args[i]);
                }

                request = request with { Conditions = request.Conditions | condition };
                continue;
            }

            if (request.First != 0)
            {
                return HashFieldCommandOptions.FieldsTwice;
            }

            if (i + 2 >= context.Args.Count)
            {
                return "ERR FIELDS requires at least numfields and one field argument";
            }

            if (!DecimalNumber.TryParse(context.Args[i + 1], out long count) || count is < 1 or > int.MaxValue)
            {
                return NoCount;
            }

            if (count > context.Args.Count - (i + 2))
            {
                return HashFieldCommandOptions.TooFewFields;
            }

            request = request with { First = i + 2, Count = (int)count };
            i += 1 + (int)count;
        }

        return request.First == 0 ? HashFieldCommandOptions.NoFields
            : AreCompatible(request.Conditions) ? null
            : "ERR Multiple condition flags specified";
    }

    /// <summary>
    /// Whether the NX, XX, GT and LT conditions of an HEXPIRE family command may be combined. Redis accepts only one condition; Valkey also accepts XX with GT
    /// or LT, as EXPIRE does.
    /// </summary>
    private static bool AreCompatible(ExpiryConditions conditions) =>
        BitOperations.PopCount((uint)conditions) <= 1
        || conditions is (ExpiryConditions.IfAny | ExpiryConditions.IfLater) or (ExpiryConditions.IfAny | ExpiryConditions.IfEarlier);

    private static ExpiryConditions ConditionAt(CommandContext context, int argument) => ExpiryCondition.Of(context.Args[argument]);
}
