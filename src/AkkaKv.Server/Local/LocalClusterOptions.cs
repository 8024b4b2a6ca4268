namespace AkkaKv.Server.Local;

/// <summary>The options of <c>akkakv local</c>.</summary>
/// <param name="BasePort">The router's port, from which the ports of all other processes are derived.</param>
/// <param name="Replicas">Number of replicas, 0 to <see cref="ReplicasMax"/>.</param>
/// <param name="Sentinels">Number of sentinels, 1 to <see cref="SentinelsMax"/>.</param>
/// <param name="DataDir">Directory for configuration, learned state and logs; null: a temporary one that is removed at the end.</param>
/// <param name="Sets">Settings for every process, in the form of --set.</param>
/// <param name="Verbose">Show the log lines of all processes.</param>
/// <param name="Tls">Whether all ports and links use TLS, with generated certificates and no plain ports.</param>
internal sealed record LocalClusterOptions(
    int BasePort, int Replicas, int Sentinels, string? DataDir, IReadOnlyList<string> Sets, bool Verbose, bool Tls = false)
{
    /// <summary>Number of masters, each with <see cref="Replicas"/>; with more than one they share the keys.</summary>
    public int Shards { get; init; } = 1;

    /// <summary>The number of processors that the topology runs on.</summary>
    public int Processors { get; init; } = Environment.ProcessorCount;

    /// <summary>
    /// The factor by which heartbeats and timeouts are slowed when many shards share each processor, so that time is left for clients. A frozen node is
    /// detected that much later; a dead process is still detected at once.
    /// </summary>
    public int Slowdown => Shards <= FullPaceShardsMax ? 1 : Math.Clamp(Shards * (Replicas + 1) / (NodesPerProcessor * Processors), 1, 10);

    /// <summary>How many processes start at the same time: all sentinels, because they need each other, plus as many as the processors can handle.</summary>
    public int StartingMax => Sentinels + (Slowdown > 1 ? Processors : NodesPerProcessor * Processors);

    /// <summary>How many data nodes one processor can run at the full heartbeat rate without noticeable load.</summary>
    private const int NodesPerProcessor = 4;

    /// <summary>In a local cluster with at most this many shards, heartbeats and timeouts are never slowed down, however few processors there are.</summary>
    private const int FullPaceShardsMax = 16;

    /// <summary>The maximum number of shards on one machine.</summary>
    public const int ShardsMax = 128;

    /// <summary>The distance between the ports of consecutive shards.</summary>
    public const int ShardOffset = 100;

    /// <summary>
    /// The largest base port of a local cluster with the given number of shards for which every port derived from it, up to the highest HTTP port, is at most
    /// 65535.
    /// </summary>
    public static int BasePortMaxOf(int shards) => BasePortMax - ((shards - 1) * ShardOffset);

    /// <summary>
    /// The maximum number of replicas per master in a local cluster. Data nodes' ports start at the base port + 1 and must stay below the sentinels' ports,
    /// which start at the base port + 11.
    /// </summary>
    public const int ReplicasMax = 9;

    /// <summary>
    /// The maximum number of sentinels in a local cluster. Their ports start at the base port + 11 and must stay below the remoting ports, which start at the
    /// base port + 20.
    /// </summary>
    public const int SentinelsMax = 9;

    /// <summary>The number added to a process's client port to get its Akka remoting port.</summary>
    public const int RemotingOffset = 20;

    /// <summary>The number added to a process's client port to get its HTTP port.</summary>
    public const int HttpOffset = 40;

    /// <summary>
    /// The largest base port of a local cluster with one shard for which every port derived from it, up to the highest HTTP port, is at most 65535.
    /// </summary>
    public const int BasePortMax = 65535 - HttpOffset - 10 - SentinelsMax;
}
