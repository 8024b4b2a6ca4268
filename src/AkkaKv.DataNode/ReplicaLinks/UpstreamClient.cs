using System.Net;
using AkkaKv.Client;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>
/// A replica's connection to its master. It owns the socket and runs the <see cref="UpstreamLink"/> state machine. It passes replicated commands to the
/// keyspace in batches; it loads a snapshot itself, and passes it to the keyspace once it is complete.
/// </summary>
/// <param name="master">The object that represents this replica's master inside the keyspace actor.</param>
/// <param name="access">Provides the TLS certificates for each connection to the master.</param>
/// <param name="traffic">Counts the bytes of the link to the master.</param>
/// <param name="context">The data node's services that replication uses.</param>
/// <param name="actor">The actor that runs the link to the master.</param>
internal sealed class UpstreamClient(
    FollowedMaster master, MasterConnectOptions access, TrafficCounters traffic, ReplicationContext context, IReplicationLinkActor actor)
{
    private static readonly TimeSpan ViewPeriod = TimeSpan.FromMilliseconds(500);

    private readonly MachineServices _machine = context.Machine;
    private readonly IMailbox _keyspace = context.Actors.Keyspace;
    private readonly OutputBuffer _output = new();
    private readonly ActorConnector _connects = new(context.Machine.Network);

    private List<UpstreamLinkEffect>? _spareOutbox;
    private UpstreamLink? _link;
    private int _generation;
    private int _attempt;
    private MasterConnection? _connection;
    private MasterCommandBatch? _commands;
    private bool _isReceiving;
    private bool _keyspaceHasBuffer;
    private SnapshotLoadInProgress? _load;
    private long _timerAt = long.MaxValue;
    private long _statusPublishedAt;

    private long Now => _machine.Clock.MonotonicMs;

    /// <summary>Handles a message to the actor of the link to the master.</summary>
    public void Handle(UpstreamMessage message)
    {
        switch (message)
        {
            case UpstreamMessage.MasterBytesReceived received:
                OnReceived(received.Connection);
                break;
            case UpstreamMessage.MasterCommandsApplied applied:
                OnApplied(applied.Commands);
                break;
            case UpstreamMessage.OffsetFsynced fsynced when fsynced.Generation == _generation:
                Step(new UpstreamLinkInput.AckRequested(fsynced.Offset));
                break;
            case UpstreamMessage.StartFollowingMaster follow:
                OnFollow(follow);
                break;
            case UpstreamMessage.ChangeMasterLinkSettings change:
                OnChange(change);
                break;
            case UpstreamMessage.RetryConnectNow again when again.Generation == _generation:
                Step(UpstreamLinkInput.ReconnectNow.Instance);
                break;
            case UpstreamMessage.EndReconnectBackoff end when end.Generation == _generation:
                Step(UpstreamLinkInput.CancelReconnectBackoff.Instance);
                break;
            case UpstreamMessage.StopFollowingMaster:
                Leave();
                break;
            case UpstreamMessage.ResyncPosition position when position.Generation == _generation:
                Step(new UpstreamLinkInput.ReplicationPositionReported(position.Id, position.Offset) { Member = position.Member });
                break;
            case UpstreamMessage.MasterConnectResult ended:
                OnConnectEnded(ended);
                break;
            case UpstreamMessage.MasterConnectionClosed closed when closed.Connection == _connection:
                Step(new UpstreamLinkInput.DisconnectedFromMaster("the connection was closed or has broken"));
                break;
            case UpstreamMessage.SnapshotInstalled adopted:
                OnAdopted(adopted);
                break;
            case UpstreamMessage.DropMasterConnection giveUp when giveUp.Generation == _generation:
                Step(new UpstreamLinkInput.DisconnectedFromMaster(giveUp.Reason));
                break;
            case UpstreamMessage.MasterLinkTimerTick:
                OnTick();
                break;
        }
    }

    /// <summary>Closes the connection and reconnects to the same master, because the connection's state is unknown after an unexpected exception.</summary>
    public void StartOver() => Step(new UpstreamLinkInput.DisconnectedFromMaster("The link to the master is closed after an internal error"));

    /// <summary>Called when the actor of the link to the master has stopped.</summary>
    public void Close()
    {
        Leave();
        _connects.Close();
    }

    /// <summary>Closes the link and stops following the master.</summary>
    private void Leave()
    {
        if (_link is not null)
        {
            Step(UpstreamLinkInput.StopReplicating.Instance);
        }

        _link = null;
        _attempt++;
    }

    private void OnFollow(UpstreamMessage.StartFollowingMaster follow)
    {
        Leave();
        _generation = follow.Generation;
        _link = new UpstreamLink(follow.Settings);
        Step(UpstreamLinkInput.StartReplicating.Instance);
    }

    private void OnChange(UpstreamMessage.ChangeMasterLinkSettings change)
    {
        if (change.Generation != _generation || _link is null)
        {
            return;
        }

        _link.Settings = change.Settings;
        ArmTimer();
    }

    private void OnConnectEnded(UpstreamMessage.MasterConnectResult ended)
    {
        _connects.Take(ended.Socket);
        if (ended.Attempt != _attempt || _link is null)
        {
            ended.Socket?.Dispose();
            return;
        }

        if (ended.Socket is null)
        {
            Step(new UpstreamLinkInput.DisconnectedFromMaster($"Error condition on socket for SYNC: {ended.Problem}"));
            return;
        }

        _connection = new MasterConnection(ended.Socket, traffic, actor.Mailbox, _machine);
        _commands = new MasterCommandBatch(master, _generation, _connection);
        var (proof, reached) = (access.Credentials.ProofFor(_link.Settings.Host, _link.Settings.Port), _connection.RemoteEndPoint.ToString());
        _link.AnswerChallenge = proof is null ? null : challenge => proof.Answer(challenge, reached);
        Step(UpstreamLinkInput.ConnectedToMaster.Instance);
        _isReceiving = _connection is not null;
        _connection?.StartReceiving();
    }

    private void OnReceived(MasterConnection connection)
    {
        if (connection != _connection)
        {
            return;
        }

        _isReceiving = false;
        Advance(connection);
    }

    private void OnApplied(MasterCommandBatch commands)
    {
        if (commands.Connection != _connection)
        {
            return;
        }

        _keyspaceHasBuffer = false;
        Step(new UpstreamLinkInput.OffsetApplied(commands.Offset));
        if (commands.AckRequestedAt >= 0)
        {
            Step(new UpstreamLinkInput.AckRequested(commands.AckRequestedAt));
        }

        if (_connection is { } connection)
        {
            Resume(connection);
        }
    }

    private void OnAdopted(UpstreamMessage.SnapshotInstalled adopted)
    {
        // Free the data set that the snapshot replaced on a worker thread, because the current thread may also be serving clients.
        _machine.Workers.Run(adopted.Old.Dispose);
        if (adopted.Generation != _generation || _link?.State != UpstreamState.Loading)
        {
            return;
        }

        Step(UpstreamLinkInput.SnapshotLoadCompleted.Instance);

        // Process the buffered bytes only if no receive is in progress, because the socket's thread owns the buffer during a receive.
        if (_connection is { } connection && !_isReceiving)
        {
            Advance(connection);
        }
    }

    private void OnTick()
    {
        _timerAt = long.MaxValue;
        Step(UpstreamLinkInput.UpstreamTimerTick.Instance);
    }

    /// <summary>
    /// Processes the bytes received from the master, and then resumes receiving. Commands of the replication stream go to the keyspace; all other bytes go to
    /// the replication link's state machine.
    /// </summary>
    private void Advance(MasterConnection connection)
    {
        while (connection == _connection && connection.Unread.Length > 0 && !_keyspaceHasBuffer)
        {
            var outbox = TakeOutbox();
            var used = _link!.Receive(Now, connection.Unread, outbox);
            Perform(outbox);
            connection.Consume(used);
            if (used > 0)
            {
                continue;
            }

            if (_link.State != UpstreamState.Streaming)
            {
                return;
            }

            if (!PostCommands(connection))
            {
                break;
            }
        }

        if (connection == _connection && !_keyspaceHasBuffer)
        {
            Resume(connection);
        }
    }

    private void Resume(MasterConnection connection)
    {
        if (_isReceiving)
        {
            return;
        }

        _isReceiving = true;
        connection.Resume(_link?.State == UpstreamState.Streaming);
    }

    /// <summary>
    /// Passes the complete commands received from the master to the keyspace. Returns false if no command is complete yet, or if the replication stream is
    /// corrupt.
    /// </summary>
    private bool PostCommands(MasterConnection connection)
    {
        if (connection.ParseCommands() is { } problem)
        {
            Step(new UpstreamLinkInput.DisconnectedFromMaster($"the master's stream cannot be read: {problem}"));
            return false;
        }

        if (connection.Commands.Count == 0)
        {
            return false;
        }

        _keyspaceHasBuffer = true;
        _keyspace.Post(_commands!);
        return true;
    }

    private void Step(UpstreamLinkInput input)
    {
        if (_link is null)
        {
            return;
        }

        var outbox = TakeOutbox();
        _link.FsyncedOffset = master.Offsets.Fsynced;
        _link.CannotWrite = master.Offsets.CannotWrite;
        _link.ConfirmableOffset = master.Offsets.Durable;
        _link.ConfirmsAtOnce = master.Offsets.HasQuorum && _link.ConfirmableOffset == long.MaxValue;
        _link.Step(Now, input, outbox);
        Perform(outbox);
    }

    /// <summary>
    /// Takes the reusable list that collects the actions requested by the replication link's state machine. An action may trigger a nested state machine step,
    /// which then gets a separate list.
    /// </summary>
    private List<UpstreamLinkEffect> TakeOutbox()
    {
        var outbox = _spareOutbox ?? [];
        _spareOutbox = null;
        return outbox;
    }

    private void Perform(List<UpstreamLinkEffect> outbox)
    {
        foreach (var effect in outbox)
        {
            Perform(effect);
        }

        // A confirmation, which follows every batch of the stream, changes nothing that INFO must show at once.
        var hasChanged = outbox.Count > 0 && !(outbox is [UpstreamLinkEffect.SendBytesToMaster] && _link is { State: UpstreamState.Streaming });
        outbox.Clear();
        _spareOutbox = outbox;
        if (_link is null)
        {
            return;
        }

        ArmTimer();
        PublishStatus(hasChanged);
    }

    private void Perform(UpstreamLinkEffect effect)
    {
        switch (effect)
        {
            case UpstreamLinkEffect.RequestReplicationPosition:
                _keyspace.Post(new MasterLinkKeyspaceWork.ResyncPositionRequest(master, _generation));
                break;
            case UpstreamLinkEffect.ConnectToMaster connect:
                Connect(connect.Host, connect.Port);
                break;
            case UpstreamLinkEffect.DisconnectFromMaster:
                Disconnect();
                break;
            case UpstreamLinkEffect.SendBytesToMaster send:
                _output.Write(send.Bytes.Span);
                _connection?.Send(_output);
                _output.Clear();
                break;
            case UpstreamLinkEffect.BeginSnapshotLoad begin:
                _load = master.BeginLoad(begin);
                break;
            case UpstreamLinkEffect.LoadSnapshotBytes load:
                Check(_load?.Feed(load.Bytes.Span));
                break;
            case UpstreamLinkEffect.FinishSnapshotLoad:
                EndLoad();
                break;
            case UpstreamLinkEffect.AbandonSnapshotLoad:
                _load?.Dispose();
                _load = null;
                break;
            case UpstreamLinkEffect.ResumePartialResync continued:
                _keyspace.Post(new MasterLinkKeyspaceWork.PartialResyncAccepted(master, _generation, continued.Id));
                break;
            case UpstreamLinkEffect.FailoverTargetReplied answered:
                _keyspace.Post(new MasterLinkKeyspaceWork.HandoverAnswerWork(master, _generation, answered.Accepted));
                break;
            case UpstreamLinkEffect.LinkUp:
                _keyspace.Post(new MasterLinkKeyspaceWork.MasterLinkStateChanged(master, _generation, isUp: true));
                break;
            case UpstreamLinkEffect.LinkDown down:
                LogLinkDown(down.Reason);
                _keyspace.Post(new MasterLinkKeyspaceWork.MasterLinkStateChanged(master, _generation, isUp: false));
                break;
            case UpstreamLinkEffect.LogUpstreamMessage { IsWarning: true } warning:
                actor.Log.Warning("{0}", warning.Text);
                break;
            case UpstreamLinkEffect.LogUpstreamMessage announce:
                actor.Log.Info("{0}", announce.Text);
                break;
        }
    }

    private void LogLinkDown(string reason)
    {
        if (_link!.State == UpstreamState.Stopped)
        {
            actor.Log.Info("{0}", reason);
        }
        else
        {
            actor.Log.Warning("Lost the link to the master {0}: {1}", _link.Settings.ToString(), reason);
        }
    }

    private void Connect(string host, int port)
    {
        var attempt = ++_attempt;
        var request = new ConnectRequest(host, port, access.OutgoingTls)
        {
            Source = IPAddress.TryParse(_link?.Settings.SourceAddress, out var address) ? address : null,
            IsLongLived = true,
            ServesKeyspace = true,
        };
        _connects.Connect(request,
            result => _machine.Workers.Run(
                () => actor.Mailbox.Post(new UpstreamMessage.MasterConnectResult(attempt, result.Socket, result.Error?.Message ?? ""))));
    }

    private void Disconnect()
    {
        _attempt++;
        var connection = _connection;
        _connection = null;
        _commands = null;
        _keyspaceHasBuffer = false;
        connection?.Close();
    }

    private void EndLoad()
    {
        if (_load is null || Check(_load.Complete()))
        {
            return;
        }

        _keyspace.Post(new MasterLinkKeyspaceWork.InstallMasterSnapshot(master, _generation, _load));
        _load = null;
    }

    /// <summary>If <paramref name="problem"/> is not null, abandons loading the master's snapshot and returns true.</summary>
    private bool Check(string? problem)
    {
        if (problem is null)
        {
            return false;
        }

        Step(new UpstreamLinkInput.SnapshotLoadFailed(problem, _load is { HasUnsupportedType: true }));
        return true;
    }

    /// <summary>
    /// Arms the timer only for an earlier deadline. Each confirmation postpones the deadline, and a timer that fires early costs less than a new one each time.
    /// </summary>
    private void ArmTimer()
    {
        var deadline = _link!.NextDeadline;
        if (deadline >= _timerAt)
        {
            return;
        }

        _timerAt = deadline;
        actor.StartTimer(UpstreamMessage.MasterLinkTimerTick.Instance, TimeSpan.FromMilliseconds(Math.Max(0, deadline - Now)));
    }

    /// <summary>Publishes the state of the replica's link to its master for INFO: at once after a change, otherwise only periodically.</summary>
    private void PublishStatus(bool hasChanged)
    {
        if (!hasChanged && Now - _statusPublishedAt < ViewPeriod.TotalMilliseconds)
        {
            return;
        }

        _statusPublishedAt = Now;
        master.PublishView(_generation, _link!.View());
    }
}
