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
/// The first write opens the transaction, and the following requests of the turn join it, also those of other links. It ends with one record of their replies
/// before anything else can see or extend the stream: a command without keys, a long script, a write without a result, an eviction, or the end of the turn.
/// <para>
/// So a reply may wait for an offset inside the transaction. That is as good as its end, because members only ever confirm whole transactions.
/// </para>
/// </remarks>
public sealed class ResultRecorder
{
    /// <summary>A transaction ends once its record has this many bytes of replies.</summary>
    private const int RecordBytesMax = 1024 * 1024;

    /// <summary>
    /// A link's next write records the unacknowledged replies to its reads too, and all other writes wait until the replicas have those. Beyond this many
    /// bytes, the write waits for the router to acknowledge them instead (<see cref="RouterLink.LastUnkeptRead"/>).
    /// </summary>
    private const int ReadBytesMax = 2 * RecordedReplies.ReplyBytesMax;

    // The limit for all results is an eighth of maxmemory, within these bounds.
    private const long TotalBytesMin = 8 * 1024 * 1024;
    private const long TotalBytesMax = 256 * 1024 * 1024;

    private readonly ServerSettings _settings;
    private readonly IReplicationControl _replication;
    private readonly StoredResults _stored;
    private readonly WriteAuthority _authority;
    private readonly WriteCommandPropagator _propagation;
    private readonly PackedResultsWriter _packed = new();
    private readonly OutputBuffer _record = new();

    /// <summary>The link that has written in the open transaction, and whose replies are not in its record yet.</summary>
    private RouterLink? _writer;

    /// <summary>The link of the running command, if its writes need a result.</summary>
    private RouterLink? _running;

    /// <summary>Whether links' batches are running, so that the transaction may stay open for the next request.</summary>
    private bool _mayStayOpen;

    private bool _isOpen;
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
    internal bool IsActive => _isOpen || _running is not null;

    /// <summary>Whether a request is a <c>CLIENT ROUTED ACK</c>; see <see cref="TryTakeAcknowledgement"/>.</summary>
    public static bool IsAcknowledgement(in RequestArguments request) =>
        request.Count == 6 && request[2].SequenceEqual("ACK"u8) && request[1].SequenceEqual("ROUTED"u8) && request[0].SequenceEqual("CLIENT"u8);

    /// <summary>
    /// Counts a request that has arrived on a link. Returns true if it is <c>CLIENT ROUTED ACK registration answered sent</c>, which must not be executed.
    /// It has no reply and leaves no trace in the session, because it precedes nearly every batch. The registration 0 asks to keep no more replies.
    /// </summary>
    public static bool TryTakeAcknowledgement(RouterLink link, in RequestArguments request)
    {
        if (!IsAcknowledgement(request))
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

    /// <summary>Lets the next requests share one transaction and one record, until <see cref="EndTurn"/>.</summary>
    public void BeginBatch(ClientSession session) => _mayStayOpen = session.Link is not null;

    /// <summary>Puts the batch's replies into the record. Call it before they are sent.</summary>
    public void EndBatch()
    {
        if (IsActive)
        {
            EndFailedCommand();
            RecordReplies();
        }
    }

    /// <summary>Ends the open transaction. Call it after a turn's last batch, before any other work.</summary>
    public void EndTurn()
    {
        _mayStayOpen = false;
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
        _mustEnd = !MayShareTransaction(row);
        if (_mustEnd)
        {
            EndTransaction();
        }
        else if (_writer != link)
        {
            RecordReplies();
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

    /// <summary>Called before each command, also inside a script or EXEC. There a publication is collected with the writes.</summary>
    internal void BeginCall(CommandRow row)
    {
        if (!MayShareTransaction(row) && !row.Publishes)
        {
            Isolate();
        }
    }

    /// <summary>Gives the running request a transaction of its own. A script or EXEC can still get one, because its writes are collected first.</summary>
    internal void Isolate()
    {
        _mustEnd = true;
        if (!_hasWritten)
        {
            EndTransaction();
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

        Join(_running);
        return _hasWritten = true;
    }

    /// <summary>Called before a notice is sent to the replicas. Returns true if it is inside a link's transaction.</summary>
    internal bool BeginNotice()
    {
        if (!_hasWritten)
        {
            EndTransaction();
        }

        return _isOpen;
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
        if (_mustEnd || !_mayStayOpen || _packed.Length + _writer?.Unrecorded.Bytes.Length >= RecordBytesMax)
        {
            EndTransaction();
        }
    }

    internal bool IsRegistered(RouterLink link) =>
        link.Registration is { IsRemoved: false } || (link.Registration = _stored.Find(link.RegistrationId)) is not null;

    /// <summary>Other commands may look at the stream or the files. A restore to just before a flush also drops the flush's whole transaction.</summary>
    private static bool MayShareTransaction(CommandRow row) =>
        (row.HasRecordedResult && row.Keys.Count > 0) || row.ReadsOnlyItsKeys || row == KnownCommands.Multi || row == KnownCommands.Exec;

    /// <summary>
    /// Records the replies before a publication, which needs no result itself. A request that was repeated later could see what a subscriber has done since.
    /// </summary>
    private void RecordEarlierReplies(RouterLink link)
    {
        if (link.Unrecorded.Count > 0 && link.Unrecorded.Last > link.LastPublication && IsRegistered(link) && _authority.MaySendToReplicas)
        {
            link.LastWrite = link.Unrecorded.Last;
            Join(link);
            EndTransaction();
        }

        link.LastPublication = link.Number;
    }

    private void KeepReply(RouterLink link, long length)
    {
        long maxMemory = _settings.MaxMemory;
        long totalMax = maxMemory == 0 ? TotalBytesMax : Math.Clamp(maxMemory / 8, TotalBytesMin, TotalBytesMax);
        bool isLargeRead = _running is null && (length > RecordedReplies.ReplyBytesMax || link.Unrecorded.Bytes.Length + length > ReadBytesMax);
        bool fits = length is > 0 and <= RecordedReplies.ReplyBytesMax && _stored.Bytes + length <= totalMax && !isLargeRead;

        // Only a router on a channel can repeat the writes that this holds back.
        link.LastUnkeptRead = isLargeRead && link.Session.Reply.MarksErrors ? link.Number : link.LastUnkeptRead;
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

    private void Join(RouterLink link)
    {
        _writer = link;
        if (!_isOpen)
        {
            _isOpen = true;
            _propagation.BeginResultTransaction();
        }
    }

    /// <summary>Moves the replies of <see cref="_writer"/> into the record.</summary>
    private void RecordReplies()
    {
        if (_writer is not { } link)
        {
            return;
        }

        _writer = null;
        ReadOnlySpan<byte> replies = link.Unrecorded.Through(link.LastWrite);
        var record = new LinkResultsRecord(link.Registration?.Id ?? 0, link.Id, link.Acknowledged, link.Unrecorded.First, replies);
        if (_replication.FeatureLevel >= FeatureLevels.PackedResults)
        {
            _packed.Add(record);
        }
        else
        {
            // The older record has room for one link.
            record.Write(_record);
            AppendRecord();
        }

        _stored.TryApply(record);
        link.Unrecorded.DropThrough(link.LastWrite);
    }

    private void EndTransaction()
    {
        RecordReplies();
        if (_isOpen)
        {
            _packed.MoveTo(_record);
            AppendRecord();
        }
    }

    private void AppendRecord()
    {
        _isOpen = false;
        _propagation.EndResultTransaction(_record);
        RecordedOffset = _replication.Offset;
    }
}
