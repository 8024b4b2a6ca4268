using System.Diagnostics;
using AkkaKv.Protocol;

namespace AkkaKv.Server.Administration;

/// <summary>Sets the number of shards that a cluster of <c>akkakv start</c> forms without a need.</summary>
/// <param name="session">The command's connections and output.</param>
/// <param name="member">The sentinel of any running machine.</param>
internal sealed class MinShardsChange(AdminSession session, HostPort member)
{
    private static readonly TimeSpan AgreementMax = TimeSpan.FromSeconds(30);

    /// <summary>Returns once the voters have agreed. They form the shards afterwards, as far as there are machines.</summary>
    /// <exception cref="AdminException">The voters refuse the number, or do not agree.</exception>
    public async Task RunAsync(int count)
    {
        var voters = new VoterRequests(session, member);
        await voters.ListAsync().ConfigureAwait(false);
        session.Say($"The cluster will form at least {Plural.Of(count, "shard")} on its {Plural.Of(voters.Machines.Count, "machine")}. "
            + "Further shards are merged if they have the same machines.");
        if (!session.MayChange())
        {
            return;
        }

        var waited = Stopwatch.StartNew();
        while ((await voters.AskAsync("SENTINEL", "MIN-SHARDS", $"{count}").ConfigureAwait(false)).Integer != count)
        {
            if (waited.Elapsed >= AgreementMax)
            {
                throw new AdminException("The voters have not agreed yet. Start the missing machines with their directories, and try again.");
            }

            await Task.Delay(VoterRequests.PollInterval).ConfigureAwait(false);
        }

        session.Say("The voters have agreed. akkakv status shows the shards.");
    }
}
