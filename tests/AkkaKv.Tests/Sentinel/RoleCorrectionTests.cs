using AkkaKv.Cluster.Consensus;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Sentinel;

/// <summary>
/// Tests that a sentinel cut off from its peers does not undo their failover. The master that it knows may have been replaced in the meantime.
/// </summary>
public sealed class RoleCorrectionTests
{
    private const string Converted = "+convert-to-slave slave 127.0.0.1:7002 127.0.0.1 7002 @ mymaster 127.0.0.1 7001";
    private const string MasterInfo = "run_id:aaaa\r\nrole:master\r\nslave0:ip=127.0.0.1,port=7002,state=online,offset=1,lag=0\r\n";

    private readonly MonitorTestDriver _probe = new(quorum: 2, DeclaredVoters.Of("s1", "s2", "s3"));
    private int _seen;
    private string _replicaInfo = "run_id:bbbb\r\nrole:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:7001\r\nmaster_link_status:up\r\n";

    [Fact]
    public void A_replica_that_reports_as_a_master_is_converted_only_when_a_majority_agrees_on_the_configuration()
    {
        Pass(1_000);
        _replicaInfo = "run_id:bbbb\r\nrole:master\r\n";

        Pass(40_000);
        Assert.DoesNotContain(Converted, _probe.Events);

        Pass(5_000, heard: "s2");
        Assert.Contains(Converted, _probe.Events);
    }

    [Fact]
    public void Hellos_that_a_partition_has_delayed_are_no_agreement()
    {
        Pass(3_000, heard: "s2");
        Pass(5_000);
        _replicaInfo = "run_id:bbbb\r\nrole:master\r\n";
        Pass(40_000);

        Pass(200, heard: "s2");
        Pass(10_000);
        Assert.DoesNotContain(Converted, _probe.Events);

        Pass(10_000, heard: "s2");
        Assert.Contains(Converted, _probe.Events);
    }

    /// <summary>
    /// Advances the simulated time. The master and the replica answer every request, and the peer sentinel named by <paramref name="heard"/>, if any, reports
    /// the same configuration as this sentinel.
    /// </summary>
    private void Pass(long durationMs, string? heard = null)
    {
        for (long passed = 0; passed < durationMs; passed += 50)
        {
            _probe.Pass(50);
            if (heard is not null)
            {
                _probe.Feed(new PeerMessageArrived(
                    new SentinelHello(
                        "mymaster", heard, new HostPort("127.0.0.1", 26002), 0, MonitorTestDriver.Master, 0, false, "", 0, FailoverPhase.None, 0)));
            }

            while (_seen < _probe.Effects.Count)
            {
                Answer(_probe.Effects[_seen++]);
            }
        }
    }

    private void Answer(SentinelEffect effect)
    {
        switch (effect)
        {
            case OpenLink open:
                _probe.Feed(new LinkOpened(open.Link));
                break;
            case SendCommand { Tag: SentCommandPurpose.Ping } ping:
                _probe.Feed(new ReplyArrived(ping.Link, SentCommandPurpose.Ping, InstanceReplyKind.Status, "PONG"));
                break;
            case SendCommand { Tag: SentCommandPurpose.Info } info:
                var isMaster = _probe.Effects.OfType<OpenLink>().Last(open => open.Link == info.Link).Address == MonitorTestDriver.Master;
                _probe.Feed(new ReplyArrived(info.Link, SentCommandPurpose.Info, InstanceReplyKind.Text, isMaster ? MasterInfo : _replicaInfo));
                break;
        }
    }
}
