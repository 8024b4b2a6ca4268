using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.Propagation;

/// <summary>
/// Turns executed writes into the replication stream. A command is written verbatim unless its handler supplies a replacement, and SELECT is added when the
/// database changes. If one request propagates several commands, they are wrapped in MULTI/EXEC, so that a replica never shows half of them.
/// </summary>
/// <remarks>
/// Corresponds to Redis 7.0's propagatePendingCommands. A plain SET is propagated without any extra copy or allocation. Newer commands are propagated as
/// commands of Redis 7.0, plus HPEXPIREAT and HPERSIST, so that older replicas can follow. Only XCFGSET, XIDMPRECORD, XNACK and the commands of the built-in
/// modules have no older form.
/// </remarks>
public sealed class WriteCommandPropagator
{
    /// <summary>Arguments of at least this length are appended to the stream directly, without an intermediate copy.</summary>
    private const int PieceMin = 4 * 1024;

    /// <summary>
    /// The largest capacity that is retained between commands for the dictionary of numeric arguments that must be rewritten in decimal before replication.
    /// </summary>
    private const int RewrittenKeptMax = 64;

    private readonly IReplicationStream _stream;
    private readonly IReplicationControl _replication;
    private readonly ResultRecorder _recorder;
    private readonly bool _areRenamed;

    // Buffers the encoded commands that the running request will send to the replication stream, if it sends more than one.
    private readonly OutputBuffer _pending = new();
    private readonly OutputBuffer _scratch = new();
    private int _pendingCount;

    // The numeric arguments to rewrite in decimal before the running command is replicated, by argument position. Used only while the propagation mode is
    // Respelled.
    private readonly Dictionary<int, double> _rewrittenArguments = [];

    // The number of bytes that were already buffered for the replication stream when the running command began.
    private long _lengthBefore;
    private int _countBefore;
    private int _selected = -1;
    private PropagationMode _mode;
    private bool _grouping;
    private bool _isInReplicatedTransaction;
    private bool _sendsSeparately;
    private bool _isAdding;
    private bool _isDiscarding;

    /// <param name="stream">Receives the replication stream.</param>
    /// <param name="replication">The node's replication state.</param>
    /// <param name="settings">Says whether some commands are renamed. The stream must use their original names.</param>
    /// <param name="stored">Keeps the results that <see cref="Recorder"/> writes.</param>
    /// <param name="authority">Says whether results may be written without a write.</param>
    internal WriteCommandPropagator(
        IReplicationStream stream, IReplicationControl replication, ServerSettings settings, StoredResults stored, WriteAuthority authority)
    {
        _areRenamed = settings.Commands != CommandTable.Default;
        _stream = stream;
        _replication = replication;
        _recorder = new ResultRecorder(settings, replication, stored, authority, this);
    }

    private enum PropagationMode
    {
        IfChanged,
        Respelled,
        Always,
        ToReplicas,
        Never,
    }

    /// <summary>Wraps the writes of a router's requests in transactions of its own.</summary>
    internal ResultRecorder Recorder => _recorder;

    /// <summary>The total number of changes, from which INFO's rdb_changes_since_last_save is computed.</summary>
    public long Changes { get; internal set; }

    /// <summary>The database that is currently selected in the replication stream; -1 forces a SELECT before the next command.</summary>
    public int SelectedDatabase => _selected;

    /// <summary>Makes the next propagated command start with SELECT. Call it whenever a new consumer attaches to the stream.</summary>
    public void ForgetSelectedDatabase() => _selected = -1;

    /// <summary>Drops the writes of the running request and all later ones. For a node that stops in the middle of a script.</summary>
    public void DiscardFromNow()
    {
        _pending.Truncate(0);
        (_isDiscarding, _pendingCount, _countBefore, _lengthBefore) = (true, 0, 0, 0);
    }

    /// <summary>
    /// Whether the commands of a transaction or script are still being collected, so that their changes are not in the replication stream yet.
    /// </summary>
    public bool IsInGroup => _grouping || _isInReplicatedTransaction;

    /// <summary>Whether the changes of all finished commands are in the replication stream.</summary>
    internal bool IsFlushed => !_grouping && _pendingCount == 0;

    /// <summary>Whether <see cref="DiscardFromNow"/> was called.</summary>
    internal bool IsDiscarding => _isDiscarding;

    /// <summary>Whether a replica, the AOF or a slot move consumes the stream.</summary>
    internal bool HasStreamConsumers => _stream.HasConsumers(_replication.IsReplica) && !_isDiscarding;

    /// <summary>Whether a replica, the AOF or a slot move consumes the running command's writes.</summary>
    internal bool IsEnabled => HasStreamConsumers && !IsSuspended;

    /// <summary>Whether a script has turned propagation off.</summary>
    internal bool IsSuspended { get; set; }

    /// <summary>
    /// The buffer for a SELECT that must precede the next replicated command. For the first of several commands it is a separate buffer, so that the SELECT
    /// comes before MULTI, as in Redis.
    /// </summary>
    private OutputBuffer BeforeNextPending => _pendingCount == 0 ? _scratch : _pending;

    /// <summary>The current place in the open group.</summary>
    internal PropagationMark Mark => new(_pending.Length, _pendingCount, Changes);

    /// <summary>Drops what the open group has collected since a mark.</summary>
    internal void RollBackTo(PropagationMark mark)
    {
        _pending.Truncate(Math.Min(mark.Length, _pending.Length));
        (_pendingCount, Changes) = (Math.Min(mark.Count, _pendingCount), mark.Changes);
        (_lengthBefore, _countBefore) = (_pending.Length, _pendingCount);
        if (_pendingCount == 0)
        {
            _scratch.Restart();
        }

        // A SELECT may be among the dropped commands.
        _selected = -1;
    }

    internal void BeginCommand()
    {
        _mode = PropagationMode.IfChanged;
        _sendsSeparately = false;
        _lengthBefore = _pending.Length;
        _countBefore = _pendingCount;
    }

    /// <summary>
    /// Discards what a command that failed with an internal error had buffered for the replication stream, since that may be incomplete. Returns whether it had
    /// buffered anything.
    /// </summary>
    internal bool Abandon()
    {
        bool hasBegun = _pending.Length > _lengthBefore;
        _pending.Truncate(_lengthBefore);
        _pendingCount = _countBefore;
        _mode = PropagationMode.Never;

        // Make the next replicated command start with SELECT, because a SELECT may have been discarded with the failed command's output.
        ForgetSelectedDatabase();
        return hasBegun;
    }

    /// <summary>
    /// Sends the running command's effects to the replication stream without wrapping them in MULTI/EXEC. For example, the expired keys that SCAN removes need
    /// not be deleted atomically. Has no effect inside a transaction or script.
    /// </summary>
    internal void SendSeparately() => _sendsSeparately = !_grouping;

    /// <summary>Takes <see cref="SendSeparately"/> back.</summary>
    internal void SendTogether() => _sendsSeparately = false;

    /// <summary>Does not propagate the running command itself, only commands added with <see cref="Add(int, int)"/>.</summary>
    internal void Suppress() => _mode = PropagationMode.Never;

    /// <summary>
    /// Makes the running command propagate with argument <paramref name="index"/> rewritten as <paramref name="value"/> in decimal. The "(" of an exclusive
    /// bound stays.
    /// </summary>
    internal void RewriteAsDecimal(int index, double value)
    {
        if (_mode == PropagationMode.IfChanged)
        {
            _mode = PropagationMode.Respelled;
            _rewrittenArguments.Clear();
        }

        _rewrittenArguments[index] = value;
    }

    /// <summary>Propagates the running command even if it changes no key.</summary>
    internal void Force() => _mode = PropagationMode.Always;

    /// <summary>Sends the running command to replicas but not to the AOF. Used for commands that change no data, such as PUBLISH.</summary>
    internal void ForceToReplicas() => _mode = PropagationMode.ToReplicas;

    /// <summary>
    /// Starts collecting the writes of a transaction or script, which <see cref="EndGroup"/> then replicates atomically. Returns false if an enclosing
    /// transaction or script is already collecting; the writes are then replicated when that one ends.
    /// </summary>
    internal bool BeginGroup()
    {
        bool begins = !_grouping;
        _grouping = true;
        return begins;
    }

    internal void EndGroup()
    {
        _grouping = false;
        Flush();
    }

    /// <summary>
    /// Begins a command for the replication stream. The caller then adds its <paramref name="argumentCount"/> arguments with
    /// <see cref="AddArgument(ReadOnlySpan{byte})"/>.
    /// </summary>
    internal void Add(int database, int argumentCount) => Add(database, argumentCount, IsEnabled);

    /// <summary>
    /// As <see cref="Add(int, int)"/>, for removals by expiry or eviction. They are propagated even if a script has turned propagation off; otherwise replicas
    /// would keep the key forever.
    /// </summary>
    internal void AddRemoval(int database, int argumentCount) => Add(database, argumentCount, HasStreamConsumers);

    private void Add(int database, int argumentCount, bool isWanted)
    {
        _isAdding = isWanted;
        if (!isWanted)
        {
            return;
        }

        WriteSelect(BeforeNextPending, database);
        RequestWriter.WriteHeader(_pending, argumentCount);
        _pendingCount++;
    }

    internal void AddArgument(ReadOnlySpan<byte> argument)
    {
        if (_isAdding)
        {
            RequestWriter.WriteArgument(_pending, argument);
        }
    }

    internal void AddArgument(long argument)
    {
        if (_isAdding)
        {
            RequestWriter.WriteArgument(_pending, argument);
        }
    }

    /// <summary>Adds arguments that are bulk strings of RESP already.</summary>
    internal void AddEncoded(ReadOnlySpan<byte> arguments)
    {
        if (_isAdding && !arguments.IsEmpty)
        {
            _pending.Write(arguments);
        }
    }

    /// <summary>Sends replicas a command that changes no data, independently of the running command.</summary>
    internal void SendToReplicas(in RequestArguments request)
    {
        if (!_replication.IsReplica)
        {
            AppendToReplicas(request, otherName: default);
        }
    }

    /// <summary>Sends replicas a notice at once, ahead of the running request's writes. The append-only file does not get it.</summary>
    internal void SendToReplicas(StreamRecord notice) => SendToReplicas(StreamRecords.Encode(notice).View);

    /// <summary>
    /// Propagates a record that builds state, in one transaction with the running request's writes. Needs <see cref="FeatureLevels.StreamRecords"/>.
    /// </summary>
    internal void AddRecord(StreamRecord record)
    {
        if (HasStreamConsumers)
        {
            StreamRecords.Write(_pending, record);
            _pendingCount++;
        }
    }

    /// <inheritdoc cref="AddRecord(StreamRecord)"/>
    internal void AddRecord(in FeedEntriesRecord record)
    {
        if (HasStreamConsumers)
        {
            record.Write(_pending);
            _pendingCount++;
        }
    }

    /// <summary>Opens a transaction for the writes of a router's requests.</summary>
    internal void BeginResultTransaction() => _stream.Append("*1\r\n$5\r\nMULTI\r\n"u8);

    /// <summary>Ends that transaction with a record of the results, whose buffer it empties. What the running command has pending stays so.</summary>
    internal void EndResultTransaction(OutputBuffer record)
    {
        record.Write("*1\r\n$4\r\nEXEC\r\n"u8);
        AppendAndClear(record);
        _stream.EndOfCommand();
    }

    /// <summary>At a replica, opens a transaction in the append-only file, into which the following commands go without being collected first.</summary>
    internal void BeginReplicatedTransaction()
    {
        _isInReplicatedTransaction = HasStreamConsumers;
        if (_isInReplicatedTransaction)
        {
            BeginResultTransaction();
        }
    }

    internal void EndReplicatedTransaction()
    {
        if (_isInReplicatedTransaction)
        {
            _isInReplicatedTransaction = false;
            _stream.Append("*1\r\n$4\r\nEXEC\r\n"u8);
            _stream.EndOfCommand();
        }
    }

    /// <summary>Propagates a finished command as needed; <paramref name="changed"/> says whether it changed data.</summary>
    internal void EndCommand(CommandRow row, in RequestArguments request, int database, bool changed)
    {
        if (_mode != PropagationMode.IfChanged || _pendingCount > 0 || (changed && IsEnabled))
        {
            Propagate(row, request, database, changed);
        }
    }

    private void Propagate(CommandRow row, in RequestArguments request, int database, bool changed)
    {
        bool verbatim = IsEnabled && (_mode is PropagationMode.Always or PropagationMode.ToReplicas || (_mode == PropagationMode.IfChanged && changed));
        ReadOnlySpan<byte> otherName = verbatim && _areRenamed ? OriginalNameIfRenamed(row, request) : default;
        if (verbatim && !_grouping && _pendingCount == 0)
        {
            if (_selected != database)
            {
                WriteSelect(_scratch, database);
            }

            if (_mode == PropagationMode.ToReplicas)
            {
                AppendToReplicas(request, otherName);
                return;
            }

            AppendAndClear(_scratch);
            bool isWrapped = _isInReplicatedTransaction || _recorder.BeginWrite();
            if (request.Raw.IsEmpty || !otherName.IsEmpty)
            {
                AppendInPieces(request, otherName);
            }
            else
            {
                _stream.Append(request.Raw);
            }

            EndOfCommand(isWrapped);
            return;
        }

        if (verbatim)
        {
            WriteSelect(BeforeNextPending, database);
            Write(_pending, request, otherName);
            _pendingCount++;
        }
        else if (_mode == PropagationMode.Respelled && changed)
        {
            AddRewritten(row, request, database);
        }

        if (!_grouping)
        {
            Flush();
        }
    }

    /// <summary>Writes the pending commands to the replication stream, in a transaction if there are several.</summary>
    internal void Flush()
    {
        if (_pendingCount == 0 || _grouping)
        {
            return;
        }

        AppendAndClear(_scratch);
        bool isWrapped = _isInReplicatedTransaction || _recorder.BeginWrite();
        bool several = _pendingCount > 1 && !_sendsSeparately && !isWrapped;
        if (several)
        {
            _stream.Append("*1\r\n$5\r\nMULTI\r\n"u8);
        }

        AppendAndClear(_pending);
        if (several)
        {
            _stream.Append("*1\r\n$4\r\nEXEC\r\n"u8);
        }

        _pendingCount = 0;
        _lengthBefore = 0;
        _countBefore = 0;
        EndOfCommand(isWrapped);
    }

    private void EndOfCommand(bool isWrapped)
    {
        if (isWrapped)
        {
            _stream.EndOfCommandInTransaction();
        }
        else
        {
            _stream.EndOfCommand();
        }
    }

    /// <summary>Returns the original name of a command that the request calls by a renamed name; empty if the request uses the original name.</summary>
    private static ReadOnlySpan<byte> OriginalNameIfRenamed(CommandRow row, in RequestArguments request)
    {
        ReadOnlySpan<byte> name = (row.Parent ?? row).NameBytes.Span;
        return Ascii.EqualsIgnoreCase(name, request[0]) ? default : name;
    }

    /// <summary>Writes a request to the replication stream unchanged, or with another command name if one is given.</summary>
    private static void Write(OutputBuffer target, in RequestArguments request, ReadOnlySpan<byte> otherName)
    {
        if (otherName.IsEmpty)
        {
            RequestWriter.Write(target, request);
            return;
        }

        RequestWriter.WriteHeader(target, request.Count);
        RequestWriter.WriteArgument(target, otherName);
        for (int i = 1; i < request.Count; i++)
        {
            RequestWriter.WriteArgument(target, request[i]);
        }
    }

    private void AddRewritten(CommandRow row, in RequestArguments request, int database)
    {
        Span<byte> bound = stackalloc byte[1 + ShortestDoubleFormatter.MaxLength];
        bound[0] = (byte)'(';
        Add(database, request.Count);
        AddArgument(row.NameBytes.Span);
        for (int i = 1; i < request.Count; i++)
        {
            if (_rewrittenArguments.Remove(i, out double value))
            {
                int end = 1 + ShortestDoubleFormatter.Format(value, bound[1..]);
                AddArgument(request[i].StartsWith("("u8) ? bound[..end] : bound[1..end]);
            }
            else
            {
                AddArgument(request[i]);
            }
        }

        _rewrittenArguments.TrimExcess(RewrittenKeptMax);
    }

    private void AppendToReplicas(in RequestArguments request, ReadOnlySpan<byte> otherName)
    {
        AppendAndClear(_scratch);
        bool isWrapped = _isInReplicatedTransaction || _recorder.BeginNotice();
        Write(_scratch, request, otherName);
        foreach (ReadOnlyMemory<byte> segment in _scratch)
        {
            _stream.AppendForReplicas(segment.Span);
        }

        _scratch.Restart();
        EndOfCommand(isWrapped);
    }

    private void WriteSelect(OutputBuffer target, int database)
    {
        if (_selected == database)
        {
            return;
        }

        _selected = database;
        RequestWriter.WriteHeader(target, 2);
        RequestWriter.WriteArgument(target, "SELECT"u8);
        RequestWriter.WriteArgument(target, database);
    }

    /// <summary>Re-encodes a request into the stream without copying long arguments.</summary>
    private void AppendInPieces(in RequestArguments request, ReadOnlySpan<byte> otherName)
    {
        RequestWriter.WriteHeader(_scratch, request.Count);
        for (int i = 0; i < request.Count; i++)
        {
            ReadOnlySpan<byte> argument = i == 0 && !otherName.IsEmpty ? otherName : request[i];
            if (argument.Length < PieceMin)
            {
                RequestWriter.WriteArgument(_scratch, argument);
                continue;
            }

            RequestWriter.WriteLength(_scratch, argument.Length);
            AppendAndClear(_scratch);
            _stream.Append(argument);
            _scratch.Write("\r\n"u8);
        }

        AppendAndClear(_scratch);
    }

    private void AppendAndClear(OutputBuffer source)
    {
        if (source.IsEmpty)
        {
            return;
        }

        foreach (ReadOnlyMemory<byte> segment in source)
        {
            _stream.Append(segment.Span);
        }

        source.Restart();
    }
}
