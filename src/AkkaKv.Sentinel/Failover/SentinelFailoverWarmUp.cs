using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.State;

namespace AkkaKv.Sentinel.Failover;

/// <summary>
/// Warms up the failover code by running a failover in memory, with two sentinel monitors and three simulated data nodes. A sentinel rarely runs more than one
/// failover, and loading and JIT-compiling the code takes longer than running it.
/// </summary>
public sealed class SentinelFailoverWarmUp
{
    private const string Name = "rehearsal";
    private const int FirstMasterPort = 1;
    private const long StepMs = 100;

    private static readonly string[] Ids = ["a", "b"];

    private readonly List<MasterMonitor> _monitors = [];
    private readonly Queue<Action> _pending = new();
    private int _masterPort = FirstMasterPort;
    private bool _isKilled;
    private long _now;

    private SentinelFailoverWarmUp()
    {
        var settings = new MasterSettings { Name = Name, Address = At(FirstMasterPort), Quorum = 2, DownAfterMs = 1_000 };
        var state = new PersistedMasterState(Name, settings.Address, 0, 0, "", 0, [At(2), At(3)], [], null);
        foreach (var id in Ids)
        {
            _monitors.Add(new MasterMonitor(
                new SentinelIdentity(id, new HostPort(id, 1)), settings, new SentinelTimings(), DeclaredVoters.Of(Ids), state, _now, seed: 1));
        }
    }

    /// <summary>Runs a simulated failover. Returns whether both monitors have switched to a new master that has its lease.</summary>
    public static bool Run()
    {
        var rehearsal = new SentinelFailoverWarmUp();
        rehearsal.Pass(StepMs);
        rehearsal.AskForLease(epoch: 1);
        rehearsal._isKilled = true;
        rehearsal.Pass(1_000);
        rehearsal.AskForLease(epoch: 2);
        return rehearsal._monitors.TrueForAll(monitor => monitor.State is { Master.Address.Port: not FirstMasterPort, MasterEpoch.Number: 2 });
    }

    private static HostPort At(int port) => new(Name, port);

    private void Pass(long durationMs)
    {
        for (var end = _now + durationMs; _now < end; _now += StepMs)
        {
            TellAll(MonitorTimerElapsed.Instance);
        }
    }

    private void AskForLease(long epoch) =>
        TellAll(
            new LeaseMessageArrived(new LeaseRequest(Name, $"{_masterPort}", 1, _now, At(_masterPort), IsDirect: true) { Epoch = epoch, Establishes = true }));

    private void TellAll(SentinelInput input)
    {
        _monitors.ForEach(monitor => Tell(monitor, input));
        while (_pending.TryDequeue(out var step))
        {
            step();
        }
    }

    private void Tell(MasterMonitor monitor, SentinelInput input) => _pending.Enqueue(() =>
    {
        var outbox = new SentinelOutbox();
        monitor.Step(_now, input, outbox);
        foreach (var effect in outbox)
        {
            Perform(monitor, effect);
        }
    });

    private void Perform(MasterMonitor monitor, SentinelEffect effect)
    {
        var peer = _monitors[1 - _monitors.IndexOf(monitor)];
        switch (effect)
        {
            case SendToPeerSentinel tell:
                Tell(peer, new PeerMessageArrived(tell.Message));
                break;
            case BroadcastToSentinels tell:
                Tell(peer, new PeerMessageArrived(tell.Message));
                break;
            case OpenLink open:
                Tell(monitor, IsDead(open.Address.Port) ? new LinkLost(open.Link, LinkFailure.Refused) : new LinkOpened(open.Link));
                break;
            case SendCommand send when monitor.State.Instances.FirstOrDefault(instance => instance.Link.Number == send.Link) is { } node:
                Tell(monitor, Answer(node.Address.Port, send));
                break;
        }
    }

    private bool IsDead(int port) => _isKilled && port == FirstMasterPort;

    private SentinelInput Answer(int port, SendCommand send)
    {
        if (IsDead(port))
        {
            return new LinkLost(send.Link, LinkFailure.Reset);
        }

        if (send.Arguments is [_, "NO", "ONE"])
        {
            _masterPort = port;
        }

        return send.Tag != SentCommandPurpose.Info
            ? new ReplyArrived(send.Link, send.Tag, InstanceReplyKind.Status, "PONG")
            : new ReplyArrived(send.Link, send.Tag, InstanceReplyKind.Text, $"""
            run_id:{port}
            role:{(port == _masterPort ? "master" : "slave")}
            master_host:{Name}
            master_port:{_masterPort}
            master_link_status:up
            slave_repl_offset:1
            quorum_standing:epoch=1,whole=1,name={port},members=1 2 3
            """);
    }
}
