using System.Text.Json;
using AkkaKv.Slots;

namespace AkkaKv.Cluster.Consensus;

/// <summary>The form of a <see cref="ConsensusState{T}"/> in the sentinel's file.</summary>
internal static class SlotConsensusStateCodec
{
    /// <summary>The name of the JSON property that holds the slot map consensus state.</summary>
    public const string Name = "slots";

    public static void Write(Utf8JsonWriter json, ConsensusState<SlotMap> memory)
    {
        json.WriteStartObject(Name);
        WriteBallot(json, "promised", memory.Promised);
        if (memory.Accepted is { } map)
        {
            WriteBallot(json, "accepted-in", memory.AcceptedIn);
            WriteMap(json, map);
        }

        json.WriteEndObject();
    }

    /// <summary>Writes a slot map's properties into the currently open JSON object.</summary>
    public static void WriteMap(Utf8JsonWriter json, SlotMap map)
    {
        json.WriteNumber("version", map.Version);
        json.WriteStartArray("shards");
        foreach (var shard in map.Shards)
        {
            json.WriteStartObject();
            json.WriteString("name", shard);
            json.WriteString("slots", string.Join(' ', map.SpansOf(shard)));
            json.WriteEndObject();
        }

        json.WriteEndArray();
        if (map.Moves.Count > 0)
        {
            WriteMoves(json, map.Moves);
        }
    }

    /// <exception cref="FormatException">The JSON is not a valid slot map.</exception>
    public static ConsensusState<SlotMap> Read(JsonElement slots)
    {
        var promised = ReadBallot(slots.GetProperty("promised"));
        return slots.TryGetProperty("version", out _)
            ? new ConsensusState<SlotMap>(promised, ReadBallot(slots.GetProperty("accepted-in")), ReadMap(slots))
            : new ConsensusState<SlotMap>(promised, Ballot.None, null);
    }

    /// <exception cref="FormatException">The JSON is not a valid slot map.</exception>
    public static SlotMap ReadMap(JsonElement slots)
    {
        var shards = slots.GetProperty("shards").EnumerateArray()
            .Select(shard => (shard.GetProperty("name").GetString() ?? "", ReadSpans(shard.GetProperty("slots").GetString() ?? ""))).ToList();
        return SlotMap.Of(
            slots.GetProperty("version").GetInt64(), shards, slots.TryGetProperty("moves", out var moves) ? [.. moves.EnumerateArray().Select(ReadMove)] : []);
    }

    private static void WriteMoves(Utf8JsonWriter json, IReadOnlyList<SlotMove> moves)
    {
        json.WriteStartArray("moves");
        foreach (var move in moves)
        {
            json.WriteStartObject();
            json.WriteString("id", move.Id);
            json.WriteString("from", move.From);
            json.WriteString("to", move.To);
            json.WriteString("slots", string.Join(' ', move.Slots));
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static SlotMove ReadMove(JsonElement move) => new(
        move.GetProperty("id").GetString() ?? "",
        move.GetProperty("from").GetString() ?? "",
        move.GetProperty("to").GetString() ?? "",
        [.. ReadSpans(move.GetProperty("slots").GetString() ?? "").Select(span => span.Range)]);

    private static IReadOnlyList<SlotSpan> ReadSpans(string text) =>
        [.. text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(SlotSpan.Parse)];

    private static void WriteBallot(Utf8JsonWriter json, string name, Ballot ballot)
    {
        json.WriteStartObject(name);
        json.WriteNumber("number", ballot.Number);
        json.WriteString("sentinel", ballot.Proposer);
        json.WriteEndObject();
    }

    private static Ballot ReadBallot(JsonElement ballot) => new(ballot.GetProperty("number").GetInt64(), ballot.GetProperty("sentinel").GetString() ?? "");
}
