using System.Diagnostics;
using AkkaKv.Network;
using AkkaKv.Node.Health;
using AkkaKv.Protocol;
using AkkaKv.Server.Start;

namespace AkkaKv.Server.Administration;

/// <summary>Removes a machine from a cluster of <c>akkakv start</c>. The voters do the work, so it goes on if this command is interrupted.</summary>
/// <param name="session">The command's connections and output.</param>
/// <param name="member">The sentinel of any running machine.</param>
/// <param name="host">The address or name of the machine to remove.</param>
internal sealed class MachineRemoval(AdminSession session, HostPort member, string host)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>How long the voters may be unable to decide. They restart whenever one of them is replaced.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(30);

    /// <summary>After so much silence the voters know that a machine does not run.</summary>
    private static readonly TimeSpan DeadAfter = TimeSpan.FromMilliseconds(3_500);

    private IReadOnlyList<RespValue> _machines = [];
    private int _attempt;

    /// <summary>The name of the machine that was at the address at first. Another machine's name may be that address.</summary>
    private string? _name;

    private RespValue? Leaver => _machines.FirstOrDefault(machine => machine.Field("name") == _name);

    /// <summary>Removes a machine, and returns once the cluster has forgotten it and has settled.</summary>
    /// <exception cref="AdminException">The machine cannot be removed.</exception>
    public async Task RunAsync(bool isConfirmed)
    {
        _machines = (await session.CallAsync(member, "SENTINEL", "MACHINES").ConfigureAwait(false)).Items;
        _name = _machines.FirstOrDefault(machine => machine.Field("host") == host)?.Field("name") ?? host;
        if (Leaver is not { } leaver)
        {
            throw new AdminException($"The cluster has no machine {host}. It has {string.Join(", ", _machines.Select(machine => machine.Field("host")))}.");
        }

        await WaitIfDeadAsync(leaver.Field("host")).ConfigureAwait(false);
        session.Say((await AskVoterAsync("SENTINEL", "REMOVE-MACHINE", host, "DRYRUN").ConfigureAwait(false)).Text);
        if (!session.MayChange())
        {
            return;
        }

        if (!isConfirmed)
        {
            throw new AdminException("Nothing was changed. To remove the machine, add --yes.");
        }

        var shown = new HashSet<string>(StringComparer.Ordinal);
        while (Leaver is { } machine)
        {
            string[] request = machine.Field("leaving") == "yes" ? ["SENTINEL", "PLAN"] : ["SENTINEL", "REMOVE-MACHINE", host];
            RespValue reply = await AskVoterAsync(request).ConfigureAwait(false);
            foreach (string line in reply.Items.Select(item => item.Text).Where(IsAboutSlots).Where(shown.Add))
            {
                session.Say("  " + line);
            }

            await Task.Delay(PollInterval).ConfigureAwait(false);
            _machines = (await AskVoterAsync("SENTINEL", "MACHINES").ConfigureAwait(false)).Items;
        }

        ClusterStatus? status = null;
        await session.FollowAsync(async () =>
        {
            status = await session.TryGetStatusAsync(ChooseVoter()).ConfigureAwait(false);
            _attempt += status is null ? 1 : 0;
            return status is not null && HasSettled(status, leaver.Field("host")) ? null : "the other machines are settling";
        }).ConfigureAwait(false);
        session.Say($"{host} is removed. The cluster has {Plural.Of(_machines.Count, "machine")}. {status?.Summary}".TrimEnd());
    }

    /// <summary>Whether the changes that follow a removal have ended, so that the status shows what the remaining machines give.</summary>
    private static bool HasSettled(ClusterStatus status, string removed) => status.Moves.Length == 0
        && status.Shards.All(shard => shard.Slots.Length > 0)
        && !status.Problems.Any(problem => problem.Kind is "no_sentinel" or "no_slot_map" or "no_lease" or "sentinels_behind" or "node_syncing")
        && !status.Shards.SelectMany(shard => shard.Nodes).Select(node => node.Address).Concat(status.Spares.Select(spare => spare.Address))
            .Any(address => HostPort.TryParse(address, out var node) && node.Host == removed);

    private static bool IsAboutSlots(string line) => line.Contains("on their way", StringComparison.Ordinal);

    /// <summary>The voters would take a machine that has just died for a running one, which is removed by other rules.</summary>
    private static async Task WaitIfDeadAsync(string machine)
    {
        using var deadline = new CancellationTokenSource(DeadAfter);
        try
        {
            (await TcpConnector.ConnectAsync(machine, StartDirectory.SentinelPort, deadline.Token).ConfigureAwait(false)).Dispose();
        }
        catch (Exception e) when (TcpConnector.IsFailure(e))
        {
            await Task.Delay(Timeout.Infinite, deadline.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Asks the voters in turn until one answers. Only an error that begins with ERR is final.</summary>
    private async Task<RespValue> AskVoterAsync(params string[] request)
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
            _machines = await TryListAsync().ConfigureAwait(false) ?? _machines;
        }
    }

    private HostPort ChooseVoter()
    {
        List<RespValue> voters = [.. _machines.Where(machine => machine.Field("voter") == "yes").OrderBy(machine => machine == Leaver)];
        return voters.Count > 0 && HostPort.TryParse(voters[_attempt % voters.Count].Field("sentinel"), out var address) ? address : member;
    }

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
