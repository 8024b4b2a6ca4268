using AkkaKv.Backup;
using AkkaKv.Backup.Recording;
using AkkaKv.Replication;

namespace AkkaKv.Simulation.Backups;

public sealed class UncommittedReplicationStreamTests
{
    private const long BaseOffset = 100;

    private readonly UnarchivedStreamBuffer _stream = new(new("ours", BaseOffset, 0));

    [Fact]
    public async Task Only_the_bytes_before_a_checkpoint_are_appended()
    {
        var archive = new ContractCheckingArchiveWriter();
        await archive.BeginBase("shard", "ours", BaseOffset).CompleteAsync(CancellationToken.None);
        var checkpoint = CheckpointAt("ours", BaseOffset + ReplicationStreamCommands.Ping.Length);
        _stream.Receive([.. ReplicationStreamCommands.Ping, .. ReplicationStreamCommands.Ping]);
        _stream.Commit(checkpoint);

        Assert.Same(checkpoint, _stream.Append(new BackupChainLogState(archive.Resumable[0], startedAt: 0), archive));

        Assert.Equal(checkpoint.Offset, archive.Resumable[0].End.Offset);
        Assert.False(_stream.CanAppend);
    }

    [Theory]
    [InlineData("theirs", BaseOffset)]
    [InlineData("ours", BaseOffset - 1)]
    public void A_checkpoint_of_another_history_or_before_the_base_commits_nothing(string history, long offset)
    {
        _stream.Commit(CheckpointAt(history, offset));

        Assert.False(_stream.IsBehind);
    }

    private static MasterOffsetCheckpoint CheckpointAt(string history, long offset) =>
        new(default, history, offset, SlotSet.All, new CheckpointRound(1, 1, seeksPoint: true));
}
