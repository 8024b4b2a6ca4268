using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads.Scenarios;

/// <summary>
/// Describes the types of a group of keys, and the writes that a simulated client makes to them one after another. The commands must not depend on time or
/// randomness, because those differ in the reference engine that computes the expected results.
/// </summary>
/// <param name="Types">The type of each key, which is also the end of its name.</param>
/// <param name="Write">Generates the client's next random write request.</param>
internal sealed record KeyGroupWritePattern(string[] Types, Func<RandomWriteContext, WorkloadRequest> Write)
{
    /// <summary>The names of the hash fields to which the workload may give an expiry time.</summary>
    public static readonly string[] Fields = ["f0", "f1", "f2", "f3"];

    /// <summary>
    /// Whether the write commands declare their keys. If they do not, a router cannot know their hash slot, and may reorder them with the reads of the same
    /// pipeline.
    /// </summary>
    public bool DeclaresKeys { get; init; } = true;

    public string[] NewKeys(WorkloadContext context)
    {
        var tag = context.NewTag();
        return [.. Types.Select((type, index) => $"{tag}{index}:{type}")];
    }

    /// <summary>The read requests that show a key's complete state.</summary>
    public static WorkloadRequest[] ReadsOf(string key) => [.. ValueReadsOf(key), WorkloadRequest.Read("PEXPIRETIME", key)];

    private static WorkloadRequest[] ValueReadsOf(string key) => key[(key.LastIndexOf(':') + 1)..] switch
    {
        "hash" => [WorkloadRequest.Read("HGETALL", key), WorkloadRequest.Read(["HPEXPIRETIME", key, "FIELDS", $"{Fields.Length}", .. Fields])],
        "list" => [WorkloadRequest.Read("LRANGE", key, "0", "-1")],
        "set" => [WorkloadRequest.Read("SMEMBERS", key)],
        "zset" => [WorkloadRequest.Read("ZRANGE", key, "0", "-1", "WITHSCORES")],
        "stream" => [WorkloadRequest.Read("XRANGE", key, "-", "+"), WorkloadRequest.Read("XPENDING", key, "group", "-", "+", "100000"),
            WorkloadRequest.Read("XINFO", "GROUPS", key)],
        var type => ModuleWritePatterns.ReadsOf(type, key) ?? [WorkloadRequest.Read("GET", key)],
    };
}

/// <summary>The inputs for generating a random write request.</summary>
/// <param name="Context">The state shared by all clients of the workload.</param>
/// <param name="Random">The client's random source.</param>
/// <param name="Keys">The group of keys that the write may use.</param>
/// <param name="Number">The number of earlier writes to this group of keys, not counting refused ones.</param>
internal sealed record RandomWriteContext(WorkloadContext Context, SimulationRandom Random, IReadOnlyList<string> Keys, int Number)
{
    public string Key => Keys[0];

    /// <summary>A new string value for a write, unique within the simulated workload.</summary>
    public string Value => $"v{Context.NextNumber()}";

    public string Deadline => Context.NewDistantDeadline();

    public string Field => Random.Pick<string>(KeyGroupWritePattern.Fields);

    public string Amount => $"{Random.Between(1, 1000)}";

    public long Roll(int sides) => Random.Between(0, sides - 1);

    /// <summary>A random value that barely compresses, so that it keeps its size in files and on the network.</summary>
    public string Text(long length) => Convert.ToBase64String(Random.Bytes((int)length * 3 / 4));
}
