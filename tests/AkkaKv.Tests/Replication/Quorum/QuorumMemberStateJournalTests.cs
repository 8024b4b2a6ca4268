using Akka.Event;
using AkkaKv.DataNode.Durability;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Platform;
using AkkaKv.Replication;

namespace AkkaKv.Tests.Replication.Quorum;

/// <summary>Tests what a data node reports about the completeness of its data after a restart. A test simulates a kill by no longer using a node.</summary>
public sealed class QuorumMemberStateJournalTests : IDisposable
{
    private const string Rebooted = "second boot";

    private readonly TestDirectory _directory = new();

    private string FilePath => Path.Combine(_directory.FullName, "quorum.json");

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_node_that_is_configured_as_master_states_the_offset_that_it_loaded()
    {
        var files = Member(DurabilityLevel.System).AppendOnlyFile;
        var node = Start();
        node.Standing.BecomeMaster(node.History.Offset);
        node.Load(files);
        Assert.Equal(new EpochAndOffset(3, files.Offset), node.Standing.CreateHello("token", files.Offset + 10).Position);
    }

    [Fact]
    public void A_start_that_is_interrupted_while_it_loads_changes_nothing()
    {
        var files = Member(DurabilityLevel.System).AppendOnlyFile;
        var loading = Start();
        loading.Journal.FollowHistory();
        loading.Journal.SetDurable(null, DurabilityLevel.Memory);
        loading.Journal.Ended(0);
        Assert.True(Start().Load(files).Standing.HasAllConfirmedWrites);
    }

    [Fact]
    public void A_master_that_is_killed_while_it_waits_for_its_role_still_counts_for_the_quorum()
    {
        var files = Member(DurabilityLevel.System).AppendOnlyFile;
        Start().Load(files, keepsStream: false).Journal.SetDurable(null, DurabilityLevel.Memory);
        Assert.True(Start().Load(files).Standing.HasAllConfirmedWrites);
    }

    [Fact]
    public void A_node_that_is_killed_before_its_file_has_a_mark_keeps_its_earlier_member_state()
    {
        var node = Member(DurabilityLevel.System);
        var files = node.AppendOnlyFile;
        node.Mark(3, [.. QuorumJournalFixture.Members, "d:1"]);
        node.Mark(4, "a:1", "b:1", "d:1");

        var standing = Start().Load(files).Standing;
        Assert.Equal((3, true), (standing.Epoch, standing.HasAllConfirmedWrites));
        Assert.Equal(QuorumJournalFixture.Members, standing.Members);
    }

    [Fact]
    public void A_node_that_is_killed_before_its_file_has_the_new_replication_id_keeps_its_member_state()
    {
        var node = Member(DurabilityLevel.System);
        var files = node.AppendOnlyFile;
        node.History.Promote(SystemRandom.Instance.NextReplicationId());
        node.Journal.FollowHistory();
        node.Journal.SetDurable(files.Offset, DurabilityLevel.System);
        node.Mark(4);

        var standing = Start().Load(files).Standing;
        Assert.Equal((3, true), (standing.Epoch, standing.HasAllConfirmedWrites));
    }

    [Fact]
    public void A_readmission_that_the_file_does_not_have_does_not_count()
    {
        var files = Member(DurabilityLevel.System).AppendOnlyFile;
        Start(Rebooted).Load(files).Mark(4);
        Assert.Equal(StartupDataCheckResult.NotReadmitted, Start(Rebooted).Load(files).Verdict.Kind);
    }

    [Fact]
    public void A_node_that_cannot_revoke_its_orderly_stop_confirms_nothing_until_the_disk_recovers()
    {
        var before = Member(DurabilityLevel.System);
        before.Journal.Ended(0);
        BreakWrites();
        var node = Start().Load(before.AppendOnlyFile);
        node.Journal.Retry(nowMs: 1_000);
        Assert.False(node.Journal.MayConfirm);
        Assert.Contains("quorum.json cannot be written", node.Journal.Problem, StringComparison.Ordinal);
        Assert.Single(node.Log, line => line.Level == LogLevel.ErrorLevel);

        RepairWrites();
        node.Journal.Retry(nowMs: 2_000);
        Assert.True(node.Journal.MayConfirm);
        Assert.False(Start(Rebooted).Load(before.AppendOnlyFile).Standing.HasAllConfirmedWrites);
    }

    [Fact]
    public void A_node_that_cannot_record_a_mark_confirms_nothing()
    {
        var node = Member(DurabilityLevel.System);
        BreakWrites();
        node.Mark(4);
        node.Write(DurabilityLevel.Disk);
        Assert.False(node.Journal.MayConfirm);
    }

    [Fact]
    public void A_node_that_confirms_from_memory_and_cannot_record_that_deletes_its_state_file()
    {
        var node = Member(DurabilityLevel.System);
        var files = node.AppendOnlyFile;
        BreakWrites();
        node.History.AdoptFullSync(node.History.Id, files.Offset + 5_000);
        node.Standing.DataReplaced(masterEpoch: 3, node.Standing.Members);
        node.Journal.DataReplaced();
        Assert.True(node.Journal.MayConfirm);
        Assert.False(File.Exists(FilePath));
        Assert.False(Start().Load(files).Standing.HasAllConfirmedWrites);
    }

    [Fact]
    public void A_failure_to_record_a_higher_durability_level_does_not_stop_confirmations()
    {
        var node = Member(DurabilityLevel.System);
        BreakWrites();
        node.Write(DurabilityLevel.Disk);
        Assert.True(node.Journal.MayConfirm);
        node.Journal.Ended(0);
        RepairWrites();
        Assert.True(Start().Load(node.AppendOnlyFile).Standing.HasAllConfirmedWrites);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_higher_durability_level_is_recorded_only_when_the_file_has_all_earlier_confirmed_writes(bool hasCaughtUp)
    {
        var node = Member(DurabilityLevel.System);
        node.Journal.SetDurable(0, DurabilityLevel.Disk);
        node.Journal.SetDurable(node.History.Offset - (hasCaughtUp ? 0 : 1), DurabilityLevel.Disk);
        Assert.Equal(hasCaughtUp, Start(Rebooted).Load(node.AppendOnlyFile).Standing.HasAllConfirmedWrites);
    }

    [Fact]
    public void A_replica_that_has_saved_for_its_stop_confirms_nothing_more()
    {
        var node = Member(DurabilityLevel.Memory);
        var files = node.RdbFile;
        node.Journal.Ended(0);
        Assert.False(node.Journal.MayConfirm);
        node.Write(DurabilityLevel.Memory);
        node.History.Promote(SystemRandom.Instance.NextReplicationId());
        node.Journal.FollowHistory();
        Assert.True(Start(Rebooted).Load(files).Standing.HasAllConfirmedWrites);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_backup_that_replaces_the_files_of_an_orderly_stop_is_refused(bool isAppendOnly)
    {
        var node = Member(DurabilityLevel.System);
        var backup = node.AppendOnlyFile with { IsAppendOnly = isAppendOnly };
        node.Write(DurabilityLevel.System);
        node.Journal.Ended(0);
        Assert.Equal(StartupDataCheckResult.Replaced, Start().Journal.Examine(backup).Kind);
        Assert.Equal(StartupDataCheckResult.Replaced, Start().Journal.Examine(backup with { History = null }).Kind);
        Assert.Equal(StartupDataCheckResult.NoData, Start().Journal.Examine(default).Kind);
        Assert.Equal(StartupDataCheckResult.Whole, Start().Journal.Examine(node.RdbFile).Kind);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_backup_on_a_node_that_was_killed_begins_a_new_history_and_does_not_count(bool hasRecord)
    {
        var backup = Member(DurabilityLevel.System).RdbFile;
        if (!hasRecord)
        {
            File.Delete(FilePath);
        }

        var node = Start().Load(backup);
        Assert.False(node.Verdict.KeepsHistory);
        Assert.False(node.Standing.HasAllConfirmedWrites);
        Assert.Contains("SENTINEL ACCEPT-DATA-LOSS shard1", Assert.Single(node.Log).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void After_a_loss_of_power_the_log_says_why_the_node_does_not_count_and_what_to_do()
    {
        var before = Member(DurabilityLevel.System);
        var files = before.AppendOnlyFile;
        before.Write(DurabilityLevel.System);
        before.Mark(3);
        var node = Start(Rebooted).Load(files);
        Assert.Equal((3, false, true), (node.Standing.Epoch, node.Standing.HasAllConfirmedWrites, node.Verdict.KeepsHistory));
        Assert.Matches("machine has restarted.*SENTINEL ACCEPT-DATA-LOSS shard1", Assert.Single(node.Log).Text);
    }

    [Fact]
    public void A_first_start_logs_no_loss() => Assert.Equal(LogLevel.InfoLevel, Assert.Single(Start().Load(default).Log).Level);

    [Fact]
    public void A_node_that_counts_with_old_files_says_what_to_do_if_they_are_a_copy()
    {
        var files = Member(DurabilityLevel.Disk).AppendOnlyFile;
        Assert.DoesNotContain(Start().Load(files with { Age = TimeSpan.FromMinutes(1) }).Log, line => line.Level == LogLevel.WarningLevel);
        Assert.Contains(
            Start().Load(files with { Age = TimeSpan.FromHours(3) }).Log, line => line.Text.Contains($"delete {FilePath}", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("5000", 5000, Rebooted, true)]
    [InlineData("null", 4000, QuorumJournalFixture.Boot, true)]
    [InlineData("null", 4000, Rebooted, false)]
    [InlineData("5000", 4000, QuorumJournalFixture.Boot, false)]
    public void A_file_without_the_optional_fields_is_understood(string endedAt, long offset, string boot, bool isWhole)
    {
        var history = new string('f', 40);
        File.WriteAllText(
            FilePath,
            $$"""{"format":1,"epoch":3,"members":["a:1","b:1","c:1"],"is-whole":true,"history":"{{history}}","marked-at":10,"ended-at":{{endedAt}},"stream-database":0,"kept-by":"System","boot":"first boot"}""");
        var standing = Start(boot).Load(new LoadedDataSummary(history, offset, IsAppendOnly: true, HasKeys: true)).Standing;
        Assert.Equal((3, isWhole), (standing.Epoch, standing.HasAllConfirmedWrites));
    }

    [Theory]
    [InlineData("")]
    [InlineData("""{"format":1}""")]
    [InlineData("""{"format":1,"epoch":3,"members":[],"history":"","boot":"","earlier":[null,{}]}""")]
    public void A_damaged_file_claims_nothing(string content)
    {
        var files = Member(DurabilityLevel.System).AppendOnlyFile;
        File.WriteAllText(FilePath, content);
        Assert.False(Start().Load(files).Standing.HasAllConfirmedWrites);
    }

    private QuorumJournalFixture Start(string boot = QuorumJournalFixture.Boot) => new(_directory.FullName, boot);

    /// <summary>Creates a node that is a quorum member in epoch 3 and has confirmed some writes.</summary>
    private QuorumJournalFixture Member(DurabilityLevel by)
    {
        var node = Start().Load(default);
        node.Mark(3);
        node.Write(by);
        return node;
    }

    /// <summary>A directory at the path of the temporary file makes every write fail, also for root.</summary>
    private void BreakWrites() => Directory.CreateDirectory(FilePath + ".new");

    private void RepairWrites() => Directory.Delete(FilePath + ".new");
}
