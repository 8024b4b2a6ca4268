using System.Globalization;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Simulation.Moves;

/// <summary>A line of CLUSTER NODES.</summary>
internal sealed record ClusterNodesLine(string Id, string Address, string[] Flags, string MasterId, IReadOnlyList<SlotRange> Slots)
{
    private const int FirstSlotColumn = 8;

    public bool IsMyself => Flags.Contains("myself");

    public bool IsMaster => Flags.Contains("master");

    public bool IsDown => Flags.Contains("fail");

    /// <summary>Parses a CLUSTER NODES reply. The list is empty if there was no reply, or an error.</summary>
    public static List<ClusterNodesLine> Read(RespValue? reply) =>
    [
        .. (reply is { IsError: false } ? reply.Text : "").Split('\n').Select(line => line.Trim().Split(' ')).Where(words => words.Length >= FirstSlotColumn)
            .Select(words => new ClusterNodesLine(words[0], words[1].Split('@')[0], words[2].Split(','), words[3], ReadRanges(words[FirstSlotColumn..]))),
    ];

    /// <summary>Parses slot ranges such as <c>7</c> and <c>10-20</c>.</summary>
    public static List<SlotRange> ReadRanges(IEnumerable<string> words) =>
    [
        .. words.Select(word => Array.ConvertAll(word.Split('-'), number => int.Parse(number, CultureInfo.InvariantCulture)))
            .Select(bounds => new SlotRange(bounds[0], bounds[^1])),
    ];
}
