using AkkaKv.Platform;

namespace AkkaKv.Node.LifeCycle;

/// <summary>
/// Fits the client limit to the process's file descriptor limit (<c>ulimit -n</c>). As in Redis, the descriptor limit is raised as far as the system allows,
/// and <c>maxclients</c> is lowered if that is not enough.
/// </summary>
internal static class OpenFileLimit
{
    /// <summary>
    /// The number of file descriptors reserved for uses other than clients. .NET keeps two open per assembly, about 110 in a small node. The rest are for
    /// files, replicas, sentinels and the like, for which Redis reserves 32.
    /// </summary>
    public const int Reserved = 256;

    /// <summary>The connections for the cluster's own use that <see cref="Reserved"/> includes.</summary>
    private const int ClusterConnectionsMin = 64;

    private const int ClusterConnectionsMax = 1024;

    /// <summary>The <c>maxclients</c> to start with: <paramref name="wanted"/>, or less if there are too few descriptors.</summary>
    /// <param name="process">The process whose file descriptor limit applies.</param>
    /// <param name="wanted">The configured <c>maxclients</c> value.</param>
    /// <param name="log">The log, which gets a warning if <c>maxclients</c> is lowered.</param>
    /// <param name="socketsPerClient">Descriptors per client. A router also needs a connection to the master for each client.</param>
    /// <exception cref="NodeStartException">The file descriptor limit leaves no descriptor for a client.</exception>
    public static int FitAtStart(IProcess process, int wanted, ILog log, int socketsPerClient = 1)
    {
        var descriptors = DescriptorsFor(process, wanted * socketsPerClient);
        var possible = descriptors / socketsPerClient;
        if (possible < 1)
        {
            throw new NodeStartException($"the limit of open files (ulimit -n) is not enough for a node: it needs more than {Reserved}");
        }

        if (possible < wanted)
        {
            log.Warning(
                "Current maximum open files is {0}. maxclients has been reduced to {1} to compensate for low ulimit. "
                    + "If you need higher maxclients increase 'ulimit -n'.",
                descriptors + Reserved, possible);
        }

        return possible;
    }

    /// <summary>How many connections beyond <paramref name="maxClients"/> a data node can keep for replicas, sentinels and routers.</summary>
    public static int FitReserve(IProcess process, int maxClients) => (int)Math.Clamp(
        process.RaiseOpenFileLimit((long)maxClients + Reserved + ClusterConnectionsMax) - Reserved - maxClients, ClusterConnectionsMin, ClusterConnectionsMax);

    /// <summary>Checks a value for CONFIG SET maxclients. Returns an error text, or null.</summary>
    public static string? Refuse(IProcess process, int wanted) => DescriptorsFor(process, wanted) is var possible && possible < wanted
        ? $"The operating system is not able to handle the specified number of clients, try with {possible}"
        : null;

    /// <summary>
    /// Tries to raise the open file limit to fit the wanted number of client descriptors. Returns how many descriptors are available to clients after the
    /// reserved ones are subtracted.
    /// </summary>
    private static int DescriptorsFor(IProcess process, int wanted) => (int)(process.RaiseOpenFileLimit((long)wanted + Reserved) - Reserved);
}
