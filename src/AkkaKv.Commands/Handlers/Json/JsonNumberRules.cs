using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>
/// Chooses how a JSON write computes its numbers. Clients get the rules of Redis 8.8. A replayed write gets those of the server that first ran it: in earlier
/// releases of AkkaKv and Redis, integers wrap around and unsigned ones become floats, and AkkaKv's FPHA kept all digits.
/// </summary>
/// <remarks>A write on which the two rules disagree is propagated as its result, so this release's own stream means the same under both.</remarks>
public static class JsonNumberRules
{
    private const int ValueArgument = 3;

    /// <summary>
    /// Precedes the value in a command of Redis 8.8 that a restore or copy replays. One connection carries the streams of several sources, so the mark belongs
    /// to the command. It is white space to JSON, so a target of any release accepts it.
    /// </summary>
    private static ReadOnlySpan<byte> Mark => "\r\t \r\r\t\n \t\r"u8;

    /// <summary>Returns a command of Redis 8.8 in a form that has the same result when it is replayed to any server of this release.</summary>
    public static RequestArguments MarkAsRedis88(CommandRow row, in RequestArguments command)
    {
        if (row.Name is not ("json.numincrby" or "json.nummultby" or "json.numpowby") && (row.Name != "json.set" || command.Count <= ValueArgument + 2))
        {
            return command;
        }

        byte[][] words = new byte[command.Count][];
        for (int i = 0; i < words.Length; i++)
        {
            words[i] = i == ValueArgument ? [.. Mark, .. command[i]] : command[i].ToArray();
        }

        return new OwnedRequestArguments(words).View;
    }

    internal static bool AreOfRedis88(CommandContext context) =>
        !context.IsReplicated || (context.IsFromMaster && context.Store.ContinuesRedis88) || context.Args[ValueArgument].StartsWith(Mark);

    /// <summary>Propagates a JSON.SET of the running command's key instead of that command.</summary>
    internal static void PropagateResult(
        CommandContext context, ReadOnlySpan<byte> path, ReadOnlySpan<byte> text, JsonSetCondition condition = JsonSetCondition.Always)
    {
        context.PropagateInstead(condition == JsonSetCondition.Always ? 4 : 5);
        context.PropagateArgument("JSON.SET"u8);
        context.PropagateArgument(context.Args[1]);
        context.PropagateArgument(path);
        context.PropagateArgument(text);
        if (condition != JsonSetCondition.Always)
        {
            context.PropagateArgument(condition == JsonSetCondition.IfMissing ? "NX"u8 : "XX"u8);
        }
    }
}
