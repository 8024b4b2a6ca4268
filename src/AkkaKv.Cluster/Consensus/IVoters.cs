namespace AkkaKv.Cluster.Consensus;

/// <summary>The voters for one master: the configured sentinels, or else all sentinels known to watch it.</summary>
internal interface IVoters
{
    /// <summary>The number of voting sentinels, including dead ones.</summary>
    int Count { get; }

    /// <summary>The number of votes that is a majority of the voting sentinels, so that two candidates cannot both reach it in one epoch.</summary>
    int Majority { get; }

    /// <summary>Whether voters are discovered rather than configured: every sentinel that sends a hello becomes one.</summary>
    bool AreDiscovered { get; }

    /// <summary>Whether any voting sentinel is a Redis Sentinel, which is reached over RESP instead of Akka remoting.</summary>
    bool HasRedisSentinels { get; }

    /// <summary>Whether the sentinel with the given id is a Redis Sentinel, which is reached over RESP instead of Akka remoting.</summary>
    bool IsRedisSentinel(string id);

    /// <summary>Whether the sentinel with the given id is a voter, whose down reports and votes count.</summary>
    bool Includes(string id);
}
