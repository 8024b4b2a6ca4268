using AkkaKv.Engine.Host;
using AkkaKv.Engine.Statistics;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.State;

/// <summary>
/// What a replica lacks of its master's data: parts of a snapshot that it left out, and commands that it skipped or that failed. While the list has a line, the
/// data match no replication offset.
/// </summary>
public sealed class LostWriteList(IServerControl server, ServerStatistics statistics)
{
    private const int LinesMax = 100;

    private readonly List<string> _lines = [];

    /// <summary>One sentence for each loss, without repetitions.</summary>
    public IReadOnlyList<string> Lines => _lines;

    /// <summary>Whether further losses get no line of their own.</summary>
    public bool IsFull => _lines.Count > LinesMax;

    /// <summary>Whether there is a loss that the operator has not accepted.</summary>
    public bool BlocksHandover { get; private set; }

    /// <summary>Names a command and its first argument, which is usually its key.</summary>
    public static string NameOf(in RequestArguments command) =>
        command.Count > 1 ? $"{IncompatibleKey.Quote(command[0])} for {IncompatibleKey.Quote(command[1])}" : IncompatibleKey.Quote(command[0]);

    /// <summary>Records a loss. Returns whether the list has grown.</summary>
    public bool Add(string line)
    {
        line = line.ReplaceLineEndings(" ");
        if (IsFull || _lines.Contains(line))
        {
            return false;
        }

        _lines.Add(_lines.Count < LinesMax ? line : "Further losses are not listed");
        BlocksHandover = true;
        return true;
    }

    /// <summary>Accepts the listed losses, and repetitions of them: a live master may write to a lost key all the time.</summary>
    public void Accept() => BlocksHandover = false;

    /// <summary>Replaces the list, because the data were replaced or have become authoritative.</summary>
    public void Reset(IEnumerable<string> lines)
    {
        _lines.Clear();
        BlocksHandover = false;
        foreach (string line in lines)
        {
            Add(line);
        }
    }

    /// <summary>Records, counts and logs a master's command that is lost without an error reply.</summary>
    internal void Report(string line)
    {
        statistics.UnexpectedErrorReplies++;
        if (Add(line))
        {
            server.Log(3, _lines[^1]);
        }
    }
}
