using System.Diagnostics;
using AkkaKv.Protocol;

namespace AkkaKv.Server.Administration;

/// <summary>Sends requests to the voters of a cluster of <c>akkakv start</c>, also while they change.</summary>
/// <param name="session">The command's connections and output.</param>
/// <param name="member">The sentinel of any running machine.</param>
internal sealed class VoterRequests(AdminSession session, HostPort member)
{
    /// <summary>The pause before a request is repeated.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>How long the voters may be unable to decide. They restart whenever one of them is replaced.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(30);

    private int _attempt;

    /// <summary>The latest reply to SENTINEL MACHINES.</summary>
    public IReadOnlyList<RespValue> Machines { get; set; } = [];

    /// <summary>The name of the machine that is asked last.</summary>
    public string? Avoided { get; set; }

    /// <summary>Asks the first machine for all of them.</summary>
    public async Task ListAsync() => Machines = (await session.CallAsync(member, "SENTINEL", "MACHINES").ConfigureAwait(false)).Items;

    /// <summary>Asks the voters in turn until one answers. Only an error that begins with ERR is final.</summary>
    public async Task<RespValue> AskAsync(params string[] request)
    {
        for (var waited = Stopwatch.StartNew(); ; _attempt++)
        {
            HostPort voter = ChooseVoter();
            try
            {
                return await session.CallAsync(voter, request).ConfigureAwait(false);
            }
            catch (AdminException failure)
            {
                if (failure.Message.Split(": ERR ", 2) is [_, var refusal])
                {
                    throw new AdminException(refusal + ".");
                }

                if (waited.Elapsed >= SilenceMax)
                {
                    throw new AdminException("No majority of the voters answers. Start the missing machines with their directories, and try again.");
                }

                session.Disconnect(voter);
            }

            await Task.Delay(PollInterval).ConfigureAwait(false);
            Machines = await TryListAsync().ConfigureAwait(false) ?? Machines;
        }
    }

    /// <summary>The voter to ask next.</summary>
    public HostPort ChooseVoter()
    {
        List<RespValue> voters = [.. Machines.Where(machine => machine.Field("voter") == "yes").OrderBy(machine => machine.Field("name") == Avoided)];
        return voters.Count > 0 && HostPort.TryParse(voters[_attempt % voters.Count].Field("sentinel"), out var address) ? address : member;
    }

    /// <summary>Turns to the next voter.</summary>
    public void SkipVoter() => _attempt++;

    private async Task<IReadOnlyList<RespValue>?> TryListAsync()
    {
        try
        {
            return (await session.CallAsync(member, "SENTINEL", "MACHINES").ConfigureAwait(false)).Items;
        }
        catch (AdminException)
        {
            session.Disconnect(member);
            return null;
        }
    }
}
