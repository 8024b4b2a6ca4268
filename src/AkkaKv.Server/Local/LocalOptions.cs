namespace AkkaKv.Server.Local;

/// <summary>What <c>akkakv local</c> was asked for.</summary>
/// <param name="BasePort">Port of the router; all others follow from it.</param>
/// <param name="Replicas">Number of replicas, 0 to <see cref="ReplicasMax"/>.</param>
/// <param name="Sentinels">Number of sentinels, 1 to <see cref="SentinelsMax"/>.</param>
/// <param name="DataDir">Directory for configuration, learned state and logs; null: a temporary one that is removed at the end.</param>
/// <param name="Sets">Settings for every process, in the form of --set.</param>
/// <param name="Verbose">Show the log lines of all processes.</param>
/// <param name="Tls">TLS on all ports and links, by certificates made for it, and no plain ports.</param>
internal sealed record LocalOptions(int BasePort, int Replicas, int Sentinels, string? DataDir, IReadOnlyList<string> Sets, bool Verbose, bool Tls = false)
{
    /// <summary>Number of masters, each with <see cref="Replicas"/>; with more than one they share the keys.</summary>
    public int Shards { get; init; } = 1;

    /// <summary>The processors that all of it runs on.</summary>
    public int Processors { get; init; } = Environment.ProcessorCount;

    /// <summary>
    /// By this factor the processes look after each other more slowly where many shards share each processor, which would else have nothing left for clients. A node that stands still is
    /// missed so much later; the death of a process is noticed at once in any case.
    /// </summary>
    public int Slowdown => Shards <= ShardsOfFew ? 1 : Math.Clamp(Shards * (Replicas + 1) / (NodesPerProcessor * Processors), 1, 10);

    /// <summary>So many processes start at the same time: all sentinels, because none of them can do without the others, and what the processors can bear.</summary>
    public int StartingMax => Sentinels + (Slowdown > 1 ? Processors : NodesPerProcessor * Processors);

    /// <summary>So many data nodes a processor keeps alive at full pace without feeling it.</summary>
    private const int NodesPerProcessor = 4;

    /// <summary>Up to so many shards the settings are the same on every machine.</summary>
    private const int ShardsOfFew = 16;

    /// <summary>As many as anybody starts on one machine.</summary>
    public const int ShardsMax = 128;

    /// <summary>The data nodes of the second shard have ports that are so much higher than those of the first, and so on.</summary>
    public const int ShardOffset = 100;

    /// <summary>The largest base port with so many shards: the last port for operators must still be one.</summary>
    public static int BasePortMaxOf(int shards) => BasePortMax - ((shards - 1) * ShardOffset);

    /// <summary>Data nodes take the ports from base + 1, below those of the sentinels at base + 11.</summary>
    public const int ReplicasMax = 9;

    /// <summary>Sentinels take the ports from base + 11, below the remoting ports at base + 20.</summary>
    public const int SentinelsMax = 9;

    /// <summary>Distance from a process's port to its remoting port.</summary>
    public const int RemotingOffset = 20;

    /// <summary>Distance from a process's port to its port for operators.</summary>
    public const int HttpOffset = 40;

    /// <summary>The largest base port: the last port for operators must still be one.</summary>
    public const int BasePortMax = 65535 - HttpOffset - 10 - SentinelsMax;
}
