using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace AkkaKv.Tests.Commands.Json;

/// <summary>A location in a System.Text.Json document: the child of <paramref name="Parent"/> that has a name or an index.</summary>
internal sealed record JsonModelLocation(JsonNode? Value, JsonModelLocation? Parent = null, string? Name = null, int Index = 0)
{
    public IEnumerable<JsonModelLocation> Children => Value switch
    {
        JsonObject members => members.Select((member, index) => new JsonModelLocation(member.Value, this, member.Key, index)),
        JsonArray elements => elements.Select((element, index) => new JsonModelLocation(element, this, null, index)),
        _ => [],
    };

    public IEnumerable<JsonModelLocation> WithDescendants => Children.SelectMany(child => child.WithDescendants).Prepend(this);

    /// <summary>A sort key that orders locations in a JSON document as they appear in its text.</summary>
    public string Address => Parent is null ? "" : $"{Parent.Address}{Index:D4}/";

    public JsonValueKind Kind => Value?.GetValueKind() ?? JsonValueKind.Null;

    public string Text => Value?.ToJsonString() ?? "null";

    public decimal Number => decimal.Parse(Text, CultureInfo.InvariantCulture);
}

/// <summary>A JSON path's text, with a simple reference implementation of what it selects.</summary>
internal sealed record ReferenceJsonPath(string Text, Func<JsonModelLocation, IEnumerable<JsonModelLocation>> Select);

/// <summary>Generates random JSON documents and paths from a small set of names and values, so that the paths often match.</summary>
internal sealed class RandomJson(int seed)
{
    private static readonly string[] Names = ["a", "b", "c", "d e"];
    private static readonly string[] Scalars = ["0", "1", "2", "-3", "1.5", "\"x\"", "\"xy\"", "\"\"", "true", "false", "null"];

    public Random Random { get; } = new(seed);

    public string Value(int depth) => Random.Next(depth == 0 ? 4 : 0, 6) switch
    {
        < 4 => Container(depth),
        _ when Random.Next(30) == 0 => $"\"{new string('y', Random.Next(3000))}\"",
        _ => Pick(Scalars),
    };

    public string Container(int depth) => Random.Next(2) == 0
        ? $"[{string.Join(',', Enumerable.Range(0, Random.Next(depth == 1 && Random.Next(10) == 0 ? 200 : 5)).Select(_ => Value(depth - 1)))}]"
        : $"{{{string.Join(',', Names.OrderBy(_ => Random.Next()).Take(Random.Next(1, 5)).Select(name => $"\"{name}\":{Value(depth - 1)}"))}}}";

    public ReferenceJsonPath Path() => Steps("$", Random.Next(1, 4), filters: 2);

    private static int Clamp(int index, int count) => Math.Clamp(index < 0 ? index + count : index, 0, count);

    private static JsonModelLocation RootOf(JsonModelLocation location) => location.Parent is null ? location : RootOf(location.Parent);

    private static bool Compare(string comparison, JsonModelLocation left, JsonModelLocation right)
    {
        int? order = (left.Kind, right.Kind) switch
        {
            (JsonValueKind.Number, JsonValueKind.Number) => left.Number.CompareTo(right.Number),
            (JsonValueKind.String, JsonValueKind.String) => string.CompareOrdinal((string?)left.Value, (string?)right.Value),
            (JsonValueKind.True or JsonValueKind.False, JsonValueKind.True or JsonValueKind.False) => ((bool)left.Value!).CompareTo((bool)right.Value!),
            (JsonValueKind.Null, JsonValueKind.Null) => 0,
            _ => null,
        };
        return comparison switch
        {
            "<" => order < 0,
            "<=" => order <= 0,
            ">" => order > 0,
            ">=" => order >= 0,
            _ => JsonNode.DeepEquals(left.Value, right.Value),
        };
    }

    private T Pick<T>(T[] choices) => choices[Random.Next(choices.Length)];

    private ReferenceJsonPath Steps(string start, int count, int filters)
    {
        var path = new ReferenceJsonPath(start, location => [start == "$" ? RootOf(location) : location]);
        for (int i = 0; i < count; i++)
        {
            (ReferenceJsonPath before, ReferenceJsonPath step) = (path, Step(filters));
            path = Random.Next(4) == 0
                ? new ReferenceJsonPath($"{before.Text}..{step.Text.TrimStart('.')}",
                    location => before.Select(location).SelectMany(found => found.WithDescendants).SelectMany(step.Select))
                : new ReferenceJsonPath(before.Text + step.Text, location => before.Select(location).SelectMany(step.Select));
        }

        return path;
    }

    private ReferenceJsonPath Step(int filters)
    {
        string[] names = [.. Enumerable.Range(0, Random.Next(1, 3)).Select(_ => Pick(Names))];
        int[] indexes = [.. Enumerable.Range(0, Random.Next(1, 3)).Select(_ => Random.Next(-4, 4))];
        (int? start, int? end, int stride) = (Pick<int?>([null, -2, 0, 1]), Pick<int?>([null, -1, 2, 9]), Random.Next(1, 3));
        static IEnumerable<JsonModelLocation> Elements(JsonModelLocation location, Func<int, int, bool> isChosen) =>
            location.Value is JsonArray array ? location.Children.Where(child => isChosen(child.Index, array.Count)) : [];

        switch (Random.Next(filters > 0 ? 7 : 5))
        {
            case 0 or 1:
                string text = names is [{ Length: 1 } name] ? "." + name : $"[{string.Join(", ", names.Select(name => $"'{name}'"))}]";
                return new ReferenceJsonPath(text, location => names.SelectMany(name => location.Children.Where(child => child.Name == name)));
            case 2:
                return new ReferenceJsonPath(
                    $"[{string.Join(',', indexes)}]", location => indexes.SelectMany(index => Elements(location, (at, count) => at == Clamp(index, count))));
            case 3:
                return new ReferenceJsonPath($"[{start}:{end}:{stride}]", location => Elements(location, (at, count) =>
                    at >= Clamp(start ?? 0, count) && at < Clamp(end ?? count, count) && (at - Clamp(start ?? 0, count)) % stride == 0));
            case 4:
                return new ReferenceJsonPath(Pick([".*", "[*]"]), location => location.Children);
            default:
                (string condition, Func<JsonModelLocation, bool> holds) = Condition(filters - 1);
                return new ReferenceJsonPath($"[?{condition}]", location => location.Children.Where(holds));
        }
    }

    private (string Text, Func<JsonModelLocation, bool> Holds) Condition(int filters)
    {
        if (Random.Next(5) == 0)
        {
            var (first, second, third) = (Condition(0), Condition(0), Condition(0));
            return ($"({first.Text} || {second.Text}&&{third.Text})", location => first.Holds(location) || (second.Holds(location) && third.Holds(location)));
        }

        string literal = Pick(Scalars);
        ReferenceJsonPath left = Steps("@", Random.Next(2), filters);
        ReferenceJsonPath right = Random.Next(4) == 0
            ? Steps(Pick(["@", "$"]), 1, 0)
            : new ReferenceJsonPath(literal, _ => [new JsonModelLocation(JsonNode.Parse(literal))]);
        string comparison = Pick(["", "==", "!=", "<", "<=", ">", ">="]);
        return comparison == ""
            ? (left.Text, location => left.Select(location).Any())
            : (left.Text + comparison + right.Text,
                location => left.Select(location).Any(one => right.Select(location).Any(other => Compare(comparison, one, other))) != (comparison == "!="));
    }
}
