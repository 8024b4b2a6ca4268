using System.Buffers;
using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Commands;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Backups.Replay;

/// <summary>A test shard: a command engine whose snapshots and replication stream are recorded in an in-memory backup archive.</summary>
internal sealed class BackedUpShardFixture(InMemoryBackupArchive archive)
{
    private readonly List<byte> _stream = [];
    private readonly List<FlushOrSwapEvent> _events = [];
    private string? _chainId;
    private int _streamDatabase;

    public TestNode Node { get; } = new();

    public ShardRestorePosition At(SlotSet? slots = null) => new(_chainId!, _stream.Count, slots ?? SlotSet.All);

    public void Do(params string[] lines)
    {
        foreach (var words in lines.Select(line => line.Split(' ')))
        {
            Assert.False(Call(words).IsError, string.Join(' ', words));
        }
    }

    public RespValue Call(params string[] words)
    {
        if (words[0] is "SWAPDB" or "FLUSHALL")
        {
            _events.Add(new FlushOrSwapEvent(words[0], _stream.Count, Node.NowMs, "", [.. words.Skip(1).Select(int.Parse)]));
        }

        var reply = Node.Do(words);
        _stream.AddRange(Node.Replication.PropagatedBytes);
        foreach (var select in Node.Replication.TakePropagated().Where(line => line.StartsWith("SELECT ", StringComparison.Ordinal)))
        {
            _streamDatabase = int.Parse(select["SELECT ".Length..]);
        }

        return reply;
    }

    /// <summary>Appends commands to the recorded replication stream without executing them.</summary>
    public void Append(params string[] lines)
    {
        var output = new ArrayBufferWriter<byte>();
        foreach (var line in lines)
        {
            RequestWriter.Write(output, line.Split(' '));
        }

        _stream.AddRange(output.WrittenSpan);
    }

    public void TakeBase(bool continues = true)
    {
        using var snapshot = Node.Store.TryBeginSnapshot()!;
        var output = new ArrayBufferWriter<byte>();
        var preamble = new RdbPreamble(RdbPreamble.CompatibleVersion, 0, 0, new RdbReplicationPosition(_streamDatabase, new string('a', 40), _stream.Count))
        {
            FunctionLibraries = [.. Node.Engine.Definitions.GetFunctionLibraries()],
            IndexDefinitions = Node.Engine.Indexes.GetDefinitionRequests(),
        };
        var dump = new StoreRdbWriter(snapshot, output, preamble);
        while (!dump.IsFinished)
        {
            dump.Continue(int.MaxValue);
        }

        _chainId = archive.Add(output.WrittenSpan.ToArray(), _stream, _events, continues ? _chainId : null);
    }
}
