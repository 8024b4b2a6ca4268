using AkkaKv.Node.Backups;
using AkkaKv.Node.Health;

namespace AkkaKv.Tests.Health;

public sealed class BackupHealthTests
{
    private const long NowMs = 1_000_000;

    private static readonly MachineBackupReport Standby = new(PlanVersion: 4, BackupRole.Standby);

    [Fact]
    public void A_cluster_without_backups_says_so_and_is_healthy()
    {
        var status = new ObservedClusterBuilder { Backup = new(new(0, BackupRole.Off)) }.Diagnose();

        Assert.Equal((HealthLevel.Healthy, new BackupStatus()), (status.Health, status.Backup));
        Assert.Empty(status.Problems);
    }

    [Fact]
    public void The_age_is_the_runners_and_stays_out_of_a_redacted_status()
    {
        var status = Diagnose(Standby, Standby with { Role = BackupRole.Running, LastPointMs = NowMs - 700 }, Standby);

        Assert.Empty(status.Problems);
        Assert.Equal(status.Backup! with { View = null }, StatusJson.TryRead(StatusJson.Write(status))!.Backup);
        Assert.Equal(("n1", 700), (status.Backup!.Machine, status.Backup.AgeMs));
        Assert.Null(status.Redact().Backup);
    }

    [Fact]
    public void An_old_point_is_a_warning_with_the_reason()
    {
        var failed = Standby with { Role = BackupRole.Resting, LastPointMs = NowMs - 90_000, Problem = "Cannot write a,b=c:\r\nfull." };
        var status = Diagnose(Standby, failed, Standby);

        Assert.Equal((HealthLevel.Healthy, 90_000), (status.Health, status.Backup!.AgeMs));
        Assert.Equal("The backup has fallen behind: n1 says: Cannot write a,b=c:full.", Assert.Single(status.Problems).Text);
    }

    [Fact]
    public void The_points_of_an_earlier_target_do_not_count()
    {
        var status = Diagnose(Standby, new(PlanVersion: 3, BackupRole.Running, LastPointMs: NowMs), Standby);

        Assert.Null(status.Backup!.AgeMs);
        Assert.Equal("No running machine knows a restorable point of the backup: no machine runs it yet.", Assert.Single(status.Problems).Text);
    }

    private static ClusterStatus Diagnose(params MachineBackupReport[] reports)
    {
        var cluster = new ObservedClusterBuilder { Backup = new(reports[0], "s3://backups/shop", RetentionMs: 86_400_000, IntervalMs: 500) };
        foreach (var (node, report) in reports.Index())
        {
            cluster.Info(node, $"akkakv_backup:{report.Write()}");
        }

        return cluster.Diagnose();
    }
}
