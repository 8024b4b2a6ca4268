using AkkaKv.Platform;

namespace AkkaKv.Node.LifeCycle;

/// <summary>
/// How many clients the process can serve: each takes a descriptor, and of those the system allows only so many (<c>ulimit -n</c>). As in Redis the limit is raised as far as the system
/// lets it, and where that is not enough, it is <c>maxclients</c> that is lowered.
/// </summary>
internal static class OpenFileLimit
{
    /// <summary>
    /// Descriptors that are not for clients. .NET keeps two for each assembly, some 110 in a small node; the rest is for files, replicas, sentinels and what else Redis reserves 32 for.
    /// </summary>
    public const int Reserved = 256;

    /// <summary>The <c>maxclients</c> with which a node starts that is to have <paramref name="wanted"/>.</summary>
    /// <param name="process">The process whose limit counts.</param>
    /// <param name="wanted">As configured.</param>
    /// <param name="log">Where to say that it is less.</param>
    /// <param name="socketsPerClient">Descriptors that each takes: a router has a connection to the master for each, too.</param>
    /// <exception cref="NodeStartException">There is no descriptor for a client.</exception>
    public static int FitAtStart(IProcess process, int wanted, ILog log, int socketsPerClient = 1)
    {
        var descriptors = DescriptorsFor(process, wanted * socketsPerClient);
        var possible = descriptors / socketsPerClient;
        if (possible < 1)
            throw new NodeStartException($"the limit of open files (ulimit -n) is not enough for a node: it needs more than {Reserved}");
        if (possible < wanted)
        {
            log.Warning(
                "Current maximum open files is {0}. maxclients has been reduced to {1} to compensate for low ulimit. If you need higher maxclients increase 'ulimit -n'.",
                descriptors + Reserved, possible);
        }

        return possible;
    }

    /// <summary>CONFIG SET maxclients: why it cannot be, or null.</summary>
    public static string? Refuse(IProcess process, int wanted) => DescriptorsFor(process, wanted) is var possible && possible < wanted
        ? $"The operating system is not able to handle the specified number of clients, try with {possible}"
        : null;

    /// <summary>How many of so many descriptors there are beside the reserved ones.</summary>
    private static int DescriptorsFor(IProcess process, int wanted) => (int)(process.RaiseOpenFileLimit((long)wanted + Reserved) - Reserved);
}
