using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.Propagation;

/// <summary>
/// Puts the replies to a router's writes into the replication stream, in one transaction with those writes. So whichever node has a write also has its
/// reply, which it could not work out from the effects.
/// </summary>
/// <remarks>
/// A link's first write opens the transaction, and the following requests of its batch join it. It ends with one record of their replies before anything else
/// can see or extend the stream: a command without keys, a script, another client's command, an eviction, or the end of the batch.
/// </remarks>
public sealed class ResultRecorder
{
    /// <summary>A transaction ends once its record has this many bytes of replies.</summary>
    private const int RecordBytesMax = 1024 * 1024;

    // The limit for all results is an eighth of maxmemory, within these bounds.
    private const long TotalBytesMin = 8 * 1024 * 1024;
    private const long TotalBytesMax = 256 * 1024 * 1024;

    private readonly ServerSettings _settings;
    private readonly IReplicationControl _replication;
    private readonly StoredResults _stored;
    private readonly WriteAuthority _authority;
    private readonly WriteCommandPropagator _propagation;

    /// <summary>The link whose transaction is open in the stream.</summary>
    private RouterLink? _open;

    /// <summary>The link of the running command, if its writes need a result.</summary>
    private RouterLink? _running;

    /// <summary>The link whose batch is running, so that its transaction may stay open for the next request.</summary>
    private RouterLink? _batch;

    private long _changesBefore;
    private bool _hasWritten;
    private bool _mustEnd;

    internal ResultRecorder(
        ServerSettings settings, IReplicationControl replication, StoredResults stored, WriteAuthority authority, WriteCommandPropagator propagation)
    {
        _settings = settings;
        _replication = replication;
        _stored = stored;
        _authority = authority;
        _propagation = propagation;
    }

    /// <summary>A replication offset that only a node with all results so far has reached; it may exceed the stream's end.</summary>
    public long RecordedOffset { get; internal set; }

    /// <summary>Whether a transaction is open, or may be opened by the running command.</summary>
    internal bool IsActive => _open is not null || _running is not null;

    /// <summary>
    /// Counts a request that has arrived on a link. Returns true if it is <c>CLIENT ROUTED ACK registration answered sent</c>, which must not be executed.
    /// It has no reply and leaves no trace in the session, because it precedes nearly every batch. The registration 0 asks to keep no more replies.
    /// </summary>
    public static bool TryTakeAcknowledgement(RouterLink link, in RequestArguments request)
    {
        if (request.Count != 6 || !request[2].SequenceEqual("ACK"u8) || !request[1].SequenceEqual("ROUTED"u8) || !request[0].SequenceEqual("CLIENT"u8))
        {
            link.Number++;
            link.RequestsSinceProof++;
            return false;
        }

        if (!DecimalNumber.TryParse(request[3], out long registration) || !DecimalNumber.TryParse(request[4], out long answered)
            || !DecimalNumber.TryParse(request[5], out long sent) || (link.RegistrationId != 0 && sent != link.Number))
        {
            throw new InvalidOperationException("A router counts its requests differently.");
        }

        if (registration != link.RegistrationId)
        {
            link.Unrecorded.Clear();
            (link.RegistrationId, link.Registration) = (registration, null);
        }

        (link.Number, link.Acknowledged) = (sent, answered);
        link.Unrecorded.DropThrough(answered);
        return true;
    }

    /// <summary>Lets the session's next requests share one transaction and one record, until <see cref="EndBatch"/>.</summary>
    public void BeginBatch(ClientSession session) => _batch = session.Link;

    /// <summary>Ends the open transaction. Call it before replies are sent, and at the end of each turn.</summary>
    public void EndBatch()
    {
        _batch = null;
        if (IsActive)
        {
            EndFailedCommand();
            EndTransaction();
        }
    }

    /// <summary>Called before a client's command runs, or a blocked one is served.</summary>
    internal void BeginCommand(ClientSession session, CommandRow row)
    {
        EndFailedCommand();
        RouterLink? link = session.Link;
        _mustEnd = row.Has(CommandFlags.RunsScript) || row.ChangesCatalog || !(row.HasRecordedResult || row.ReadsOnlyItsKeys);
        if (_mustEnd || _open != link)
        {
            EndTransaction();
        }

        if (row.Publishes && link is { RegistrationId: not 0 })
        {
            RecordEarlierReplies(link);
        }

        if (link is { RegistrationId: not 0 } && (row.HasRecordedResult || row == KnownCommands.Exec) && IsRegistered(link) && !_replication.IsReplica)
        {
            (_running, _changesBefore) = (link, _propagation.Changes);
        }
    }

    /// <summary>Called before writes are appended to the stream. Returns true if they are inside a link's transaction, and need no other.</summary>
    internal bool BeginWrite()
    {
        // Discarded writes get no result, which would also take the stream past the end of the file.
        if (_running is null || _propagation.IsDiscarding)
        {
            EndTransaction();
            return false;
        }

        if (_open is null)
        {
            _open = _running;
            _propagation.BeginResultTransaction();
        }

        return _hasWritten = true;
    }

    /// <summary>Called before a notice is sent to the replicas. Returns true if it is inside a link's transaction.</summary>
    internal bool BeginNotice()
    {
        if (!_hasWritten)
        {
            EndTransaction();
        }

        return _open is not null;
    }

    /// <summary>Called after a request has run, was refused or has blocked. Its reply, if any, begins at <paramref name="start"/> of the output.</summary>
    internal void EndRequest(ClientSession session, long start, bool isAnswered)
    {
        // A script that has turned propagation off has changed keys too.
        if (_running is not null && _propagation.Changes != _changesBefore)
        {
            BeginWrite();
        }

        // A request that waits for keys may have removed expired ones or created a consumer, which its repetition would do just the same.
        // A script that was undone may have entered the cache.
        bool beginsAgain = session.Blocked is BlockedOnKeys or BlockedOnRound or BlockedBySlotMove;
        if (session.Link is { RegistrationId: not 0 } link && (isAnswered || (_hasWritten && !beginsAgain)))
        {
            KeepReply(link, isAnswered && !session.IsClosing ? session.Output.Length - start : 0);
        }

        (_running, _hasWritten) = (null, false);
        if (_mustEnd || _open != _batch || _open?.Unrecorded.Bytes.Length >= RecordBytesMax)
        {
            EndTransaction();
        }
    }

    internal bool IsRegistered(RouterLink link) =>
        link.Registration is { IsRemoved: false } || (link.Registration = _stored.Find(link.RegistrationId)) is not null;

    /// <summary>
    /// Records the replies before a publication, which needs no result itself. A request that was repeated later could see what a subscriber has done since.
    /// </summary>
    private void RecordEarlierReplies(RouterLink link)
    {
        if (link.Unrecorded.Count > 0 && link.Unrecorded.Last > link.LastPublication && IsRegistered(link) && _authority.MaySendToReplicas)
        {
            (_open, link.LastWrite) = (link, link.Unrecorded.Last);
            _propagation.BeginResultTransaction();
            EndTransaction();
        }

        link.LastPublication = link.Number;
    }

    private void KeepReply(RouterLink link, long length)
    {
        long maxMemory = _settings.MaxMemory;
        long totalMax = maxMemory == 0 ? TotalBytesMax : Math.Clamp(maxMemory / 8, TotalBytesMin, TotalBytesMax);
        bool fits = length is > 0 and <= RecordedReplies.ReplyBytesMax && _stored.Bytes + length <= totalMax;
        link.Session.Output.CopyLast(link.Unrecorded.Add(link.Number, fits ? (int)length : 0));
        link.LastWrite = _hasWritten ? link.Number : link.LastWrite;
    }

    /// <summary>After an exception in a command: records that it may have had an effect.</summary>
    private void EndFailedCommand()
    {
        if (_running is { } link)
        {
            BeginWrite();
            KeepReply(link, length: 0);
            (_running, _hasWritten) = (null, false);
            EndTransaction();
        }
    }

    private void EndTransaction()
    {
        if (_open is not { } link)
        {
            return;
        }

        _open = null;
        ReadOnlySpan<byte> replies = link.Unrecorded.Through(link.LastWrite);
        var record = new LinkResultsRecord(link.Registration?.Id ?? 0, link.Id, link.Acknowledged, link.Unrecorded.First, replies);
        _propagation.EndResultTransaction(record);
        _stored.TryApply(record);
        link.Unrecorded.DropThrough(link.LastWrite);
        RecordedOffset = _replication.Offset;
    }
}
