using System.Text;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Cluster;

/// <summary>
/// A file in a seed node's directory that lists the members it last knew. If all seed nodes are killed at once, they use these addresses to rejoin the cluster
/// that kept running, instead of forming a second one.
/// </summary>
/// <param name="disk">The disk that holds the file of former members.</param>
/// <param name="directory">The node's directory.</param>
internal sealed class LastKnownMembersFile(IDisk disk, string directory)
{
    /// <summary>The most addresses stored: enough that one node is probably still running, and few enough that a starting seed node can try them all.</summary>
    private const int CountMax = 16;

    private readonly StateFile _file = new(disk, directory, "members");
    private string _written = "";

    /// <summary>Reads the former members' addresses. An unreadable file counts as empty, because it must not prevent a start.</summary>
    public IReadOnlyList<HostPort> Read()
    {
        try
        {
            return _file.Read() is { } bytes
                ? [.. Encoding.UTF8.GetString(bytes).Split('\n', StringSplitOptions.TrimEntries).Take(CountMax).Select(Parse).OfType<HostPort>()]
                : [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <summary>Stores the cluster members' addresses if they have changed.</summary>
    /// <param name="members">The addresses of the cluster members that are up, excluding the seed nodes.</param>
    /// <exception cref="IOException">The disk is full or broken.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission to write the file of former members is denied.</exception>
    public void Write(IEnumerable<HostPort> members)
    {
        string text = string.Concat(members.Take(CountMax).Select(member => $"{member}\n"));
        if (text == _written)
        {
            return;
        }

        _file.Write(Encoding.UTF8.GetBytes(text));
        _written = text;
    }

    private static HostPort? Parse(string line) => HostPort.TryParse(line, out HostPort member) ? member : null;
}
