using Akka.Event;
using AkkaKv.Actors.Composition;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Host;
using AkkaKv.Sentinel.State;

namespace AkkaKv.Tests.Sentinel;

/// <summary>Tests at which point a change of a sentinel's state counts as durable, given that the state is written to disk on another thread.</summary>
public sealed class SentinelStateJournalTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("akkakv-journal-");
    private readonly List<string> _durable = [];
    private readonly SentinelStateFile _file;
    private readonly SentinelStateJournal _journal;

    public SentinelStateJournalTests()
    {
        _file = new SentinelStateFile(SystemDisk.Instance, _directory.FullName);
        _journal = new SentinelStateJournal(
            _file, confFile: null, SentinelState.New(new string('a', 40)), SystemBackgroundWorkRunner.Instance, NoLogger.Instance.AsLog());
    }

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public async Task A_change_made_during_a_write_waits_for_the_next_one()
    {
        Watch("first");
        var write = BeginWrite();
        Watch("second");
        await write;

        Assert.Null(_journal.EndWrite());
        Assert.Equal(["first"], _durable);
        Assert.Null(_file.Read()!.Find("second"));
        Assert.True(_journal.IsDirty);

        Assert.Null(_journal.Write());
        Assert.Equal(["first", "second"], _durable);
        Assert.NotNull(_file.Read()!.Find("second"));
    }

    [Fact]
    public async Task The_changes_of_a_failed_write_are_written_again()
    {
        var obstacle = Directory.CreateDirectory(_file.FilePath);
        Watch("first");
        await BeginWrite();

        Assert.NotNull(_journal.EndWrite());
        Assert.Empty(_durable);
        Assert.True(_journal.IsDirty);

        obstacle.Delete();
        Assert.Null(_journal.Write());
        Assert.Equal(["first"], _durable);
    }

    private Task BeginWrite()
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _journal.BeginWrite(ended.SetResult);
        return ended.Task;
    }

    private void Watch(string name) => _journal.Change(
        _journal.State.With(new PersistedMasterState(name, new HostPort("127.0.0.1", 7001), 0, 0, "", 0, [], [], null)),
        () => _durable.Add(name));
}
