namespace AkkaKv.Node.Saving;

/// <summary>Decides from the other members' <c>INFO replication</c> whether a shard has every acknowledged write without this node.</summary>
internal static class ShardCopy
{
    /// <summary>
    /// True if a master serves, or if a majority of all members has kept every write that it confirmed: each acknowledged write is then on one of them.
    /// </summary>
    /// <param name="self">This node's name among the members.</param>
    /// <param name="memberCount">How many members the shard has, this node included.</param>
    /// <param name="answers">What each other member has answered; empty for one that did not.</param>
    public static bool IsComplete(string self, int memberCount, IEnumerable<string> answers)
    {
        var whole = 0;
        foreach (var lines in answers.Select(answer => answer.Split("\r\n")))
        {
            // The address may belong to another shard by now.
            var standing = Array.Find(lines, line => line.StartsWith("quorum_standing:", StringComparison.Ordinal))?.Split(',') ?? [];
            if (Array.Find(standing, field => field.StartsWith("members=", StringComparison.Ordinal)) is not { } members || !members["members=".Length..].Split(' ').Contains(self))
                continue;
            if (lines.Contains("quorum_serving:1"))
                return true;
            if (standing.Contains("whole=1"))
                whole++;
        }

        return whole > memberCount / 2;
    }
}
