using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.Tests.Replication;

/// <summary>Hosts an <see cref="UpstreamLink"/> for a test node: what a replica does with the connection to its master.</summary>
internal sealed class TestReplicaLinkEnd
{
    private readonly TestNode _node;
    private readonly Func<FakeReplicationConnection?> _connect;
    private readonly UpstreamLink _core;
    private readonly List<UpstreamLinkEffect> _outbox = [];
    private RequestParser _parser = new();
    private readonly RequestBatch _batch = new();

    private FakeReplicationConnection? _link;
    private byte[] _stream = [];
    private List<byte>? _load;
    private (ReplicationId Id, long Offset) _promised;

    public TestReplicaLinkEnd(TestNode node, UpstreamSettings settings, Func<FakeReplicationConnection?> connect, long now)
    {
        (_node, _connect) = (node, connect);
        _core = new UpstreamLink(settings);
        Step(now, UpstreamLinkInput.StartReplicating.Instance);
    }

    public UpstreamState State => _core.State;

    public MasterLinkStatus View => _core.View();

    /// <summary>The events that the replication link has reported, including the reasons why it went down.</summary>
    public List<string> Log { get; } = [];

    public bool Pump(long now, int pieceMax)
    {
        var isDue = now >= _core.NextDeadline;
        if (isDue)
        {
            Step(now, UpstreamLinkInput.UpstreamTimerTick.Instance);
        }

        if (_link is null)
        {
            return isDue;
        }

        var bytes = _link.TakeForReplica(pieceMax);
        if (bytes.Length > 0)
        {
            Receive(now, bytes);
        }

        if (_link is { } link && (link.IsCutDue || !link.IsOpen))
        {
            link.Close();
            _link = null;
            Step(now, new UpstreamLinkInput.DisconnectedFromMaster("the connection is lost"));
            return true;
        }

        return isDue || bytes.Length > 0;
    }

    public void Stop(long now) => Step(now, UpstreamLinkInput.StopReplicating.Instance);

    private void Receive(long now, ReadOnlyMemory<byte> bytes)
    {
        while (bytes.Length > 0)
        {
            var used = ReceiveSome(now, bytes);
            if (used == 0)
            {
                Assert.Equal(UpstreamState.Streaming, _core.State);
                Apply(now, bytes.Span);
                return;
            }

            bytes = bytes[used..];
        }
    }

    private int ReceiveSome(long now, ReadOnlyMemory<byte> bytes)
    {
        List<UpstreamLinkEffect> outbox = [];
        var used = _core.Receive(now, bytes, outbox);
        foreach (var effect in outbox)
        {
            Perform(now, effect);
        }

        return used;
    }

    /// <summary>
    /// Applies the complete commands received so far from the replication stream. A test node's data set is simply the list of the commands that it has
    /// applied.
    /// </summary>
    private void Apply(long now, ReadOnlySpan<byte> bytes)
    {
        _stream = [.. _stream, .. bytes];
        _batch.Clear();
        Assert.NotEqual(ParseStatus.Error, _parser.Parse(_stream, 0, _stream.Length, _batch, out var consumed));
        for (var index = 0; index < _batch.Count; index++)
        {
            var raw = _batch[index].Raw;
            var asksForAck = raw.SequenceEqual(ReplicationStreamCommands.GetAck);
            if (!asksForAck && !raw.SequenceEqual(ReplicationStreamCommands.Ping))
            {
                _node.Data.Add(Encoding.ASCII.GetString(raw));
            }

            _node.History.Buffer.Append(raw);
            Step(now, asksForAck ? new UpstreamLinkInput.AckRequested(_node.History.Offset) : new UpstreamLinkInput.OffsetApplied(_node.History.Offset));
        }

        _stream = _stream[consumed..];
    }

    private void Step(long now, UpstreamLinkInput input)
    {
        _outbox.Clear();
        _core.Step(now, input, _outbox);
        foreach (var effect in _outbox.ToArray())
        {
            Perform(now, effect);
        }
    }

    private void Perform(long now, UpstreamLinkEffect effect)
    {
        switch (effect)
        {
            case UpstreamLinkEffect.RequestReplicationPosition:
                Step(now, new UpstreamLinkInput.ReplicationPositionReported(_node.History.Id, _node.History.Offset));
                break;
            case UpstreamLinkEffect.ConnectToMaster:
                _link = _connect();
                Step(now, _link is null ? new UpstreamLinkInput.DisconnectedFromMaster("connection refused") : UpstreamLinkInput.ConnectedToMaster.Instance);
                break;
            case UpstreamLinkEffect.DisconnectFromMaster:
                _link?.Close();
                _link = null;
                break;
            case UpstreamLinkEffect.SendBytesToMaster send:
                _link?.SendToMaster(send.Bytes.Span);
                break;
            case UpstreamLinkEffect.BeginSnapshotLoad begin:
                _promised = (begin.Id, begin.Offset);
                _load = [];
                break;
            case UpstreamLinkEffect.LoadSnapshotBytes load:
                _load!.AddRange(load.Bytes.Span);
                break;
            case UpstreamLinkEffect.AbandonSnapshotLoad:
                _load = null;
                break;
            case UpstreamLinkEffect.FinishSnapshotLoad:
                _node.Adopt(_load!.ToArray(), _promised.Id, _promised.Offset);
                Step(now, UpstreamLinkInput.SnapshotLoadCompleted.Instance);
                break;
            case UpstreamLinkEffect.ResumePartialResync continued:
                if (_node.History.AdoptContinue(continued.Id))
                {
                    _node.DropReplicas();
                }

                break;
            case UpstreamLinkEffect.LinkUp:
                Reset();
                break;
            case UpstreamLinkEffect.LinkDown down:
                Log.Add(down.Reason);
                Reset();
                break;
            case UpstreamLinkEffect.LogUpstreamMessage announce:
                Log.Add(announce.Text);
                break;
        }
    }

    private void Reset()
    {
        _stream = [];
        _parser = new();
    }
}
