using System.Text;
using System.Text.RegularExpressions;

namespace AkkaKv.Benchmarks.Sweep;

/// <summary>A group of <c>shapes.txt</c>, whose head describes the notation.</summary>
internal sealed record ShapeGroup(string Name, List<ShapeSetup> Setup, List<string> Shapes);

/// <summary>A command that prepares a group.</summary>
/// <param name="Count">How often it is sent.</param>
/// <param name="Command">The command, with its placeholders.</param>
/// <param name="OpensClients">Whether each is sent on a connection of its own.</param>
internal sealed record ShapeSetup(int Count, string Command, bool OpensClients);

/// <summary>Reads <c>shapes.txt</c> for one size, and turns its lines into requests.</summary>
internal sealed partial class CommandShapes(int size)
{
    private const int WordsPerList = 100;
    private const int BytesPerElement = 20;

    private readonly Random _random = new(1);

    [GeneratedRegex(@"^(fill|clients) (N|\d+)(?:/(\d+))?: (.*)$")]
    private static partial Regex SetupLine { get; }

    public List<ShapeGroup> Read()
    {
        using var text = new StreamReader(typeof(CommandShapes).Assembly.GetManifestResourceStream("shapes.txt")!);
        List<ShapeGroup> groups = [];
        foreach (var line in text.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Where(line => line[0] != '#'))
        {
            if (line[0] == '[')
            {
                groups.Add(new(line[1..^1], [], []));
            }
            else if (SetupLine.Match(line) is { Success: true, Groups: var parts })
            {
                var count = (parts[2].Value == "N" ? size : int.Parse(parts[2].Value)) / (parts[3].Success ? int.Parse(parts[3].Value) : 1);
                groups[^1].Setup.Add(new(Math.Max(1, count), parts[4].Value, OpensClients: parts[1].Value == "clients"));
            }
            else
            {
                groups[^1].Shapes.Add(line);
            }
        }

        return groups;
    }

    /// <summary>Encodes a line's commands in RESP.</summary>
    public byte[] Encode(string line, int number = 0)
    {
        var requests = new StringBuilder();
        foreach (var command in line.Split(';'))
        {
            List<string> words = [.. command.Split(' ').SelectMany(Repeat).Select(word => Fill(word, number))];
            requests.Append($"*{words.Count}\r\n").AppendJoin("", words.Select(word => $"${word.Length}\r\n{word}\r\n"));
        }

        return Encoding.ASCII.GetBytes(requests.ToString());
    }

    private static IEnumerable<string> Repeat(string word) =>
        word.Contains('#') ? Enumerable.Range(1, WordsPerList).Select(number => word.Replace("#", $"{number}")) : [word];

    private string Fill(string word, int number) => word == "$B"
        ? _random.GetString("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ", size * BytesPerElement)
        : word.Replace("%", $"{number}").Replace("$N", $"{size}").Replace("$H", $"{size / 2}").Replace("$R", $"{_random.Next(1_000, 10_000)}");
}
