using System.Globalization;
using Akka.Event;
using AkkaKv.DataNode.Durability;
using AkkaKv.DataNode.Saving;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Replication;
using AkkaKv.Tests.LifeCycle;

namespace AkkaKv.Tests.Replication.Quorum;

/// <summary>
/// Simulates one run of a data node with only its quorum.json: the journal and that file are real, and the data files are represented by values.
/// </summary>
internal sealed class QuorumJournalFixture
{
    public const string Boot = "first boot";

    public static readonly string[] Members = ["a:1", "b:1", "c:1"];

    private readonly RecordingLog _log = new();

    /// <summary>Starts the process; it has not loaded anything yet.</summary>
    public QuorumJournalFixture(string directory, string boot = Boot)
    {
        var file = new QuorumFile(SystemDisk.Instance, directory);
        var queue = new DiskQueue(MachineServices.Real with { Workers = new ManualBackgroundWorkRunner() }, done => done());
        Journal = new QuorumMemberStateJournal(
            Standing, History, file, new(boot, "mount"), () => null, new QuorumStateLogMessages("shard1", file.FilePath), _log, queue, outdated: () => { });
        Journal.Begin();
    }

    public QuorumMemberState Standing { get; } = new("a:1");

    public ReplicationHistory History { get; } = new(new ReplicationBuffer(), SystemRandom.Instance.NextReplicationId());

    public QuorumMemberStateJournal Journal { get; }

    public StartupQuorumStateDecision Verdict { get; private set; } = null!;

    public List<(LogLevel Level, string Text)> Log => _log.Lines;

    /// <summary>Describes an append-only file that contains all writes up to the current replication offset.</summary>
    public LoadedDataSummary AppendOnlyFile => new(History.Id.ToString(), History.Offset, IsAppendOnly: true, HasKeys: true);

    /// <summary>Describes an RDB file as if it were saved at the current replication offset.</summary>
    public LoadedDataSummary RdbFile => AppendOnlyFile with { IsAppendOnly = false };

    /// <summary>
    /// Simulates loading the data files at startup. The node then continues the replication stream from the files' offset, unless it is a master that is still
    /// waiting to learn its role.
    /// </summary>
    public QuorumJournalFixture Load(LoadedDataSummary files, bool keepsStream = true)
    {
        Verdict = Journal.Examine(files);
        if (files.History is { } text && ReplicationId.TryParse(System.Text.Encoding.ASCII.GetBytes(text), out var id))
        {
            History.Restore(Verdict.KeepsHistory ? id : SystemRandom.Instance.NextReplicationId(), files.Offset);
        }

        if (keepsStream)
        {
            History.Follow();
        }

        Journal.Loaded();
        return this;
    }

    /// <summary>Appends the replication stream record that admits this node to the quorum. The record is not in the node's files yet.</summary>
    public void Mark(long epoch, params string[] members)
    {
        History.Buffer.Append(new byte[50]);
        Standing.ApplyOwnMark(new QuorumEpochMarker(epoch, members.Length > 0 ? members : Members));
        Journal.Marked();
    }

    /// <summary>Simulates 100 bytes of writes on the node. Unless the durability level is memory only, they also count as stored in its files.</summary>
    public void Write(DurabilityLevel by)
    {
        History.Buffer.Append(new byte[100]);
        Journal.SetDurable(by == DurabilityLevel.Memory ? null : History.Offset, by);
    }

    private sealed class RecordingLog : ILog
    {
        public List<(LogLevel Level, string Text)> Lines { get; } = [];

        public void Debug(string format, params object?[] arguments) => Add(LogLevel.DebugLevel, format, arguments);

        public void Info(string format, params object?[] arguments) => Add(LogLevel.InfoLevel, format, arguments);

        public void Warning(string format, params object?[] arguments) => Add(LogLevel.WarningLevel, format, arguments);

        public void Error(string format, params object?[] arguments) => Add(LogLevel.ErrorLevel, format, arguments);

        public void Error(Exception cause, string format, params object?[] arguments) => Add(LogLevel.ErrorLevel, format, arguments);

        private void Add(LogLevel level, string format, object?[] arguments) =>
            Lines.Add((level, string.Format(CultureInfo.InvariantCulture, format, arguments)));
    }
}
