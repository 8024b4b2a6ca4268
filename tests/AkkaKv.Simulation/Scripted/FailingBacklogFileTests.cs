using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.Simulation.Checks;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Disks;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>The backlog on disk fails while a member of a shard of 4 MB is away. The member must get a snapshot, and no client may wait.</summary>
public sealed class FailingBacklogFileTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const int ValueBytes = 20_000;
    private const int Keys = 200;
    private const long WriteMaxMs = 500;

    private SimulatedHost _master = null!;
    private SimulatedHost _away = null!;
    private long _fullSyncs;
    private int _writes;

    private long FullSyncs => long.Parse(Info(_master, "stats", "sync_full"), null);

    private IEnumerable<OpenFile> Files => _master.Disk.OpenFiles.Where(file => file.Path.Contains("/backlog-", StringComparison.Ordinal));

    [Theory]
    [InlineData(0.3)]
    [InlineData(0.99)]
    public void No_byte_of_a_damaged_piece_reaches_the_member(double position)
    {
        var file = BeginFile().Inode;
        file.FlipBit((int)(position * file.Length), bit: 0);
        AssertSnapshotAfterReturn("the disk has returned other bytes than were written");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.7)]
    public void A_truncated_file_is_given_up(double rest)
    {
        var file = BeginFile().Inode;
        file.SetLength((int)(rest * file.Length));
        AssertSnapshotAfterReturn("the disk has returned other bytes than were written");
    }

    [Fact]
    public void A_file_whose_write_fails_half_way_is_given_up()
    {
        BeginFile().IsFull = true;
        Write(20);
        AssertSnapshotAfterReturn("No space left");
    }

    [Fact]
    public void The_file_leaves_a_filling_disk_to_the_append_only_file()
    {
        BeginFile();
        _master.Disk.Capacity = _master.Disk.Used + (Keys * ValueBytes * 3 / 2);
        Write(20);
        Assert.Empty(Files);
        _master.Disk.Capacity = null;
        AssertSnapshotAfterReturn("the disk has too little space left");
    }

    [Theory]
    [InlineData("write")]
    [InlineData("read")]
    public void A_stalled_file_is_given_up(string operation)
    {
        BeginFile();
        _master.Hardware.StalledWorker = BacklogFile.ThreadName;
        Write(operation == "write" ? 20 : 0);
        AssertSnapshotAfterReturn("the disk does not respond");
    }

    [Fact]
    public void A_short_stall_costs_no_snapshot()
    {
        BeginFile();
        _master.Hardware.StalledWorker = BacklogFile.ThreadName;
        Write(20);
        Restart(_away);
        World.Run(5_000);
        _master.Hardware.StalledWorker = null;
        AssertEqualCopies();
        Assert.Equal(_fullSyncs, FullSyncs);
    }

    [Fact]
    public void A_file_whose_first_write_stalls_is_begun_once_and_given_up()
    {
        KillMember();
        _master.Hardware.StalledWorker = BacklogFile.ThreadName;
        Write(75);
        World.Run(2_000);
        Assert.Single(World.Trace.Lines, line => line.Contains("the backlog continues on disk", StringComparison.Ordinal));
        AwaitLog(_master, "the disk does not respond");
    }

    private OpenFile BeginFile()
    {
        KillMember();
        Write(75);
        World.Run(2_000);
        return Assert.Single(Files);
    }

    private void KillMember()
    {
        StartWithPatientRouter(new() { DataTuning = ["replication.backlog-size=256kb"] });
        _master = Master;
        Write(Keys);
        World.Run(5_000);
        (_away, _fullSyncs) = (Replicas[0], FullSyncs);
        Kill(_away);
        World.Run(2_000);
    }

    private void AssertSnapshotAfterReturn(string reason)
    {
        Restart(_away);
        for (var endMs = World.Queue.NowMs + 20_000; FullSyncs == _fullSyncs; World.Run(500))
        {
            Assert.InRange(World.Queue.NowMs, 0, endMs);
            Write(1, valueBytes: 1);
        }

        AwaitLog(_master, reason);
        AssertEqualCopies();
        Assert.Equal((_master, _fullSyncs + 1), (Master, FullSyncs));
        _master.Hardware.StalledWorker = null;
        Await("the end of the file", () => !Files.Any());
    }

    /// <summary>The counter shows a byte of the stream that was skipped or sent twice.</summary>
    private void Write(int count, int valueBytes = ValueBytes)
    {
        var link = Connect(Router);
        for (var end = _writes + count; _writes < end; _writes++)
        {
            var sentAtMs = World.Queue.NowMs;
            Assert.Equal("OK", Ask(link, "SET", $"key:{_writes % Keys}", $"{_writes}".PadRight(valueBytes, 'x')));
            Assert.Equal($"{_writes + 1}", Ask(link, "INCR", "writes"));
            Assert.InRange(World.Queue.NowMs - sentAtMs, 0, WriteMaxMs);
        }

        link.Close();
    }

    private void AssertEqualCopies()
    {
        AwaitOrder();
        new ConvergenceChecker(World).CompareReplicas();
    }
}
