using System.Globalization;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Tests.Keyspace.Stress;

/// <summary>A key's value as ordinary collections hold it.</summary>
internal sealed class ExpectedKeyValue(DataType type)
{
    private const char Separator = '\u0001';

    public DataType Type { get; } = type;

    public long ExpireAtMs { get; set; } = Database.NoExpiry;

    /// <summary>The expected content of a string value.</summary>
    public string Content { get; set; } = "";

    /// <summary>The expected elements of a list value.</summary>
    public List<string> Items { get; } = [];

    /// <summary>The expected contents of a hash (field to value), a set (member to empty string) or a sorted set (member to score).</summary>
    public Dictionary<string, string> Elements { get; } = [];

    /// <summary>The entries of a stream, each with the one field and value it has.</summary>
    public SortedDictionary<StreamId, string> Log { get; } = [];

    public bool IsEmpty => Type != DataType.String && Type != DataType.Stream && Items.Count == 0 && Elements.Count == 0;

    public ExpectedKeyValue Copy()
    {
        var copy = new ExpectedKeyValue(Type) { ExpireAtMs = ExpireAtMs, Content = Content };
        copy.Items.AddRange(Items);
        foreach (var (name, value) in Elements)
        {
            copy.Elements.Add(name, value);
        }

        foreach (var (id, text) in Log)
        {
            copy.Log.Add(id, text);
        }

        return copy;
    }

    /// <summary>The whole value as text: equal values have equal texts.</summary>
    public string Describe() => $"{Type} {ExpireAtMs}: " + Type switch
    {
        DataType.String => Content,
        DataType.List => string.Join(Separator, Items),
        DataType.Stream => string.Join(Separator, Log.Select(entry => $"{entry.Key.Ms}-{entry.Key.Sequence} {entry.Value}")),
        _ => string.Join(Separator, Elements.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => $"{pair.Key}={pair.Value}")),
    };

    public static string ScoreText(double score) => score.ToString("R", CultureInfo.InvariantCulture);
}
