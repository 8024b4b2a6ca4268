using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.State;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Fencing;

/// <summary>Tests when a sentinel may vote for a failover before the lease that it granted to a master with a quorum has expired.</summary>
public sealed class ProcessExitDetectorTests : IProcessLivenessBeacons
{
    private static readonly LeaseRequest Request = new("mymaster", "aaaa", 1, 77, MonitorTestDriver.Master, IsDirect: true) { Epoch = 1, Beacon = "first" };

    private readonly MonitorTestDriver _probe;
    private ProcessLiveness _state = ProcessLiveness.Present;
    private int _probes;

    public ProcessExitDetectorTests() => _probe = new MonitorTestDriver(
        quorum: 2, DeclaredVoters.Of("s1", "s2", "s3"), new PersistedMasterState("mymaster", MonitorTestDriver.Master, 0, 0, "", 0, [], [], null),
        beacons: this).Connect();

    string IProcessLivenessBeacons.Own => "";

    [Theory]
    [InlineData(ProcessLiveness.Present, ProcessLiveness.Absent, true)]
    [InlineData(ProcessLiveness.Present, ProcessLiveness.Present, false)]
    [InlineData(ProcessLiveness.Present, ProcessLiveness.Unknown, false)]
    [InlineData(ProcessLiveness.Absent, ProcessLiveness.Absent, false)]
    [InlineData(ProcessLiveness.Unknown, ProcessLiveness.Absent, false)]
    public void Only_a_beacon_that_was_present_and_is_absent_ends_the_promise(ProcessLiveness before, ProcessLiveness after, bool hasEnded)
    {
        _state = before;
        _probe.Feed(new LeaseMessageArrived(Request));
        LoseLink();
        _state = after;
        _probe.Pass(10);

        var hello = _probe.Effects.OfType<BroadcastToSentinels>().Select(tell => tell.Message).OfType<SentinelHello>().Last();
        Assert.Equal((hasEnded, hasEnded ? "aaaa" : ""), (hello.MasterDown, hello.EndedRunId));
        Assert.Equal(hasEnded, Votes());
    }

    [Fact]
    public void The_beacon_of_a_former_holder_says_nothing_about_the_next_one()
    {
        _probe.Feed(new LeaseMessageArrived(Request)).Feed(new LeaseMessageArrived(new LeaseReturned("mymaster", "aaaa", 1)));
        _state = ProcessLiveness.Absent;
        _probe.Feed(new LeaseMessageArrived(Request with { RunId = "bbbb", Epoch = 2, Beacon = "elsewhere" }));
        LoseLink();

        Assert.False(Votes());
    }

    [Theory]
    [InlineData("aaaa", true)]
    [InlineData("earlier", false)]
    public void The_proof_of_a_peer_counts_only_for_the_process_that_it_names(string ended, bool votes)
    {
        _state = ProcessLiveness.Absent;
        _probe.Feed(new LeaseMessageArrived(Request));
        _probe.Feed(new PeerMessageArrived(
            new SentinelHello("mymaster", "s3", new HostPort("127.0.0.1", 26003), 0, MonitorTestDriver.Master, 0, true, "", 0, FailoverPhase.None,
                0)
            { EndedRunId = ended }));

        Assert.Equal(votes, Votes());
    }

    [Fact]
    public void A_late_request_from_the_exited_process_gets_no_lease()
    {
        _probe.Feed(new LeaseMessageArrived(Request));
        _state = ProcessLiveness.Absent;
        _probe.Feed(new LinkLost(_probe.LastLink, LinkFailure.Reset)).Pass(300).Connect();
        _probe.Feed(new LeaseMessageArrived(Request));

        Assert.Single(_probe.Effects.OfType<GrantLease>());
    }

    [Fact]
    public void Renewals_cost_no_probe()
    {
        for (var renewal = 0; renewal < 5; renewal++)
        {
            _probe.Feed(new LeaseMessageArrived(Request)).Pass(100).Pong();
        }

        Assert.Equal(1, _probes);
    }

    [Fact]
    public void Linux_finds_the_beacon_of_this_process_and_no_other()
    {
        var beacons = SystemLivenessBeacons.Instance;

        Assert.Equal(OperatingSystem.IsLinux() ? ProcessLiveness.Present : ProcessLiveness.Unknown, beacons.Probe(beacons.Own));
        Assert.Equal(OperatingSystem.IsLinux() ? ProcessLiveness.Absent : ProcessLiveness.Unknown, beacons.Probe(Guid.NewGuid().ToString("N")));
        Assert.Equal(ProcessLiveness.Unknown, beacons.Probe(new string('x', 200)));
    }

    ProcessLiveness IProcessLivenessBeacons.Probe(string name)
    {
        _probes++;
        return _state;
    }

    private void LoseLink()
    {
        _probe.Pass(1).Feed(new LinkLost(_probe.LastLink, LinkFailure.Reset)).Pass(1);
        _probe.Feed(new LinkLost(_probe.LastLink, LinkFailure.Refused));
    }

    private bool Votes() =>
        _probe.Feed(new PeerMessageArrived(new VoteRequest("mymaster", "s2", 5, 0))).Effects.OfType<SendToPeerSentinel>()
            .Any(tell => tell.Message is VoteReply { Leader: "s2" });
}
