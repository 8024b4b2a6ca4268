using AkkaKv.Protocol;

namespace AkkaKv.Server.Administration;

/// <summary>Chooses the port of a cluster of <c>akkakv start</c> at which a command begins.</summary>
internal sealed class MachineChoice(AdminSession session, IReadOnlyList<MachineAddresses> machines)
{
    /// <summary>The data node of the machine with this host; for null, of the machine through which the command has entered.</summary>
    /// <exception cref="AdminException">There is no such machine.</exception>
    /// <remarks>A machine that has moved is known to its cluster by its first address, and to operators by that of its router.</remarks>
    public HostPort DataNodeOf(string? host) =>
        (machines.FirstOrDefault(machine => host is null || machine.Router.Host == host) ?? machines.FirstOrDefault(machine => machine.DataNode.Host == host))
            ?.DataNode
        ?? throw new AdminException($"The cluster has no machine {host}. It has {string.Join(", ", machines.Select(machine => machine.Router.Host))}.");

    /// <summary>The first data node that answers.</summary>
    public Task<HostPort> FindDataNodeAsync() => FindAsync(machines.Select(machine => machine.DataNode));

    /// <summary>The first voter that answers. Only voters plan slot moves.</summary>
    public async Task<HostPort> FindVoterAsync()
    {
        HostPort first = await FindAsync(machines.Select(machine => machine.Sentinel)).ConfigureAwait(false);
        RespValue listed = await session.CallAsync(first, "SENTINEL", "MACHINES").ConfigureAwait(false);
        HashSet<string> voters = [.. listed.Items.Where(machine => machine.Field("voter") == "yes").Select(machine => machine.Field("sentinel"))];
        IEnumerable<HostPort> votersFirst = machines.Select(machine => machine.Sentinel).OrderBy(sentinel => !voters.Contains(sentinel.ToString()));
        return voters.Contains(first.ToString()) ? first : await FindAsync(votersFirst).ConfigureAwait(false);
    }

    /// <summary>The status document of the first machine that gives one. A sentinel answers while its machine's data node is busy.</summary>
    public Task<string> FetchStatusAsync() =>
        AskInTurnAsync(machines.SelectMany(machine => (HostPort[])[machine.DataNode, machine.Sentinel]), session.FetchStatusAsync);

    private static async Task<T> AskInTurnAsync<T>(IEnumerable<HostPort> nodes, Func<HostPort, Task<T>> ask)
    {
        List<string> failures = [];
        foreach (HostPort node in nodes)
        {
            try
            {
                return await ask(node).ConfigureAwait(false);
            }
            catch (AdminException failure) when (failure.IsTransient)
            {
                failures.Add(failure.Message);
            }
        }

        throw new AdminException($"No machine of the cluster answers. {failures[0]}");
    }

    private Task<HostPort> FindAsync(IEnumerable<HostPort> nodes) => AskInTurnAsync(nodes, async node =>
    {
        await session.CallAsync(node, "INFO", "server").ConfigureAwait(false);
        return node;
    });
}
