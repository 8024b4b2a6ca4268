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
    /// <summary>After so much silence the voters know that a machine does not run.</summary>
    private static readonly TimeSpan DeadAfter = TimeSpan.FromMilliseconds(3_500);

    private readonly VoterRequests _voters = new(session, member);

    /// <summary>The name of the machine that was at the address at first. Another machine's name may be that address.</summary>
    private string? _name;

    private RespValue? Leaver => _voters.Machines.FirstOrDefault(machine => machine.Field("name") == _name);

    /// <summary>Removes a machine, and returns once the cluster has forgotten it and has settled.</summary>
    /// <exception cref="AdminException">The machine cannot be removed.</exception>
    public async Task RunAsync(bool isConfirmed)
    {
        await _voters.ListAsync().ConfigureAwait(false);
        _voters.Avoided = _name = _voters.Machines.FirstOrDefault(machine => machine.Field("host") == host)?.Field("name") ?? host;
        if (Leaver is not { } leaver)
        {
            var hosts = _voters.Machines.Select(machine => machine.Field("host"));
            throw new AdminException($"The cluster has no machine {host}. It has {string.Join(", ", hosts)}.");
        }

        await WaitIfDeadAsync(leaver.Field("host")).ConfigureAwait(false);
        session.Say((await _voters.AskAsync("SENTINEL", "REMOVE-MACHINE", host, "DRYRUN").ConfigureAwait(false)).Text);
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
            RespValue reply = await _voters.AskAsync(request).ConfigureAwait(false);
            foreach (string line in reply.Items.Select(item => item.Text).Where(IsAboutSlots).Where(shown.Add))
            {
                session.Say("  " + line);
            }

            await Task.Delay(VoterRequests.PollInterval).ConfigureAwait(false);
            _voters.Machines = (await _voters.AskAsync("SENTINEL", "MACHINES").ConfigureAwait(false)).Items;
        }

        ClusterStatus? status = null;
        await session.FollowAsync(async () =>
        {
            status = await session.TryGetStatusAsync(_voters.ChooseVoter()).ConfigureAwait(false);
            if (status is null)
            {
                _voters.SkipVoter();
            }

            return status is not null && HasSettled(status, leaver.Field("host")) ? null : "the other machines are settling";
        }).ConfigureAwait(false);
        session.Say($"{host} is removed. The cluster has {Plural.Of(_voters.Machines.Count, "machine")}. {status?.Summary}".TrimEnd());
    }

    /// <summary>Whether the changes that follow a removal have ended, so that the status shows what the remaining machines give.</summary>
    private static bool HasSettled(ClusterStatus status, string removed) => status.Moves.Length == 0
        && status.Shards.All(shard => shard.Slots.Length > 0)
        && !status.Problems.Any(problem => problem.Kind is "no_sentinel" or "no_slot_map" or "no_lease" or "sentinels_behind" or "node_syncing")
        && !status.Shards.SelectMany(shard => shard.Nodes).Select(node => node.Address).Concat(status.Spares.Select(spare => spare.Address))
            .Any(address => HostPort.TryParse(address, out var node) && node.Host == removed);

    private static bool IsAboutSlots(string line) =>
        line.Contains("on their way", StringComparison.Ordinal) || line.Contains("cannot give its slots", StringComparison.Ordinal);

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
}
