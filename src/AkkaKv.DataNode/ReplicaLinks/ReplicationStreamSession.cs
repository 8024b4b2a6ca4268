using AkkaKv.DataNode.Durability;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>The session in which a replica executes its master's stream. Used only inside the keyspace actor.</summary>
/// <param name="context">The data node's services that replication uses.</param>
/// <param name="history">The node's replication history, to which the executed commands are appended.</param>
/// <param name="quorum">Receives the commands in the replication stream with which a master announces its epoch and quorum members.</param>
/// <param name="offsets">Is notified when the master asks this replica to confirm its replication offset (REPLCONF GETACK).</param>
/// <param name="giveUp">Closes the connection to the master, for the given reason.</param>
internal sealed class ReplicationStreamSession(
    ReplicationContext context, ReplicationHistory history, ShardQuorum quorum, ConfirmableOffsets offsets, Action<string> giveUp) : ISessionHost
{
    private readonly SplitTransactionBuffer _split = new();
    private readonly FailedReplicatedCommandCounter _failed = new(context);

    private ClientSession? _session;
    private int _lastDatabase;
    private int _lookAheadAt;
    private bool _isExecuting;
    private bool _ackRequested;
    private bool _hasDiverged;

    /// <summary>The database that the master's stream has selected.</summary>
    public int Database => _session?.DatabaseIndex ?? _lastDatabase;

    /// <summary>Whether the session was closed, as by CLIENT KILL, and has not been renewed.</summary>
    public bool IsClosed => _session is { IsClosing: true };

    /// <summary>Whether the master is Redis 8, as detected from its snapshot. A change takes effect at the next <see cref="Renew"/>.</summary>
    public bool IsFromRedis8 { get; set; }

    /// <inheritdoc/>
    public ConnectionBufferSizes Buffers => default;

    /// <summary>Restores the database that the stream had selected when the loaded data were saved.</summary>
    public void RestoreDatabase(int database)
    {
        _lastDatabase = database;
        if (_session is not null)
        {
            _session.DatabaseIndex = database;
        }
    }

    /// <summary>
    /// Starts a new session for executing the master's replication stream. An unfinished transaction is dropped, because the master will send it again.
    /// </summary>
    public void Renew(string address, int database, long nowMs)
    {
        End();
        _hasDiverged = false;
        _session = context.Engine.Connect(this, address, "", nowMs);
        _session.Kind = SessionKind.Master;
        _session.IsFromRedis8 = IsFromRedis8;
        _session.IsAuthenticated = true;
        _session.DatabaseIndex = database;
    }

    /// <summary>
    /// Ends the session that executes the master's replication stream, if there is one. The selected database is remembered, because if this node's promotion
    /// is undone, the master's stream continues without a new SELECT.
    /// </summary>
    public void End()
    {
        _lastDatabase = Database;
        _split.Clear();
        if (_session is not null)
        {
            context.Engine.Disconnect(_session);
        }

        _session = null;
    }

    /// <summary>
    /// Executes commands from the master's replication stream, and appends each to this node's own replication stream. A transaction is appended as a whole, so
    /// that the replication offset never falls inside a transaction. Returns false if the link to the master must be closed.
    /// </summary>
    public bool Apply(MasterCommandBatch commands, long nowMs)
    {
        // A closed session runs nothing. Beginning a transaction in it would look like a partly applied one, and cost a full resynchronisation.
        if (_session is not { IsClosing: false } session)
        {
            return false;
        }

        commands.AckRequestedAt = -1;
        var batch = commands.Connection.Commands;
        if (batch.HasInline)
        {
            giveUp("the master's stream contains an inline command");
            return false;
        }

        _lookAheadAt = 0;
        for (int first = 0, last; first < batch.Count; first = last + 1)
        {
            last = _split.IsEmpty && !SplitTransactionBuffer.IsMulti(batch[first]) ? first : SplitTransactionBuffer.FindEnd(batch, first);
            if (last < 0)
            {
                _split.Add(batch, first, batch.Count - 1);
                break;
            }

            if (!(_split.IsEmpty ? TryApply(session, commands, batch, first, last, nowMs) : TryApplySplit(session, commands, last, nowMs)))
            {
                return false;
            }
        }

        commands.Offset = history.Offset;
        return true;
    }

    /// <summary>Stops applying the stream and closes the link, because a command ran out of memory and the data now differ from the master's.</summary>
    public void Diverge()
    {
        _hasDiverged = true;
        giveUp("a command from the master ran out of memory: this replica needs a full resynchronisation");
    }

    /// <summary>Records that the master has asked this replica to confirm its replication offset (REPLCONF GETACK).</summary>
    public void RequestAck() => _ackRequested = _isExecuting;

    void ISessionHost.OutputReady()
    {
        // A replica does not reply to its master's commands, so discard the output.
        _session?.Output.Clear();
    }

    void ISessionHost.Close(string reason) => giveUp(reason);

    /// <summary>Applies the transaction that began in an earlier batch, and ends at <paramref name="last"/> of this one.</summary>
    private bool TryApplySplit(ClientSession session, MasterCommandBatch commands, int last, long nowMs)
    {
        _split.Add(commands.Connection.Commands, first: 0, last);
        var whole = _split.Parse();
        var isApplied = TryApply(session, commands, whole, first: 0, whole.Count - 1, nowMs);
        _split.Clear();
        _lookAheadAt = 0;
        return isApplied;
    }

    /// <summary>Executes one command or one whole transaction, and appends it to this node's stream.</summary>
    private bool TryApply(ClientSession session, MasterCommandBatch commands, RequestBatch batch, int first, int last, long nowMs)
    {
        var isExecuted = last > first && context.Engine.ReplicatedResults.TryBegin(batch[last - 1], batch[last])
            ? TryExecuteUnqueued(session, batch, first, last, nowMs)
            : TryExecute(session, batch, first, last, nowMs);
        if (!isExecuted)
        {
            return false;
        }

        if (_ackRequested)
        {
            commands.AckRequestedAt = history.Offset;
            offsets.AckRequested(history.Offset);
        }

        for (var index = first; index <= last; index++)
        {
            history.Buffer.Append(batch[index].Raw);
        }

        quorum.ApplyPendingMark();
        return true;
    }

    private bool TryExecute(ClientSession session, RequestBatch batch, int first, int last, long nowMs)
    {
        for (var index = first; index <= last; index++)
        {
            if (index >= _lookAheadAt)
            {
                _lookAheadAt = context.Engine.LookAhead(session, batch, index);
            }

            _ackRequested = false;
            _isExecuting = true;
            var (request, errors) = (batch[index], session.Reply.ErrorCount);
            context.Engine.Execute(session, request, nowMs, follows: index > 0 && (index > first || first == last));
            _isExecuting = false;
            if (session.Reply.ErrorCount != errors)
            {
                _failed.Add(request, session.Reply, nowMs);
            }

            if (session.IsClosing || session != _session || _hasDiverged)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Executes a <c>ReplicatedResultTransaction</c>, given the indexes of its MULTI and its EXEC.</summary>
    private bool TryExecuteUnqueued(ClientSession session, RequestBatch batch, int multi, int exec, long nowMs)
    {
        var isExecuted = false;
        try
        {
            return isExecuted = TryExecute(session, batch, multi + 1, exec - 1, nowMs);
        }
        finally
        {
            context.Engine.ReplicatedResults.End();
            if (!isExecuted && !_hasDiverged)
            {
                // A partial resynchronisation would repeat the commands that have run.
                context.Engine.Replication.Diverged();
            }
        }
    }
}
