namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Removes the XGROUP SETID with which AkkaKv, like Redis 8, propagates a consumer group's entries-read counter after the XCLAIMs of an XREADGROUP. Redis 7.0
/// does not send it.
/// </summary>
internal static class XGroupSetIdPropagationFilter
{
    /// <summary>
    /// Returns the commands with two things removed: each XGROUP SETID that only repeats the last-delivered id of the preceding XCLAIM, and each MULTI/EXEC
    /// pair around a single XCLAIM.
    /// </summary>
    public static List<DifferentialTestCommand> Without(List<DifferentialTestCommand> commands)
    {
        List<DifferentialTestCommand> kept = [];
        foreach (DifferentialTestCommand command in commands)
        {
            if (command.Name == "EXEC" && kept is [.., { Name: "MULTI" }, { Name: "XCLAIM" }])
            {
                kept.RemoveAt(kept.Count - 2);
            }
            else if (kept is not [.., { Name: "XCLAIM" } claim] || !RepeatsPosition(command, claim))
            {
                kept.Add(command);
            }
        }

        return kept;
    }

    private static bool RepeatsPosition(DifferentialTestCommand command, DifferentialTestCommand claim) =>
        command is { Name: "XGROUP", Arguments: [_, var subcommand, var key, var group, var id, _, _] }
        && subcommand.AsSpan().SequenceEqual("SETID"u8)
        && key.SequenceEqual(claim.Arguments[1]) && group.SequenceEqual(claim.Arguments[2]) && id.SequenceEqual(claim.Arguments[^1]);
}
