using static AkkaKv.Simulation.Workloads.WorkloadRequest;

namespace AkkaKv.Simulation.Workloads.Scenarios;

/// <summary>
/// The commands of the clients that keep JSON documents, filters, sketches, vector sets, time series and arrays. Filters, sketches and
/// chunks are tiny, so that they grow, collide and compress within a few writes.
/// </summary>
internal static class ModuleWritePatterns
{
    private const string CountAndLog = """
        redis.call('JSON.ARRAPPEND', KEYS[1], '$.log', ARGV[1])
        return redis.call('JSON.NUMINCRBY', KEYS[1], '$.count', 1)
        """;

    /// <summary>All items that are ever added to a filter or sketch, so that one read can query them all.</summary>
    private static readonly string[] Items = [.. Enumerable.Range(0, 48).Select(index => $"i{index}")];

    private static readonly KeyGroupWritePattern SmallDocument = Document(records: 2, textLength: 8);

    /// <summary>A JSON document that grows and shrinks across the 4 KB at which its layout in memory changes.</summary>
    private static readonly KeyGroupWritePattern GrowingDocument = Document(records: 30, textLength: 1200);

    private static readonly KeyGroupWritePattern LargeDocument = Document(records: 250, textLength: 40);

    private static readonly KeyGroupWritePattern Bloom = Created(["bloom"], (_, key) => ["BF.RESERVE", key, "0.01", "4"], draw => draw.Roll(4) switch
    {
        0 => Write("BF.MADD", draw.Key, Item(draw), Item(draw)),
        1 => Write("BF.INSERT", draw.Key, "CAPACITY", "6", "EXPANSION", "1", "ITEMS", Item(draw)),
        _ => Write("BF.ADD", draw.Key, Item(draw)),
    });

    private static readonly KeyGroupWritePattern Cuckoo = Created(
        ["cuckoo"], (_, key) => ["CF.RESERVE", key, "16", "MAXITERATIONS", "4"], draw => draw.Roll(10) switch
    {
        0 => Write("CF.ADDNX", draw.Key, Item(draw)),
        1 => Write("CF.INSERTNX", draw.Key, "ITEMS", Item(draw), Item(draw)),
        2 => Write("CF.COMPACT", draw.Key),
        3 or 4 or 5 => Write("CF.DEL", draw.Key, Item(draw)),
        6 or 7 => Write("CF.INSERT", draw.Key, "ITEMS", Item(draw), Item(draw), Item(draw)),
        _ => Write("CF.ADD", draw.Key, Item(draw)),
    });

    private static readonly KeyGroupWritePattern CountMin = Created(["cms", "cms"], (_, key) => ["CMS.INITBYDIM", key, "32", "3"], draw => draw.Roll(6) switch
    {
        0 => Write("CMS.MERGE", draw.Keys[1], "2", draw.Key, draw.Keys[1], "WEIGHTS", "2", "1"),
        _ => Write("CMS.INCRBY", draw.Key, Item(draw), draw.Amount, Item(draw), "1"),
    });

    private static readonly KeyGroupWritePattern TopK = Created(
        ["topk"], (draw, key) => ["TOPK.RESERVE", key, "4", "6", "2", draw.Random.Pick("0.5", "0.9")], draw => draw.Roll(3) switch
    {
        0 => Write("TOPK.INCRBY", draw.Key, Item(draw), $"{1 + draw.Roll(8)}"),
        _ => Write("TOPK.ADD", draw.Key, Item(draw), Item(draw)),
    });

    private static readonly KeyGroupWritePattern TDigest = Created(
        ["tdigest", "tdigest"], (_, key) => ["TDIGEST.CREATE", key, "COMPRESSION", "10"], draw => draw.Roll(12) switch
    {
        0 => Write("TDIGEST.RESET", draw.Keys[1]),
        1 or 2 => Write("TDIGEST.MERGE", draw.Keys[1], "1", draw.Key),
        _ => Write(["TDIGEST.ADD", draw.Key, .. Enumerable.Range(0, 1 + (int)draw.Roll(12)).Select(_ => $"{draw.Amount}.1")]),
    });

    private static readonly KeyGroupWritePattern[] VectorSets = [VectorSet([], ["Q8"]), VectorSet(["REDUCE", "3"], ["NOQUANT", "M", "4"])];

    /// <summary>A series and the destination of its rule. Samples come mostly in order, and add up where they meet.</summary>
    private static readonly KeyGroupWritePattern Series = Created(
        ["series", "series"], (_, key) => ["TS.CREATE", key, "CHUNK_SIZE", "48", "DUPLICATE_POLICY", "SUM", "RETENTION", "3000"], draw =>
    {
        var (now, late) = (draw.Number * 10, Math.Max((draw.Number * 10) - draw.Roll(200), 0));
        return (draw.Number == 2 ? 0 : draw.Roll(12)) switch
        {
            0 => Write("TS.CREATERULE", draw.Key, draw.Keys[1], "AGGREGATION", draw.Random.Pick("sum", "max", "twa", "std.p"), "40"),
            1 => Write("TS.DEL", draw.Key, $"{late}", $"{late + 25}"),
            2 or 3 => Write("TS.MADD", draw.Key, $"{late}", draw.Amount, draw.Key, $"{now}", draw.Amount),
            4 => Write("TS.INCRBY", draw.Key, draw.Amount, "TIMESTAMP", $"{now}"),
            _ => Write("TS.ADD", draw.Key, $"{now}", $"{draw.Amount}.1", "ON_DUPLICATE", "SUM"),
        };
    });

    private static readonly KeyGroupWritePattern SparseArray = new(["array"], draw =>
    {
        var index = draw.Random.Pick(draw.Roll(40), draw.Roll(40), draw.Roll(20_000), 5_000_000_000 + draw.Roll(4));
        return draw.Roll(12) switch
        {
            0 => SequentialClientWritePatterns.ChangeExpiry(draw),
            1 => Write("ARDEL", draw.Key, $"{index}"),
            2 => Write("ARDELRANGE", draw.Key, $"{index}", $"{index + 5}"),
            3 => Write("ARSEEK", draw.Key, $"{draw.Roll(40)}"),
            4 => Write("ARMSET", draw.Key, $"{index}", draw.Amount, $"{draw.Roll(40)}", draw.Text(40)),
            5 or 6 => Write("ARSET", draw.Key, $"{index}", draw.Value, $"{draw.Amount}.5"),
            7 => Write("ARRING", draw.Key, "30", draw.Value),
            _ => Write("ARINSERT", draw.Key, draw.Value),
        };
    });

    public static KeyGroupWritePattern[] Of(ModuleWorkloadKind kind) => kind switch
    {
        ModuleWorkloadKind.SmallJson => [SmallDocument],
        ModuleWorkloadKind.LargeJson => [GrowingDocument, LargeDocument],
        ModuleWorkloadKind.Bloom => [Bloom],
        ModuleWorkloadKind.Cuckoo => [Cuckoo],
        ModuleWorkloadKind.CountMin => [CountMin],
        ModuleWorkloadKind.TopK => [TopK],
        ModuleWorkloadKind.TDigest => [TDigest],
        ModuleWorkloadKind.VectorSet => VectorSets,
        ModuleWorkloadKind.TimeSeries => [Series],
        ModuleWorkloadKind.Array => [SparseArray],
        _ => throw new ArgumentOutOfRangeException(nameof(kind)),
    };

    /// <summary>
    /// The read commands that reveal the complete state of a key of a module type; null for other types. Filters and sketches answer queries only with
    /// estimates, so they are also read with DUMP.
    /// </summary>
    public static WorkloadRequest[]? ReadsOf(string type, string key) => type switch
    {
        "json" => [Read("JSON.GET", key), Read("JSON.GET", key, "$.count", "$.records[?(@.hits > 0)].id")],
        "bloom" => [Read(["BF.MEXISTS", key, .. Items]), Read("BF.CARD", key), Read("DUMP", key)],
        "cuckoo" => [Read(["CF.MEXISTS", key, .. Items]), Read("CF.DEBUG", key), Read("DUMP", key)],
        "cms" => [Read(["CMS.QUERY", key, .. Items]), Read("CMS.INFO", key), Read("DUMP", key)],
        "topk" => [Read(["TOPK.COUNT", key, .. Items]), Read("TOPK.LIST", key, "WITHCOUNT"), Read("DUMP", key)],

        // TDIGEST.RANK of a value larger than all others returns the t-digest's number of observations.
        "tdigest" => [Read("TDIGEST.RANK", key, "500", "2000"), Read("TDIGEST.QUANTILE", key, "0", "0.5", "0.9"), Read("DUMP", key)],

        // For a vector set, read only results that do not depend on its HNSW graph, whose links may differ after the set is reloaded.
        "vectorset" =>
            [Read("VRANGE", key, "-", "+"), Read("VSIM", key, "VALUES", "4", "1", "2", "3", "4", "TRUTH", "COUNT", "100", "WITHSCORES", "WITHATTRIBS")],
        "series" => [Read("TS.RANGE", key, "-", "+", "LATEST")],
        "array" => [Read("ARSCAN", key, "0", "6000000000"), Read("ARNEXT", key)],
        _ => null,
    };

    private static string Item(RandomWriteContext draw) => draw.Random.Pick<string>(Items);

    /// <summary>
    /// A write pattern whose first writes create the keys. It repeats the create commands occasionally, because the keys may have been evicted or lost.
    /// </summary>
    private static KeyGroupWritePattern Created(
        string[] types, Func<RandomWriteContext, string, string[]> create, Func<RandomWriteContext, WorkloadRequest> write) =>
        new(types, draw =>
        draw.Number < types.Length ? Write(create(draw, draw.Keys[draw.Number])) : draw.Roll(20) switch
        {
            0 => Write(create(draw, draw.Keys[(int)draw.Roll(types.Length)])),
            1 => SequentialClientWritePatterns.ChangeExpiry(draw),
            _ => write(draw),
        });

    private static KeyGroupWritePattern VectorSet(string[] projection, string[] options) => new(["vectorset"], draw =>
    {
        string[] add = ["VADD", draw.Key, .. projection, "VALUES", "4", .. Enumerable.Range(0, 4).Select(_ => $"{draw.Roll(2000) - 1000}.1"),
            Item(draw), .. options];
        var attributes = $$"""{"value":"{{draw.Value}}"}""";
        return draw.Roll(12) switch
        {
            0 => SequentialClientWritePatterns.ChangeExpiry(draw),
            1 or 2 => Write("VREM", draw.Key, Item(draw)),
            3 or 4 => Write("VSETATTR", draw.Key, Item(draw), attributes),
            < 8 => Write([.. add, "SETATTR", attributes]),
            _ => Write(add),
        };
    });

    private static KeyGroupWritePattern Document(int records, int textLength) =>
        Created(["json"], (_, key) => ["JSON.SET", key, "$", FirstText(records), "NX"], draw =>
    {
        var (text, index) = ($"\"{draw.Text(textLength)}\"", draw.Roll(records));
        return draw.Roll(16) switch
        {
            0 => Write("JSON.SET", draw.Key, $"$.names.{draw.Field}", $$"""{"text":{{text}},"share":0.{{draw.Amount}}}"""),
            1 => Write("JSON.MERGE", draw.Key, "$.names", $$"""{"{{draw.Field}}":null,"n{{index}}":"{{draw.Value}}"}"""),
            2 => Write("JSON.DEL", draw.Key, draw.Random.Pick($"$.records[{index}]", $"$.names.n{index}", "$..share")),
            3 => Write("JSON.ARRINSERT", draw.Key, "$.records", "0", $$"""{"id":"{{draw.Value}}","hits":1}"""),
            4 => Write("JSON.ARRPOP", draw.Key, "$.log", "0"),
            5 => draw.Random.Pick(Write("JSON.ARRTRIM", draw.Key, "$.log", "1", "3"), Write("JSON.CLEAR", draw.Key, "$.log")),
            6 => Write("JSON.STRAPPEND", draw.Key, "$.text", $"\"{draw.Value}\""),
            7 => Write("JSON.TOGGLE", draw.Key, "$.flag"),
            8 => Write("JSON.NUMINCRBY", draw.Key, $"$.records[{index}:{index + 3}].hits", "0.1"),
            9 => Transaction(["JSON.NUMINCRBY", draw.Key, "$.count", "1"], ["JSON.MSET", draw.Key, "$.text", $"\"{draw.Value}\""]),
            10 => Write("EVAL", CountAndLog, "1", draw.Key, text),
            < 14 => Write("JSON.ARRAPPEND", draw.Key, "$.log", text),
            _ => Write("JSON.NUMINCRBY", draw.Key, ".count", draw.Amount),
        };
    });

    private static string FirstText(int records)
    {
        string Each(Func<int, string> element) => string.Join(',', Enumerable.Range(0, records).Select(element));
        var (array, members) = (Each(index => $$"""{"id":"record-{{index}}","hits":0}"""), Each(index => $"\"n{index}\":\"the name of {index}\""));
        return $$"""{"count":0,"flag":false,"text":"","log":[],"names":{ {{members}} },"records":[{{array}}]}""";
    }
}
