using AkkaKv.Cluster.Catalog;
using AkkaKv.Commands;
using AkkaKv.Engine;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Host;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.DataNode.Catalog;

/// <summary>Proposes a master's <see cref="PendingCatalogWrites"/> when its quorum has them, and answers the requests that have made them.</summary>
/// <param name="context">The node's settings and services.</param>
/// <param name="engine">The node's engine.</param>
/// <param name="local">The node's catalog.</param>
/// <param name="changes">The queue that takes the proposals.</param>
/// <param name="readClusterId">Gives the id of the node's cluster.</param>
/// <param name="advance">Calls <see cref="Review"/> and advances the queue.</param>
internal sealed class PendingWriteProposal(
    DataNodeContext context, CommandEngine engine, LocalCatalog local, CatalogChangeQueue changes, Func<string> readClusterId, Action advance)
    : ICatalogChangeSource, IPendingWriteHost
{
    /// <summary>How long a reply waits, apart from the time that large writes take to travel.</summary>
    private const long ReplyMaxMs = 5_000;

    /// <summary>How often the quorum's offset is read while a reply waits for it.</summary>
    private const long PollEveryMs = 2;

    private const string Undecided = "UNKNOWNOUTCOME The request was executed, but the sentinels have not confirmed its change of the catalog in time";
    private const string Overtaken = "UNKNOWNOUTCOME The request was executed, but another change of the catalog has replaced a part of its own";
    private const string Refused = "UNKNOWNOUTCOME The request was executed, but the catalog has no room for its change";

    private readonly PendingValues _values = new(context, engine, local);
    private readonly List<(long Number, long Until, Action<string?> Answer)> _replies = [];

    /// <summary>A replication offset that includes the writes up to a number; null while the node does not lead its shard.</summary>
    private (long Number, long Offset)? _written;
    private long _plannedNumber;
    private long _lastTransactionNumber;
    private bool _isPolling;

    /// <inheritdoc/>
    public string ClusterId => readClusterId();

    /// <inheritdoc/>
    public long AppliedVersion => changes.HeldVersion - 1 ?? local.Current?.Version ?? 0;

    /// <inheritdoc/>
    public bool IsWanted => !Pending.IsEmpty && IsMaster && local.Current is not null && Pending.Open.Any();

    /// <inheritdoc/>
    /// <remarks>A master that is cut off from its replicas may still reach the sentinels. The change would then stand without the writes.</remarks>
    public MasterWritePermission Permission => IsConfirmed ? MasterWritePermission.Granted : MasterWritePermission.Awaited;

    private bool IsConfirmed => Leads && _written is var (number, offset) && number == Pending.LastNumber && engine.Replication.AnswerableOffset >= offset;

    private bool IsMaster => !engine.Replication.IsReplica && engine.Server.Loading is null;

    private bool Leads => IsMaster && engine.Replication is { IsFenced: false } and ({ QuorumGeneration: null } or { LeadsQuorum: true });

    private PendingCatalogWrites Pending => engine.PendingWrites;

    /// <summary>Whether a client's change must wait for a write. Later scripts do not count, or they could keep a revocation waiting for ever.</summary>
    /// <param name="lastNumber">The value of <see cref="PendingCatalogWrites.LastNumber"/> when the change arrived.</param>
    public bool Precedes(long lastNumber) => IsWanted && Pending.Open.Any(write => write.Number <= Math.Max(lastNumber, _lastTransactionNumber));

    /// <inheritdoc/>
    public string? FindRefusal(IEnumerable<CatalogWrite> writes) => changes.FindRefusal(
        Pending.Open.Select(pending => pending.Write).Concat(writes).Reverse().DistinctBy(write => write.Key));

    /// <inheritdoc/>
    public List<CatalogWrite> BeforeTransaction(List<CatalogWrite> planned)
    {
        List<CatalogWrite> needed = [.. planned.Where(local.IsNeeded).Select(write => write with { IsImplied = false })];
        needed.ForEach(write => _values.Remember(write.Key));
        return needed;
    }

    /// <inheritdoc/>
    public void OnAdded(bool isTransaction, Action<string?>? answer)
    {
        if (answer is not null)
        {
            var bytes = Pending.Open.Sum(pending => (long)(pending.Write.Value?.Length ?? 0));
            _replies.Add((Pending.LastNumber, context.MonotonicMs + ReplyMaxMs + CatalogResendPacer.TransferMs(bytes), answer));
        }

        _lastTransactionNumber = isTransaction ? Pending.LastNumber : _lastTransactionNumber;
        context.Later(0, advance);
    }

    /// <inheritdoc/>
    public List<(CatalogWrite Write, CatalogOrigin Origin)> Plan()
    {
        _plannedNumber = Pending.LastNumber;
        return [.. Pending.Open.Select(pending => (pending.Write with { Writer = Pending.WriterOf(pending) }, CatalogOrigin.Command))];
    }

    /// <inheritdoc/>
    public bool Finish(bool isAgreed, string? error)
    {
        if (isAgreed)
        {
            Answer(reply => reply.Number <= _plannedNumber, error: null);
        }
        else if (error == CatalogChangeQueue.NoRoom)
        {
            // Another change has taken the room since the request ran. Waiting would also hold up the changes that could make room.
            foreach (var pending in Pending.Open.ToList())
            {
                context.Log.Warning("The cluster's catalog is full, so a change of {0} is taken back. Make room, and repeat it", pending.Write.Key);
                Pending.Close(pending);
            }

            Answer(_ => true, Refused);
        }

        return false;
    }

    /// <summary>Removes the writes that are done, and ends overdue waits. Call it outside of any command, after the catalog is applied.</summary>
    public void Review()
    {
        if (Pending.IsEmpty && _replies.Count == 0 && _values.IsEmpty)
        {
            _written = null;
            return;
        }

        if (engine.Replication.IsReplica)
        {
            Pending.RemoveUnrecorded();
        }

        CompareWithCatalog();
        if (Leads && engine.Catalog.MayWrite(context.Machine.Clock.UnixMs()))
        {
            Pending.RemoveClosed();
        }

        _written = !Leads ? null : _written?.Number == Pending.LastNumber ? _written : (Pending.LastNumber, engine.Replication.Offset);

        // A lapsed lease shows that the sentinels are out of reach, and a router's other requests may wait behind the reply.
        var givesUp = !IsMaster || engine.Catalog.Host!.IsIsolated;
        Answer(reply => givesUp || context.MonotonicMs >= reply.Until, Undecided);
        if (_replies.Count > 0 && IsWanted && !IsConfirmed && !_isPolling)
        {
            _isPolling = true;
            context.Later(PollEveryMs, () =>
            {
                _isPolling = false;
                advance();
            });
        }
    }

    /// <summary>Closes the writes that need no proposal, and gives a master the users and settings of the others.</summary>
    public void CompareWithCatalog()
    {
        if (changes.HeldVersion is not null)
        {
            return;
        }

        foreach (var pending in Pending.Open.Where(pending => local.Current is { } catalog && !IsDue(pending, catalog)).ToList())
        {
            Pending.Close(pending);
            if (local.Find(pending.Write.Key)?.Value != pending.Write.Value)
            {
                Answer(reply => reply.Number <= pending.Number, Overtaken);
            }
        }

        // Another change may have brought the same values.
        Answer(_ => IsMaster && !Pending.Open.Any(), error: null);
        _values.Review(IsMaster);
    }

    /// <summary>Whether the catalog lacks a write, and has no later change of its entry. A successor may find a write long after it was agreed.</summary>
    private bool IsDue(PendingWrite pending, ClusterCatalog catalog)
    {
        var key = pending.Write.Key;
        if (ClusterIds.Conflict(Pending.ClusterId, catalog.ClusterId)
            || (!pending.IsRecorded && !changes.IsProposing && local.Find(key)?.Value == pending.Write.Value))
        {
            return false;
        }

        // The deletion of a user removes the entry of its passwords, so only its own entry shows when that was.
        if ((local.Find(key) ?? (key.Kind == CatalogKind.Passwords ? local.Find(key with { Kind = CatalogKind.User }) : null)) is not { } entry)
        {
            return !pending.Write.IsRemoval || pending.BaseVersion > catalog.Version || key.Kind == CatalogKind.Passwords;
        }

        return entry.Version <= pending.BaseVersion || Pending.Follows(pending, entry.Writer);
    }

    /// <summary>Answers in another turn, because the client's next requests run at once.</summary>
    private void Answer(Predicate<(long Number, long Until, Action<string?> Answer)> isChosen, string? error)
    {
        _replies.FindAll(isChosen).ForEach(reply => context.Later(0, () => reply.Answer(error)));
        _replies.RemoveAll(isChosen);
    }
}
