using System.Text;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Commands.Harness;

/// <summary>A fake of the engine's replication interface. The test sets its state, and it records the engine's calls.</summary>
internal sealed class FakeReplication : IReplicationControl, IReplicationStream
{
    private readonly OutputBuffer _stream = new();

    public bool IsReplica { get; set; }

    public bool IsMasterLinkUp { get; set; } = true;

    public bool IsFenced { get; set; }

    public int FeatureLevel { get; set; } = FeatureLevels.Initial;

    public long? QuorumGeneration { get; set; }

    public bool LeadsQuorum => QuorumGeneration is not null && !IsReplica;

    public long Offset { get; set; }

    public long AnswerableOffset { get; set; } = long.MaxValue;

    /// <summary>The offsets that the replicas have acknowledged.</summary>
    public List<long> Acknowledged { get; } = [];

    /// <summary>The offsets that the replicas have written to disk.</summary>
    public List<long> Fsynced { get; } = [];

    public int GoodReplicas { get; set; }

    public int AcknowledgementRequests { get; private set; }

    /// <summary>The arguments of the last REPLICAOF: "host port", or "no one".</summary>
    public string? ReplicaOfRequested { get; private set; }

    /// <summary>A callback that runs while REPLICAOF executes.</summary>
    public Action? OnReplicaOf { get; set; }

    public List<string> HandedOver { get; } = [];

    public int EndsOfCommand { get; private set; }

    public string? Refusal { get; set; }

    public ReplicationStatusInfo Facts { get; set; } = new() { ReplicationId = new string('b', 40) };

    /// <summary>The commands that the engine has written to the replication stream and the test has not read yet, encoded in RESP.</summary>
    public byte[] PropagatedBytes => _stream.ToArray();

    /// <summary>Returns and clears the bytes that the engine has written to the replication stream.</summary>
    public byte[] TakeStream()
    {
        byte[] bytes = _stream.ToArray();
        _stream.Clear();
        return bytes;
    }

    /// <summary>The propagated commands since the last call, each as its arguments joined by blanks.</summary>
    public string[] TakePropagated()
    {
        byte[] bytes = TakeStream();
        var batch = new RequestBatch();
        Assert.Equal(ParseStatus.Ok, new RequestParser().Parse(bytes, 0, bytes.Length, batch, out int consumed));
        Assert.Equal(bytes.Length, consumed);
        string[] commands = new string[batch.Count];
        for (int i = 0; i < commands.Length; i++)
        {
            RequestArguments request = batch[i];
            commands[i] = string.Join(' ', Enumerable.Range(0, request.Count).Select(a => Encoding.Latin1.GetString(request[a])));
        }

        return commands;
    }

    /// <summary>The stream of writes to hash slots that are being moved to another shard.</summary>
    public SlotMoveStream? Moving { get; set; }

    public void Append(ReadOnlySpan<byte> bytes)
    {
        Moving?.Append(bytes);
        _stream.Write(bytes);
        Offset += bytes.Length;
    }

    public void EndOfCommand()
    {
        EndsOfCommand++;
        Moving?.EndOfCommand();
    }

    /// <summary>Discards the commands that the engine has written to the replication stream so far.</summary>
    public void DropPropagated() => _stream.Clear();

    public int CountReplicasWithin(int maxLagSeconds) => GoodReplicas;

    public int CountReplicasAt(long offset) => Acknowledged.Count(acknowledged => acknowledged >= offset);

    public int CountReplicasFsyncedAt(long offset) => Fsynced.Count(fsynced => fsynced >= offset);

    public void RequestAcknowledgements() => AcknowledgementRequests++;

    public ReplicationStatusInfo GetFacts() => Facts with { Offset = Offset };

    public string? ReplicaOf(string? host, int port)
    {
        ReplicaOfRequested = host is null ? "no one" : $"{host} {port}";
        OnReplicaOf?.Invoke();
        return Refusal;
    }

    /// <summary>How many times the command engine reported that the commands it propagated to replicas no longer match its stored data.</summary>
    public int Divergences { get; private set; }

    public void Diverged() => Divergences++;

    public long BacklogMemory => Facts.BacklogActive ? Math.Min(Facts.BufferBytes, Facts.BacklogSize) : 0;

    public long InputBytes => 0;

    public long OutputBytes => 0;

    public bool IsFailingOver { get; set; }

    /// <summary>The arguments of the last FAILOVER: "host port forced timeout".</summary>
    public string? FailoverRequested { get; private set; }

    public string? BeginFailover(string? host, long port, bool isForced, long? timeoutMs)
    {
        FailoverRequested = $"{host} {port} {isForced} {timeoutMs}";
        return Refusal;
    }

    public string? AbortFailover() => Refusal;

    public void BeginSync(ClientSession session, in RequestArguments request) => HandedOver.Add(Encoding.Latin1.GetString(request[0]));

    public void ReplicaConfiguration(ClientSession session, in RequestArguments request)
    {
        HandedOver.Add(Encoding.Latin1.GetString(request[0]));
        session.Reply.Ok();
    }
}
