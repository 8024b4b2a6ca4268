using AkkaKv.Cluster;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Tests.LifeCycle;

/// <summary>The order in which a node starts and stops.</summary>
public sealed class NodeLifeCycleTests
{
    private readonly ManualBackgroundWorkRunner _workers = new();
    private readonly ScriptedNodeActors _parts = new();
    private readonly NodeLifeCycle _life;

    public NodeLifeCycleTests() => _life = new NodeLifeCycle(_parts, new SerialQueue(_workers, error => throw error), _parts);

    [Fact]
    public void A_node_has_started_only_when_its_data_are_loaded()
    {
        _life.Start();
        _parts.Answer("start");
        Assert.Equal(NodeLifeCycleState.Loading, _life.State);
        _parts.Answer("load");
        Assert.Equal(["start", "load", "warm up", "started"], _parts.Calls);
        Assert.Equal(NodeLifeCycleState.Serving, _life.State);
    }

    [Fact]
    public void After_a_signal_a_master_leaves_hands_over_waits_for_routers_and_saves()
    {
        Serve(hasLease: true);
        _life.Signal(isInterrupt: false);
        _parts.Answer("leave", NodeStopDecision.Go);
        _parts.Answer("find successor", true);
        _parts.Answer("hand over");
        _workers.Advance(TimeSpan.FromMilliseconds(499));
        Assert.Equal(NodeLifeCycleState.HandingOver, _life.State);
        _workers.Advance(TimeSpan.FromMilliseconds(1));
        _parts.Answer("save");
        _parts.Answer("find successor", false);
        Assert.Equal(new NodeStopResult(), Finish());
        Assert.Equal(["leave", "find successor", "hand over", "save", "find successor", "final save", "terminate"], _parts.Calls);
        Assert.Equal(0, _workers.TimerCount);
    }

    [Fact]
    public void A_signal_is_refused_if_the_data_cannot_be_saved_but_a_stop_is_not()
    {
        Serve();
        _life.Signal(isInterrupt: false);
        _parts.Answer("leave", NodeStopDecision.Go);
        _parts.Answer("save", "the disk is full");
        Assert.Equal("refused: the disk is full", _parts.Calls[^1]);
        _workers.Advance(TimeSpan.FromHours(1));
        Assert.Equal(NodeLifeCycleState.Serving, _life.State);

        _life.Stop();
        Assert.Equal("the disk is full", Finish("the disk is full").Unsaved);
        Assert.Equal(["Data are lost: the disk is full"], _parts.Lines);
    }

    [Fact]
    public void An_unanswered_handover_times_out_and_its_late_answer_is_ignored()
    {
        Serve(hasLease: true);
        _life.Stop();
        _parts.Answer("find successor", true);
        _workers.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(NodeLifeCycleState.FinalSave, _life.State);
        _parts.Answer("hand over");
        _workers.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(["find successor", "hand over", "final save"], _parts.Calls);
    }

    [Fact]
    public void A_disk_that_hangs_does_not_keep_a_node_from_stopping()
    {
        Serve();
        _life.Stop();
        _workers.Advance(TimeSpan.FromMinutes(10));
        _parts.Answer("terminate");
        Assert.Equal("saving takes longer than 10 minutes", _parts.Outcome?.Unsaved);
    }

    [Fact]
    public void A_stop_after_a_signal_completes_even_if_the_save_for_the_signal_fails()
    {
        Serve();
        _life.Signal(isInterrupt: false);
        _parts.Answer("leave", NodeStopDecision.Go);
        _life.Stop();
        _parts.Answer("save", "the disk is full");
        Finish();
        Assert.Equal(["leave", "save", "final save", "terminate"], _parts.Calls);
    }

    [Fact]
    public void A_released_shard_assignment_is_recorded_even_if_a_stop_follows_the_signal()
    {
        Serve();
        _life.Signal(isInterrupt: false);
        _life.Stop();
        _parts.Answer("leave", NodeStopDecision.GoAndRelease);
        Assert.Equal(new ShardAssignmentChange(null), Finish().AssignmentChange);
    }

    [Fact]
    public void A_reassignment_replaces_only_the_data_node()
    {
        Reassign();
        _parts.Answer("stop data node");
        _parts.Answer("start data node");
        _parts.Answer("load");
        Assert.Equal(["final save", "stop data node", "store second", "start data node", "load", "started"], _parts.Calls);
        Assert.Equal((NodeLifeCycleState.Serving, 0), (_life.State, _workers.TimerCount));
    }

    [Fact]
    public void A_signal_while_the_former_data_node_stops_drains_the_router_and_reports_the_new_shard()
    {
        Reassign();
        _life.Signal(isInterrupt: false);
        _parts.Answer("stop data node");
        _parts.Answer("drain");
        _parts.Answer("terminate");
        Assert.Equal("second", _parts.Outcome?.AssignmentChange?.Shard?.Name);
    }

    [Fact]
    public void A_signal_while_the_next_data_node_starts_does_not_store_the_assignment_twice()
    {
        Reassign();
        _parts.Answer("stop data node");
        _life.Signal(isInterrupt: false);
        _parts.Answer("start data node");
        _parts.Answer("drain");
        Assert.Equal(new NodeStopResult(), Finish());
    }

    [Fact]
    public void A_node_ends_if_its_next_data_node_cannot_start()
    {
        var error = new NodeStartException("the port is in use");
        Reassign();
        _parts.Answer("stop data node");
        _parts.Answer("start data node", error);
        Assert.Same(error, Finish().Failure);
    }

    [Fact]
    public void A_node_that_leaves_its_cluster_stops_without_a_handover()
    {
        Serve(hasLease: true);
        var change = new ShardAssignmentChange(null) { LeavesCluster = true };
        _life.Reassign(change);
        Assert.Same(change, Finish().AssignmentChange);
        Assert.Equal(["final save", "terminate"], _parts.Calls);
    }

    [Fact]
    public void A_signal_while_loading_stops_the_node_and_the_abandoned_load_is_no_failure()
    {
        _life.Start();
        _parts.Answer("start");
        _life.Signal(isInterrupt: true);
        _parts.Answer("load", new OperationCanceledException());
        Assert.Null(Finish().Failure);
        Assert.DoesNotContain("started", _parts.Calls);
    }

    [Fact]
    public void A_failed_start_is_reported_after_everything_has_ended()
    {
        var error = new NodeStartException("the port is in use");
        _life.Start();
        _parts.Answer("start", error);
        Assert.Null(_parts.Outcome);
        Assert.Same(error, Finish().Failure);
    }

    [Fact]
    public void A_node_that_was_stopped_before_its_start_never_starts()
    {
        _parts.HasData = false;
        _life.Stop();
        _life.Start();
        _parts.Answer("terminate");
        _life.Stop();
        Assert.Equal(["terminate"], _parts.Calls);
    }

    [Fact]
    public void A_node_whose_actors_have_ended_does_not_wait_for_them_to_save()
    {
        Serve();
        _life.OnActorsEnded();
        _parts.Answer("terminate");
        Assert.IsType<InvalidOperationException>(_parts.Outcome?.Failure);
    }

    [Fact]
    public void A_router_ends_when_it_has_drained()
    {
        (_parts.HasData, _parts.DrainTimeout) = (false, TimeSpan.FromSeconds(10));
        Serve();
        _life.Signal(isInterrupt: false);
        _life.Stop();
        Assert.Equal(NodeLifeCycleState.Draining, _life.State);
        _parts.Answer("drain");
        _parts.Answer("terminate");
        Assert.Equal(["drain", "terminate"], _parts.Calls);
        Assert.Equal(0, _workers.TimerCount);
    }

    [Fact]
    public void A_router_that_does_not_answer_does_not_keep_the_data_from_being_saved()
    {
        _parts.DrainTimeout = TimeSpan.FromSeconds(10);
        Serve();
        _life.Stop();
        _workers.Advance(TimeSpan.FromSeconds(10));
        _parts.Answer("drain");
        Finish();
        Assert.Equal(["drain", "final save", "terminate"], _parts.Calls);
    }

    [Fact]
    public void The_router_of_a_node_that_refuses_a_signal_keeps_its_clients()
    {
        _parts.DrainTimeout = TimeSpan.FromSeconds(10);
        Serve();
        _life.Signal(isInterrupt: false);
        _parts.Answer("leave", NodeStopDecision.Go);
        _parts.Answer("save", "the disk is full");
        Assert.Equal(NodeLifeCycleState.Serving, _life.State);
        Assert.DoesNotContain("drain", _parts.Calls);
    }

    [Fact]
    public void A_router_does_not_wait_long_for_a_keyspace_of_its_own_process_that_has_stopped()
    {
        _parts.DrainTimeout = TimeSpan.FromSeconds(10);
        Serve();
        _life.Signal(isInterrupt: false);
        _parts.Answer("leave", NodeStopDecision.Go);
        _parts.Answer("save");
        Assert.Equal(NodeLifeCycleState.Draining, _life.State);
        _workers.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(NodeLifeCycleState.FinalSave, _life.State);
    }

    [Fact]
    public void An_illegal_transition_throws()
    {
        Serve();
        Assert.Throws<InvalidOperationException>(_life.Start);
    }

    private void Reassign()
    {
        _parts.DrainTimeout = TimeSpan.FromSeconds(10);
        Serve();
        _life.Reassign(new ShardAssignmentChange(new DeclaredShard("second", [])));
        _parts.Answer("final save");
    }

    private void Serve(bool hasLease = false)
    {
        _parts.HasLease = hasLease;
        _life.Start();
        _parts.Answer("start");
        _parts.Answer("load");
        _parts.Calls.Clear();
    }

    private NodeStopResult Finish(string? unsaved = null)
    {
        _parts.Answer("final save", unsaved);
        _life.OnActorsEnded();
        _parts.Answer("terminate");
        Assert.Equal(NodeLifeCycleState.Stopped, _life.State);
        return Assert.IsType<NodeStopResult>(_parts.Outcome);
    }
}
