using System.Globalization;

namespace AkkaKv.Simulation.Workloads.Search;

/// <summary>The version of an indexed document that one write creates. All its fields are derived from the write's unique number.</summary>
/// <param name="number">A number unique to this write.</param>
/// <param name="sent">When the write was sent.</param>
internal sealed class DocumentVersion(long number, OrderedTimestamp sent)
{
    public static IReadOnlyList<string> Colors { get; } = ["red", "green", "blue"];

    public static IReadOnlyList<string> Fruits { get; } = ["apple", "pear", "plum", "fig", "lime"];

    /// <summary>
    /// The bytes of the FLOAT32 value 32.0, used as the query vector. A document's distance from it grows with <see cref="Position"/>. Requests are strings, so
    /// all vector bytes must be ASCII.
    /// </summary>
    public static string Origin => "\0\0\0B";

    public long Number => number;

    public OrderedTimestamp Sent => sent;

    public bool IsDeletion { get; init; }

    /// <summary>The document's time to live; null if it does not expire.</summary>
    public long? TtlMs { get; init; }

    /// <summary>When the client learned that the write was executed, from the write's reply or from a search result; null until then.</summary>
    public OrderedTimestamp? Confirmed { get; set; }

    public bool IsRefused { get; set; }

    public string Color => Colors[(int)(number % Colors.Count)];

    public string Fruit => Fruits[(int)(number % Fruits.Count)];

    public int Position => (int)(number * 37 % 127);

    public string[] ToHash(string key) =>
        ["HSET", key, "number", $"{number}", "color", Color, "words", $"ripe {Fruit}", "position", $"{Position}", "vector", $"\0\0{(char)Position}B"];

    public string[] ToJson(string key) =>
    [
        "JSON.SET", key, "$",
        string.Create(CultureInfo.InvariantCulture,
            $$"""{"number":{{number}},"color":"{{Color}}","words":"ripe {{Fruit}}","position":{{Position}},"vector":[{{32 + (Position / 4.0)}}]}"""),
    ];

    public override string ToString() =>
        $"{(IsDeletion ? "deletion" : $"{number} ({Color}, {Fruit}, position {Position})")}{(TtlMs is null ? "" : $" for {TtlMs} ms")}, sent at {sent.Ms}, "
            + $"confirmed at {Confirmed?.Ms}";
}

/// <summary>A simulation time, with a sequence number that orders the events of one millisecond.</summary>
internal readonly record struct OrderedTimestamp(long Ms, long Order)
{
    public static OrderedTimestamp Now(WorkloadContext context) => new(context.Queue.NowMs, context.NextNumber());
}
