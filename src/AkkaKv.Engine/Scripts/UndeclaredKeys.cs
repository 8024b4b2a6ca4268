namespace AkkaKv.Engine.Scripts;

/// <summary>What the discarded runs of a request's scripts have needed beyond the request's own keys.</summary>
/// <remarks>One further run finds up to 4,096 keys, unless their names are in other undeclared keys.</remarks>
internal sealed class UndeclaredKeys
{
    /// <summary>The keys of other shards, in the order in which they were missed.</summary>
    public List<byte[]> Keys { get; } = [];

    public HashSet<int> Databases { get; } = [];

    /// <summary>Whether a shard was above <c>maxmemory</c>. As in Redis, a script then runs, unless its first write may take memory.</summary>
    public bool LacksMemory { get; set; }

    /// <summary>The seed of the last run's random choices. With another, SPOP would lead the next run to other keys.</summary>
    public ulong? Seed { get; set; }

    /// <summary>The error of a call that no further run would get past; otherwise null.</summary>
    public string? RefusedCall { get; init; }

    /// <summary>The request's reply after such a call.</summary>
    public string? Refusal => RefusedCall is null ? null : $"{RefusedCall.TrimEnd('.')}. Nothing was executed";

    /// <summary>How many runs were discarded.</summary>
    public int Runs { get; private set; } = 1;

    /// <summary>Adds what the runs before these have missed.</summary>
    public void Add(UndeclaredKeys earlier)
    {
        Keys.InsertRange(0, earlier.Keys);
        Databases.UnionWith(earlier.Databases);
        Runs += earlier.Runs;
        LacksMemory |= earlier.LacksMemory;
    }
}
