using System.Text;
using Akka.Cluster;
using AkkaKv.Persistence.Files;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Cluster;

/// <summary>
/// The members that a seed node had around it: a file in its own directory. When all seed nodes were killed at once and start again, these lead them back into the cluster that has gone on
/// without them. Else they would found a second one.
/// </summary>
/// <param name="disk">The disk.</param>
/// <param name="directory">The directory.</param>
internal sealed class FormerMembers(IDisk disk, string directory)
{
    /// <summary>Enough that one of them is still there. All are asked by every seed node that starts.</summary>
    private const int CountMax = 16;

    private readonly StateFile _file = new(disk, directory, "members");
    private string _written = "";

    /// <summary>Reads them; what cannot be read is no reason not to start.</summary>
    public IReadOnlyList<HostPort> Read()
    {
        try
        {
            return _file.Read() is { } bytes ? [.. Encoding.UTF8.GetString(bytes).Split('\n', StringSplitOptions.TrimEntries).Take(CountMax).Select(Parse).OfType<HostPort>()] : [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <summary>Writes those who are members now, if they are others than before.</summary>
    /// <param name="members">All members.</param>
    /// <param name="isSeed">Whether somebody is asked anyway.</param>
    /// <exception cref="IOException">It could not be done.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not.</exception>
    public void Write(IEnumerable<Member> members, Func<Member, bool> isSeed)
    {
        string text = string.Concat(members
            .Where(member => member.Status == MemberStatus.Up && !isSeed(member))
            .Take(CountMax)
            .Select(member => $"{new HostPort(member.Address.Host!, member.Address.Port!.Value)}\n"));
        if (text == _written)
            return;
        _file.Write(Encoding.UTF8.GetBytes(text));
        _written = text;
    }

    private static HostPort? Parse(string line) => HostPort.TryParse(line, out HostPort member) ? member : null;
}
