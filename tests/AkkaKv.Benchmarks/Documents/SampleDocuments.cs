namespace AkkaKv.Benchmarks.Documents;

/// <summary>The JSON documents that are measured. They contain no spaces, so that each is a single argument of a space-separated request.</summary>
internal static class SampleDocuments
{
    /// <summary>The number of 1 KB records in a 1 MB document.</summary>
    public const int RecordsInLarge = 1000;

    /// <summary>The number of members of the <see cref="Wide"/> document.</summary>
    public const int WideMembers = 25_000;

    /// <summary>The name of the JSON field that the benchmark reads and writes: a string in the middle of the 1 KB document <see cref="Record"/>.</summary>
    public const string Field = "field20";

    private static readonly (string Name, string Value)[] Fields = [.. Enumerable.Range(0, 40).Select(number => ($"field{number:D2}", (number % 4) switch
    {
        0 => "\"sixteen-letters-\"",
        1 => $"{number * 1013}",
        2 => $"{number}.25",
        _ => "\"a-text-of-thirty-one-characters\"",
    }))];

    /// <summary>An object of 1 KB with strings, integers and decimals.</summary>
    public static string Record { get; } = $"{{{string.Join(',', Fields.Select(member => $"\"{member.Name}\":{member.Value}"))}}}";

    /// <summary>The HSET arguments for a hash with the same fields and values as the 1 KB JSON document <c>Record</c>.</summary>
    public static string RecordAsHash => string.Join(' ', Fields.Select(member => $"{member.Name} {member.Value.Trim('"')}"));

    /// <summary>A 1 MB JSON object whose members are 1 KB objects.</summary>
    public static string Nested => $"{{{string.Join(',', Enumerable.Range(0, RecordsInLarge).Select(number => $"\"item{number:D12}\":{Record}"))}}}";

    /// <summary>A 1 MB JSON array whose elements are 1 KB objects.</summary>
    public static string List => $"[{string.Join(',', Enumerable.Repeat(Record, RecordsInLarge))}]";

    /// <summary>An object of 1 MB whose members are short strings.</summary>
    public static string Wide => $"{{{string.Join(',', Enumerable.Range(0, WideMembers).Select(number => $"\"member{number:D12}\":\"sixteen-letters-\""))}}}";

    /// <summary>A 1 KB JSON array of short decimals, which is the worst case for a binary encoding.</summary>
    public static string Decimals => $"[{string.Join(',', Enumerable.Range(0, 204).Select(number => $"{number % 10}.{11 + (number % 8)}"))}]";
}
