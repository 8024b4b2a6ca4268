using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Commands.Json;

/// <summary>Applies random JSON paths and edits, and compares the results with a System.Text.Json model.</summary>
public sealed class JsonModelTests : JsonCommandTestBase
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Random_paths_select_what_the_model_selects(int seed)
    {
        var random = new RandomJson(seed);
        int withMatches = 0;
        for (int round = 0; round < 30; round++)
        {
            var root = new JsonModelLocation(JsonNode.Parse(random.Container(3)));
            Given(root.Text);
            for (int i = 0; i < 20; i++)
            {
                ReferenceJsonPath path = random.Path();
                string[] expected = [.. path.Select(root).Select(location => location.Text)];
                Assert.Equal($"{path.Text} [{string.Join(',', expected)}]", $"{path.Text} {Node.Do("JSON.GET", "j", path.Text).Text}");
                Assert.Equal(expected.FirstOrDefault("ERR Path does not exist"), Node.Do("JSON.GET", "j", path.Text[1..]).Text);
                withMatches += Math.Sign(expected.Length);
            }
        }

        Assert.InRange(withMatches, 150, 600);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Random_edits_give_the_same_document_as_the_model(int seed)
    {
        var random = new RandomJson(seed);
        int changes = 0;
        for (int round = 0; round < 50; round++)
        {
            var root = new JsonModelLocation(JsonNode.Parse(random.Container(3)));
            Given(root.Text);
            for (int i = 0; i < 12 && root.Children.Any(); i++)
            {
                string before = root.Text;
                ReferenceJsonPath path = random.Path();
                string[] request = Edit(random, path.Text, [.. path.Select(root)]);
                Node.Do(request);
                RespValue stored = Node.Do("JSON.GET", "j");
                string expected = root.Children.Any() ? root.Text : "(nil)";
                string shown = string.Join(' ', request);
                Assert.Equal($"{shown} {expected}", $"{shown} {(stored.Kind == RespKind.Null ? "(nil)" : stored.Text)}");
                changes += expected == before ? 0 : 1;
            }
        }

        Assert.InRange(changes, 50, 600);
    }

    /// <summary>Picks a random command, and applies its expected effect to the model.</summary>
    private static string[] Edit(RandomJson random, string path, JsonModelLocation[] matches)
    {
        string value = random.Value(random.Random.Next(3));
        JsonModelLocation[] backwards = [.. matches.OrderByDescending(location => location.Address, StringComparer.Ordinal)];
        JsonArray[] arrays = [.. backwards.Select(location => location.Value).OfType<JsonArray>()];
        switch (random.Random.Next(12))
        {
            case 0:
                Change(backwards, _ => value);
                return ["JSON.SET", "j", path, value, "XX"];
            case 1 when matches.Length > 0:
                Change(backwards, _ => value);
                return ["JSON.MSET", "j", path, value];
            case 2 when matches.Length > 0:
                Array.ForEach(matches, location => Put(location, Find(location, out JsonNode? old) ? Merged(old?.DeepClone(), JsonNode.Parse(value)) : null));
                return ["JSON.MERGE", "j", path, value];
            case 3:
                Change(backwards, old => old.Kind == JsonValueKind.Number ? (old.Number + 2).ToString(CultureInfo.InvariantCulture) : null);
                return ["JSON.NUMINCRBY", "j", path, "2"];
            case 4:
                Change(backwards, old => old.Kind == JsonValueKind.String ? old.Text[..^1] + "z\"" : null);
                return ["JSON.STRAPPEND", "j", path, "\"z\""];
            case 5:
                Change(backwards, old => old.Text switch { "true" => "false", "false" => "true", _ => null });
                return ["JSON.TOGGLE", "j", path];
            case 6:
                Change(backwards, old => old.Kind switch { JsonValueKind.Array => "[]", JsonValueKind.Object => "{}", JsonValueKind.Number => "0", _ => null });
                return ["JSON.CLEAR", "j", path];
            case 7:
                Array.ForEach(arrays, array => array.Add(JsonNode.Parse(value)));
                return ["JSON.ARRAPPEND", "j", path, value];
            case 8:
                Array.ForEach(arrays, array => array.Insert(0, JsonNode.Parse(value)));
                return ["JSON.ARRINSERT", "j", path, "0", value];
            case 9:
                Array.ForEach(arrays, array => array.RemoveRange(0, Math.Min(1, array.Count)));
                return ["JSON.ARRPOP", "j", path, "0"];
            case 10:
                Array.ForEach(arrays, array => array.RemoveRange(Math.Min(3, array.Count), Math.Max(array.Count - 3, 0)));
                return ["JSON.ARRTRIM", "j", path, "0", "2"];
            default:
                foreach (JsonModelLocation location in backwards.DistinctBy(location => location.Address))
                {
                    (location.Parent!.Value as JsonObject)?.RemoveAt(location.Index);
                    (location.Parent.Value as JsonArray)?.RemoveAt(location.Index);
                }

                return ["JSON.DEL", "j", path];
        }
    }

    private static void Change(JsonModelLocation[] locations, Func<JsonModelLocation, string?> change)
    {
        foreach (JsonModelLocation location in locations)
        {
            if (Find(location, out JsonNode? old) && change(new JsonModelLocation(old)) is { } text)
            {
                Put(location, JsonNode.Parse(text));
            }
        }
    }

    /// <summary>
    /// Finds the current value at a location in the model JSON document, by following the location's member names and array indexes from the root.
    /// </summary>
    private static bool Find(JsonModelLocation location, out JsonNode? value)
    {
        value = location.Value;
        if (location.Parent is null)
        {
            return true;
        }

        JsonModelLocation? found = Find(location.Parent, out JsonNode? parent)
            ? new JsonModelLocation(parent).Children.FirstOrDefault(child => child.Name == location.Name
                && (location.Name is not null || child.Index == location.Index))
            : null;
        value = found?.Value;
        return found is not null;
    }

    private static void Put(JsonModelLocation location, JsonNode? value)
    {
        if (Find(location, out _) && Find(location.Parent!, out JsonNode? parent))
        {
            _ = location.Name is null ? parent![location.Index] = value : parent![location.Name] = value;
        }
    }

    /// <summary>Applies a JSON merge patch (RFC 7396) to the model document.</summary>
    private static JsonNode? Merged(JsonNode? target, JsonNode? patch)
    {
        if (patch is not JsonObject members)
        {
            return patch?.DeepClone();
        }

        JsonObject result = target as JsonObject ?? [];
        foreach ((string name, JsonNode? member) in members)
        {
            if (member is null)
            {
                result.Remove(name);
            }
            else
            {
                result[name] = Merged(result[name]?.DeepClone(), member);
            }
        }

        return result;
    }
}
