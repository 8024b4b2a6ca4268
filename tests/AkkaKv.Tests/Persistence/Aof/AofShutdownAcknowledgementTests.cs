using AkkaKv.Commands;
using AkkaKv.DataNode.Saving;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine;
using AkkaKv.Engine.Host;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Aof;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;

namespace AkkaKv.Tests.Persistence.Aof;

public sealed class AofShutdownAcknowledgementTests
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_node_that_shuts_down_acknowledges_a_pending_write_only_if_it_is_fsynced(bool isFsynced, bool hasLostItsPosition)
    {
        var machine = new ManualClockAndWorkers();
        var host = new AofReplayEngineHost(machine);
        using var store = new KeyValueStore(databaseCount: 1, hashSeed: 1);
        using var engine = BuiltInCommands.CreateEngine(store, new ServerSettings(), host, host, host, randomSeed: 1);
        var node = new StubSavingHost(engine);
        var commits = new ReplyDurabilityGate(machine, quorum: null);
        var feed = new AofCommitCoordinator(
            new SaveAndLoadServices(node, machine.Machine, node, node), FsyncPolicy.Always, hasTimestamps: false, commits, () => { });
        feed.Open(new FailingFile());
        commits.Use(feed.Stream);
        if (hasLostItsPosition)
        {
            feed.Stream!.AppendPosition(new AofPosition(new string('a', 40), 0, 0));
        }

        feed.Stream!.Append("set"u8, 0);
        feed.Stream.EndOfCommand();
        var client = new FakeConnectionAwaitingCommit();
        Assert.True(commits.Holds(client, isAfterWrite: true, isAboutData: true));
        feed.EndTurn(replicationOffset: 0, isComplete: true);
        if (isFsynced)
        {
            machine.Drain("aof-writer");
        }

        feed.Abandon();

        Assert.Equal(isFsynced, client.IsReleased);
    }

    private sealed class FakeConnectionAwaitingCommit : IConnectionAwaitingCommit
    {
        public bool IsReleased { get; private set; }

        public void FailHeld(string error) => Assert.Fail(error);

        public void FailHeldUnknown(bool endsAnyway) => Assert.Fail("there is no quorum");

        public void ReleaseHeld() => IsReleased = true;

        public void SendReleased() => Assert.True(IsReleased);
    }

    /// <summary>A stub of a data node without replication. It ignores all messages, and fails the test if anything is logged.</summary>
    private sealed class StubSavingHost(CommandEngine engine) : ISaveAndLoadHost, IMailbox, ILog
    {
        public CommandEngine Engine => engine;

        public bool AwaitsFsync => false;

        public bool HasQuorum => false;

        public AofPosition? GetAofPosition() => null;

        public RdbReplicationPosition? GetHistory() => null;

        public void Post(object message)
        {
        }

        public void Debug(string format, params object?[] arguments) => Assert.Fail(format);

        public void Info(string format, params object?[] arguments) => Assert.Fail(format);

        public void Warning(string format, params object?[] arguments) => Assert.Fail(format);

        public void Error(string format, params object?[] arguments) => Assert.Fail(format);

        public void Error(Exception cause, string format, params object?[] arguments) => Assert.Fail(format);
    }
}
