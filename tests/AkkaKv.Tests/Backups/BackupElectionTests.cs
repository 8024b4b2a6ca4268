using AkkaKv.Node.Backups;

namespace AkkaKv.Tests.Backups;

/// <summary>Three elections that see each other's reports a step late. Machine 0 is the master.</summary>
public sealed class BackupElectionTests
{
    private const long StepMs = 500;

    private readonly Machine[] _machines = [new("a"), new("b"), new("c")];
    private long _nowMs;

    private string Runners => string.Concat(_machines.Where(machine => machine.IsRunning && !machine.IsFrozen).Select(machine => machine.Name));

    [Fact]
    public void One_replica_starts_and_keeps_the_backup_for_an_hour()
    {
        Pass(3_600_000);

        Assert.Equal("b", Runners);
        Assert.All(_machines, machine => Assert.Equal(1, machine.Election.Report.Term));
        Assert.All(_machines, machine => Assert.InRange(machine.Election.Report.LastPointMs!.Value, _nowMs - 3_000, _nowMs));
    }

    [Fact]
    public void A_frozen_runner_is_replaced_and_yields_when_it_returns()
    {
        Pass(10_000);
        _machines[1].IsFrozen = true;
        Pass(5_000);
        Assert.Equal("c", Runners);

        _machines[1].IsFrozen = false;
        Pass(60_000);
        Assert.Equal("c", Runners);
        Assert.Equal(2, _machines[2].Election.Report.Term);
    }

    [Fact]
    public void The_backup_moves_on_until_a_machine_can_write()
    {
        (_machines[1].Stores, _machines[2].Stores) = (false, false);
        Pass(4 * BackupElection.StallMs);
        Assert.Equal("a", Runners);

        Pass(600_000);
        Assert.Equal("a", Runners);
        Assert.All(_machines, machine => Assert.Equal("", machine.Election.Report.Problem));
    }

    [Fact]
    public void A_machine_that_takes_over_from_one_that_gave_up_has_more_patience()
    {
        Array.ForEach(_machines, machine => machine.Stores = false);
        Pass(BackupElection.StallMs + 15_000);
        Assert.Equal("c", Runners);

        Pass(BackupElection.StallMs + 5_000);
        Assert.Equal("c", Runners);
    }

    [Fact]
    public void A_broken_target_is_tried_seldom_and_used_again_once_it_works()
    {
        Array.ForEach(_machines, machine => machine.Stores = false);
        Pass(3_600_000);
        Assert.InRange(_machines.Max(machine => machine.Election.Report.Term), 10, 40);
        Assert.All(_machines, machine => Assert.Contains("Nothing was stored", machine.Election.Report.Problem));

        Array.ForEach(_machines, machine => machine.Stores = true);
        Pass(10_000);
        Assert.Single(Runners);

        // A machine that rests looks seldom, and the first point that it sees may be an old one.
        Pass(30_000);
        Assert.All(_machines, machine => Assert.Equal("", machine.Election.Report.Problem));
    }

    [Fact]
    public void A_snapshot_may_take_any_time_while_it_grows()
    {
        Array.ForEach(_machines, machine => (machine.Stores, machine.TakesSnapshot) = (false, true));
        Pass(3_600_000);

        Assert.Equal("b", Runners);
        Assert.Equal(new MachineBackupReport(1, BackupRole.Running, Term: 1), _machines[1].Election.Report);
    }

    [Fact]
    public void A_cut_off_runner_gives_up_and_does_not_take_the_backup_back()
    {
        Pass(10_000);
        _machines[1].IsCutOff = true;
        Pass(300_000);
        Assert.Equal("c", Runners);

        _machines[1].IsCutOff = false;
        Pass(60_000);
        Assert.Equal("c", Runners);
    }

    [Fact]
    public void Of_two_that_start_at_once_one_goes_on()
    {
        foreach (var machine in _machines[1..])
        {
            var alone = new BackupView(machine.Name, [new(machine.Name, IsMaster: false, machine.Election.Report)], HasAllMasters: true);
            machine.Election.OnView(-5_000, alone);
            machine.Election.OnView(0, alone);
        }

        Assert.Equal("bc", Runners);
        Pass(5_000);
        Assert.Equal("b", Runners);
    }

    [Fact]
    public void A_machine_with_an_old_plan_does_not_run_it()
    {
        Pass(10_000);
        _machines[0].Election = new BackupElection(planVersion: 2, StepMs);
        _machines[0].SeesTarget = false;
        Pass(120_000);

        Assert.Equal("", Runners);
    }

    [Fact]
    public void Only_a_machine_that_sees_the_directory_runs_the_backup()
    {
        (_machines[1].SeesTarget, _machines[2].SeesTarget) = (false, false);
        Pass(10_000);
        Assert.Equal("a", Runners);

        _machines[0].IsFrozen = true;
        Pass(120_000);
        Assert.Equal("", Runners);

        _machines[2].SeesTarget = true;
        Pass(10_000);
        Assert.Equal("c", Runners);
    }

    [Fact]
    public void Times_that_the_runner_corrects_backwards_replace_the_wrong_ones()
    {
        _machines[1].ClockErrorMs = 86_400_000;
        Pass(10_000);
        _machines[1].ClockErrorMs = 0;
        Pass(60_000);

        Assert.Equal("b", Runners);
        Assert.All(_machines, machine => Assert.InRange(machine.Election.Report.LastPointMs!.Value, _nowMs - 3_000, _nowMs));
    }

    private void Pass(long durationMs)
    {
        for (long endMs = _nowMs + durationMs; _nowMs < endMs;)
        {
            _nowMs += StepMs;
            BackupPeer[] peers =
            [
                .. _machines.Where(machine => machine is { IsFrozen: false, IsCutOff: false })
                    .Select(machine => new BackupPeer(machine.Name, machine.Name == "a", MachineBackupReport.TryRead(machine.Election.Report.Write())!)),
            ];
            Array.ForEach(Array.FindAll(_machines, machine => !machine.IsFrozen), machine => machine.Step(_nowMs, peers));
        }
    }

    private sealed class Machine(string name)
    {
        public string Name => name;

        public BackupElection Election { get; set; } = new(planVersion: 1, StepMs);

        public bool IsRunning => Election.Report.Role == BackupRole.Running;

        public bool IsFrozen { get; set; }

        public bool IsCutOff { get; set; }

        public bool Stores { get; set; } = true;

        public bool TakesSnapshot { get; set; }

        public bool SeesTarget { get; set; } = true;

        public long ClockErrorMs { get; set; }

        public void Step(long nowMs, BackupPeer[] peers)
        {
            if (nowMs >= Election.LookAtMs)
            {
                Election.OnView(nowMs, IsCutOff ? new(name, [new(name, IsMaster: false, Election.Report)], HasAllMasters: false) : new(name, peers, true));
            }

            if (IsRunning && !IsCutOff)
            {
                Election.OnProgress(nowMs, Stores ? nowMs + ClockErrorMs : null, TakesSnapshot ? nowMs : 0);
            }

            Election.OnTick(nowMs, SeesTarget, complaint: "");
        }
    }
}
