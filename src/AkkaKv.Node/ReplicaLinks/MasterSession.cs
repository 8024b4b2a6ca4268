using System.Buffers;
using AkkaKv.Commands.Host;
using AkkaKv.Commands.Sessions;
using AkkaKv.Node.Durability;
using AkkaKv.Replication;

namespace AkkaKv.Node.ReplicaLinks;

/// <summary>The session in which a replica executes its master's stream. Used on the keyspace's turn.</summary>
/// <param name="context">The node.</param>
/// <param name="history">Gets the commands that were executed.</param>
/// <param name="quorum">Hears of the marks among them.</param>
/// <param name="offsets">Hears of requests for a confirmation.</param>
/// <param name="giveUp">Closes the connection to the master, for the given reason.</param>
internal sealed class MasterSession(ReplicationContext context, ReplicationHistory history, ShardQuorum quorum, ConfirmableOffsets offsets, Action<string> giveUp) : ISessionHost
{
    private readonly ArrayBufferWriter<byte> _openTransaction = new();

    private ClientSession? _session;
    private int _lastDatabase;
    private bool _isExecuting;
    private bool _ackRequested;
    private bool _hasDiverged;

    /// <summary>What of the master's stream could not be executed here.</summary>
    public FailedCommands Failed { get; } = new(context);

    /// <summary>The database that the master's stream has selected.</summary>
    public int Database => _session?.DatabaseIndex ?? _lastDatabase;

    /// <summary>Whether the master's snapshot has shown it to be a Redis 8; applies from the next <see cref="Renew"/>.</summary>
    public bool IsFromRedis8 { get; set; }

    /// <inheritdoc/>
    public ConnectionBuffers Buffers => default;

    /// <summary>The stream that the data came from had this database selected.</summary>
    public void RestoreDatabase(int database)
    {
        _lastDatabase = database;
        if (_session is not null)
            _session.DatabaseIndex = database;
    }

    /// <summary>Begins a new session. An open transaction is dropped: the master sends it again.</summary>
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

    /// <summary>Ends the session, if there is one. Its database is remembered: a promotion can be taken back, and the stream then goes on without a SELECT.</summary>
    public void End()
    {
        _lastDatabase = Database;
        _openTransaction.ResetWrittenCount();
        if (_session is not null)
            context.Engine.Disconnect(_session);
        _session = null;
    }

    /// <summary>
    /// Executes commands of the stream, and passes each on to the own history when it is done; a transaction as a whole, so that
    /// the offset never lies inside one. Returns false if the link cannot go on.
    /// </summary>
    public bool Apply(AppliedCommands commands, long nowMs)
    {
        if (_session is not { } session)
            return false;
        commands.AckRequestedAt = -1;
        var engine = context.Engine;
        var batch = commands.Connection.Commands;
        for (var index = 0; index < batch.Count; index++)
        {
            var request = batch[index];
            if (request.Raw.IsEmpty)
            {
                giveUp("the master's stream contains an inline command");
                return false;
            }

            _ackRequested = false;
            _isExecuting = true;
            var errors = session.Reply.ErrorCount;
            engine.Execute(session, request, nowMs);
            _isExecuting = false;
            if (session.Reply.ErrorCount != errors)
                Failed.Add(request, session.Reply, nowMs);
            if (session.IsClosing || session != _session || _hasDiverged)
                return false;
            if (_ackRequested)
            {
                commands.AckRequestedAt = history.Offset;
                offsets.AckRequested(history.Offset);
            }

            Pass(request.Raw, session.Transaction is not null);
            quorum.Passed();
        }

        commands.Offset = history.Offset;
        return true;
    }

    /// <summary>A command of the stream could not be executed: what is here is not what the master has. Nothing more of the stream is applied.</summary>
    public void Diverge()
    {
        _hasDiverged = true;
        giveUp("a command of the master got no memory: everything must come anew");
    }

    /// <summary>The master's stream asks for a confirmation (REPLCONF GETACK).</summary>
    public void RequestAck() => _ackRequested = _isExecuting;

    void ISessionHost.OutputReady()
    {
        // Nobody answers a master.
        _session?.Output.Clear();
    }

    void ISessionHost.Close(string reason) => giveUp(reason);

    private void Pass(ReadOnlySpan<byte> raw, bool insideTransaction)
    {
        if (insideTransaction)
        {
            _openTransaction.Write(raw);
            return;
        }

        if (_openTransaction.WrittenCount > 0)
        {
            history.Buffer.Append(_openTransaction.WrittenSpan);
            _openTransaction.ResetWrittenCount();
        }

        history.Buffer.Append(raw);
    }
}
