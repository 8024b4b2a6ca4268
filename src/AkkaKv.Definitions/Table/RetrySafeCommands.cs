using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Table;

/// <summary>Decides which requests are safe to resend after a lost connection, which many client libraries do automatically.</summary>
public static class RetrySafeCommands
{
    /// <summary>
    /// A request's effects on data, which decide whether it can be retried. EXEC itself has none. A blocking pop (BLPOP) counts as having none: an error reply
    /// would not tell the client which element was popped either, so a retry loses nothing more.
    /// </summary>
    internal static RequestRetrySafety EffectsOf(CommandRow command, in RequestArguments request, bool isInTransaction)
    {
        if (command.Has(CommandFlags.ReadOnly))
        {
            return RequestRetrySafety.Reads;
        }

        bool writes = command.Has(CommandFlags.Write | CommandFlags.MayReplicate | CommandFlags.RunsScript)
            && (isInTransaction || !command.Has(CommandFlags.Blocking));
        return writes ? command.RetrySafetyRule.EffectsOf(request) : RequestRetrySafety.None;
    }
}
