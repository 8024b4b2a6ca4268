using AkkaKv.Actors.DataNode;
using AkkaKv.Actors.Durability;
using AkkaKv.Commands;
using AkkaKv.Commands.Cluster;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node;
using AkkaKv.Slots;

namespace AkkaKv.Actors.Moves;

/// <summary>What a <see cref="SlotTransfer"/> needs of its node.</summary>
internal sealed class MoveHost
{
    public required Machine Machine { get; init; }

    public required CommandEngine Engine { get; init; }

    /// <summary>The keyspace's actor.</summary>
    public required IMailbox Keyspace { get; init; }

    public required ILog Log { get; init; }

    public required TrafficCounters Traffic { get; init; }

    /// <summary>What is propagated.</summary>
    public required WriteStreams Streams { get; init; }

    /// <summary>The node's part in the quorum of its shard.</summary>
    public required ShardQuorum Quorum { get; init; }

    /// <summary>The term in which this node serves as the master, always 0 without a quorum; null: it does not serve at this moment.</summary>
    public long? ServingTerm => Engine.Replication.IsReplica || Engine.Replication.IsFenced || Engine.Pause.AwaitsLease || Engine.Server.Loading is not null ? null
        : !Quorum.IsOn ? 0
        : Quorum.AnswerableOffset >= 0 ? Quorum.Standing.Epoch : null;

    /// <summary>The certificates for links to other nodes; null: without TLS.</summary>
    public required Func<TlsContext?> Tls { get; init; }

    /// <summary>User and password by which nodes log in at each other; empty without one.</summary>
    public required Func<(string User, string Password)> Credentials { get; init; }

    /// <summary>The request by which this node logs in at another one; none where nobody has to.</summary>
    public string[][] Login() => Credentials() switch
    {
        (_, { Length: 0 }) => [],
        ({ Length: 0 }, var password) => [["AUTH", password]],
        var (user, password) => [["AUTH", user, password]],
    };

    /// <summary>Asks a sentinel for a change of the slot map, each time another one.</summary>
    public required Action<SlotChange, int> Ask { get; init; }

    /// <summary>Tells the sentinels what this master has to do.</summary>
    public required Action<ShardLoad> TellLoad { get; init; }

    /// <summary>The shards and their slots. Only a node of a cluster moves slots.</summary>
    public ClusterState Cluster => Engine.Cluster!;

    /// <summary>Monotonic milliseconds.</summary>
    public long Now => Machine.Clock.MonotonicMs;

    /// <summary>The time, Unix milliseconds.</summary>
    public long NowMs => Engine.Server.UnixTimeMicroseconds / 1000;

    /// <summary>Holds back requests for the moving slots, or executes those that have waited.</summary>
    public void HoldRequests(bool holds) => Engine.Slots.Hold(holds, NowMs);

    /// <summary>Does something on the keyspace's turn after so many milliseconds.</summary>
    public void Later(long afterMs, Action act)
    {
        if (afterMs == 0)
            Machine.Workers.Run(Post);
        else
            Machine.Workers.RunAfter(TimeSpan.FromMilliseconds(afterMs), Post);

        void Post() => Keyspace.Post(new Due(act));
    }

    private sealed record Due(Action Act) : IKeyspaceWork
    {
        public void Execute(KeyspaceTurn turn) => Act();
    }
}
