using static AkkaKv.Simulation.Workloads.WorkloadRequest;

namespace AkkaKv.Simulation.Workloads.Scenarios;

/// <summary>
/// Adds commands of Redis 8.8 and Valkey 9.1 to the simulated workload in <see cref="SequentialClientWritePatterns"/>. Most of them are rewritten as other
/// commands for replicas and the append-only file.
/// </summary>
internal static class Redis8CommandWritePatterns
{
    public static KeyGroupWritePattern Counter { get; } = Mixed(SequentialClientWritePatterns.Counter, draw => draw.Random.Chance(0.5)
        ? Write("INCREX", draw.Key)
        : Write("INCREX", draw.Key, "BYINT", draw.Amount, "PXAT", draw.Deadline));

    /// <summary>Generates random string commands. Their values come from a small set of strings, so that conditional writes often succeed.</summary>
    public static KeyGroupWritePattern Texts { get; } = new(["string", "string"], draw => draw.Roll(10) switch
    {
        0 or 1 => Write("SET", draw.Key, draw.Field, "IFEQ", draw.Field),
        2 or 3 => Write("SET", draw.Key, draw.Field, "IFNE", draw.Field, "PXAT", draw.Deadline),
        4 => Write("DELEX", draw.Key, draw.Random.Pick("IFEQ", "IFNE"), draw.Field),
        5 => Write("DELIFEQ", draw.Key, draw.Field),
        6 => Write("MSETEX", "2", draw.Key, draw.Field, draw.Keys[1], draw.Value, "PXAT", draw.Deadline),
        7 => Write("MSETEX", "2", draw.Key, draw.Field, draw.Keys[1], draw.Value, draw.Random.Pick("NX", "XX"), "KEEPTTL"),
        8 => Write("BITOP", "DIFF", draw.Keys[1], draw.Keys[1], draw.Key),
        _ => Write("APPEND", draw.Keys[1], draw.Value),
    });

    public static KeyGroupWritePattern Hash { get; } = Mixed(SequentialClientWritePatterns.Hash, draw => draw.Roll(6) switch
    {
        0 => Write("HGETDEL", draw.Key, "FIELDS", "2", draw.Field, draw.Field),
        1 => Write("HGETEX", draw.Key, "PXAT", draw.Deadline, "FIELDS", "1", draw.Field),
        2 => Write("HGETEX", draw.Key, "PERSIST", "FIELDS", "1", draw.Field),
        3 => Write("HSETEX", draw.Key, draw.Random.Pick("FNX", "FXX"), "KEEPTTL", "FIELDS", "1", draw.Field, draw.Value),
        _ => Write("HSETEX", draw.Key, "PXAT", draw.Deadline, "FIELDS", "2", draw.Field, draw.Value, draw.Field, draw.Value),
    });

    public static KeyGroupWritePattern Stream { get; } = Mixed(SequentialClientWritePatterns.Stream, draw => draw.Roll(3) switch
    {
        0 => Write("XDELEX", draw.Key, References(draw), "IDS", "1", EntryId(draw)),
        1 => Write("XACKDEL", draw.Key, "group", References(draw), "IDS", "1", EntryId(draw)),
        _ => Write("XNACK", draw.Key, "group", draw.Random.Pick("SILENT", "FAIL", "FATAL"), "IDS", "1", EntryId(draw)),
    });

    private static string References(RandomWriteContext draw) => draw.Random.Pick("KEEPREF", "DELREF", "ACKED");

    private static string EntryId(RandomWriteContext draw) => $"1-{draw.Roll((draw.Number / 4) + 1)}";

    private static KeyGroupWritePattern Mixed(KeyGroupWritePattern older, Func<RandomWriteContext, WorkloadRequest> newer) =>
        older with { Write = draw => draw.Number > 0 && draw.Random.Chance(0.4) ? newer(draw) : older.Write(draw) };
}
