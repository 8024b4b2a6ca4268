namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Removes the XGROUP SETID with which AkkaKv, like Redis 8, propagates a consumer group's entries-read counter after the XCLAIMs of an XREADGROUP. Redis 7.0
/// does not send it.
/// </summary>
internal static class GroupSetIdFilter
{
    /// <summary>
    /// The commands without each XGROUP SETID that repeats the position of the XCLAIM before it, and without a transaction around a single XCLAIM.
    /// </summary>
    public static List<Request> Without(List<Request> commands)
    {
        List<Request> kept = [];
        foreach (Request command in commands)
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

    private static bool RepeatsPosition(Request command, Request claim) =>
        command is { Name: "XGROUP", Arguments: [_, var subcommand, var key, var group, var id, _, _] }
        && subcommand.AsSpan().SequenceEqual("SETID"u8)
        && key.SequenceEqual(claim.Arguments[1]) && group.SequenceEqual(claim.Arguments[2]) && id.SequenceEqual(claim.Arguments[^1]);
}
