using System.Collections.Frozen;
using System.Diagnostics;
using System.Globalization;
using AkkaKv.Proof.Soak.Topology;

namespace AkkaKv.Proof.Soak.Links;

/// <summary>
/// Finds the process that owns a loopback connection, using Linux's /proc. Reading /proc is expensive with many connections, so all owners are looked up at
/// once and cached. The lookup is needed only while a network fault is being injected.
/// </summary>
/// <param name="nodes">Returns the test cluster's processes, among which a socket's owner is looked for.</param>
internal sealed class SocketOwnerLookup(Func<IEnumerable<NodeProcess>> nodes)
{
    /// <summary>The process name reported for connections that no process of the test cluster opened.</summary>
    public const string Clients = "clients";

    private const string SocketLink = "socket:[";

    private readonly Lock _gate = new();
    private FrozenDictionary<int, string> _owners = FrozenDictionary<int, string>.Empty;
    private long _lookedAt = long.MinValue;

    /// <summary>The name of the process that has the socket with this local port.</summary>
    /// <param name="port">The socket's local port, which other processes may have used earlier.</param>
    /// <param name="sinceTimestamp">
    /// A <c>Stopwatch</c> timestamp at which the process is known to have had the port. The cache of socket owners is refreshed unless it was filled after this
    /// time.
    /// </param>
    public string Find(int port, long sinceTimestamp)
    {
        lock (_gate)
        {
            if (_lookedAt <= sinceTimestamp)
            {
                _lookedAt = Stopwatch.GetTimestamp();
                _owners = Look();
            }
            return _owners.GetValueOrDefault(port, Clients);
        }
    }

    private FrozenDictionary<int, string> Look()
    {
        var byInode = new Dictionary<string, string>();
        foreach (NodeProcess node in nodes().Where(node => node.Id != 0))
        {
            foreach (string inode in Inodes(node.Id))
            {
                byInode.TryAdd(inode, node.Name);
            }
        }
        var byPort = new Dictionary<int, string>();
        foreach (string file in ((string[])["/proc/net/tcp", "/proc/net/tcp6"]).Where(File.Exists))
        {
            // The columns of /proc/net/tcp are: number, local address, remote address, state, queues, timer, retransmissions, user, timeout, inode.
            foreach (string[] fields in File.ReadLines(file).Skip(1).Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)))
            {
                if (fields.Length > 9 && byInode.TryGetValue(fields[9], out string? name))
                {
                    byPort[int.Parse(fields[1].AsSpan(fields[1].LastIndexOf(':') + 1), NumberStyles.HexNumber, CultureInfo.InvariantCulture)] = name;
                }
            }
        }
        return byPort.ToFrozenDictionary();
    }

    private static List<string> Inodes(int processId)
    {
        var inodes = new List<string>();
        try
        {
            foreach (string file in Directory.EnumerateFiles($"/proc/{processId}/fd"))
            {
                if (new FileInfo(file).LinkTarget is { } link && link.StartsWith(SocketLink, StringComparison.Ordinal))
                {
                    inodes.Add(link[SocketLink.Length..^1]);
                }
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process has just exited, so its open files can no longer be listed.
        }
        return inodes;
    }
}
