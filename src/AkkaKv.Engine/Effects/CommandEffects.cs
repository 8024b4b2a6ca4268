using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Channels;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Migrations;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Propagation;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Tracking;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.Effects;

/// <summary>
/// The one door through which a change becomes known outside the store: propagation, keyspace events, messages, invalidations, WATCH, wake-ups, feeds and
/// index updates. Commands use it, and so do expiry, eviction and the other work between them.
/// </summary>
/// <remarks>
/// It hands out no receiver of effects, so whatever must see, delay or drop all effects needs to change only this class. <see cref="BeginGroup"/> and
/// <see cref="EndGroup"/> enclose those of a transaction or script. Within a group, propagated commands are collected. All other effects are passed on at once,
/// except from <see cref="BeginTentative"/> until <see cref="Commit"/>.
/// </remarks>
internal sealed class CommandEffects(
    KeyValueStore store, ServerSettings settings, IServerControl server, IReplicationControl replication, MigratingKeys migratingKeys, RunningRequest running,
    WriteCommandPropagator propagation, KeyObservers observers, PubSubHub pubSub, TrackingTable trackingTable, WatchedKeys watchedKeys,
    BlockingKeyWaitQueues awaitedKeys, WritableReplicaKeyExpiry replicaExpiry, FedChanges fedChanges)
{
    private readonly HeldEffects _held = new();
    private readonly List<StreamRecord> _heldRecords = [];
    private readonly List<Action> _heldSteps = [];

    /// <summary>How many of the held effects there were at the last <see cref="ShowTentativeChanges"/>.</summary>
    private int _shownCount;
    private PropagationMark _mark;
    private int _fedMark;
    private KeyspaceEvents _watchedEvents;

    /// <summary>Whether the changes that are made now can still be undone.</summary>
    public bool IsTentative { get; private set; }

    /// <summary>The changes that a majority does not have yet; null without a quorum.</summary>
    public UnconfirmedChanges? Unconfirmed { get; set; }

    /// <summary>
    /// Whether the keyspace events of <see cref="AnnounceOverwrite"/> are enabled. If so, a command that replaces a key must first find out what the key held.
    /// </summary>
    public bool AnnouncesOverwrites => (settings.NotifyKeyspaceEvents & (KeyspaceEvents.Overwritten | KeyspaceEvents.TypeChanged)) != 0;

    /// <summary>Whether <see cref="NotifyFields"/> has listeners, so that the names of changed fields must be collected.</summary>
    public bool WantsFieldEvents => pubSub.WantsFieldEvents(settings.NotifyKeyspaceEvents);

    /// <inheritdoc cref="WriteCommandPropagator.Changes"/>
    public long Changes => propagation.Changes;

    /// <inheritdoc cref="WriteCommandPropagator.SelectedDatabase"/>
    public int SelectedDatabase => propagation.SelectedDatabase;

    /// <inheritdoc cref="WriteCommandPropagator.IsEnabled"/>
    public bool IsPropagating => propagation.IsEnabled;

    /// <inheritdoc cref="WriteCommandPropagator.HasStreamConsumers"/>
    public bool HasConsumers => propagation.HasStreamConsumers;

    /// <inheritdoc cref="WriteCommandPropagator.IsInGroup"/>
    public bool IsInGroup => propagation.IsInGroup;

    /// <inheritdoc cref="WriteCommandPropagator.IsDiscarding"/>
    public bool IsDiscarding => propagation.IsDiscarding;

    /// <inheritdoc cref="WriteCommandPropagator.IsSuspended"/>
    public bool IsPropagationSuspended { get => propagation.IsSuspended; set => propagation.IsSuspended = value; }

    /// <summary>A step that <see cref="EndGroup"/> takes once, so that what it propagates is in one transaction with the group's writes.</summary>
    public Action? BeforeGroupEnds { get; set; }

    /// <inheritdoc cref="WriteCommandPropagator.BeginGroup"/>
    public bool BeginGroup() => propagation.BeginGroup();

    public void EndGroup()
    {
        if (BeforeGroupEnds is { } step)
        {
            BeforeGroupEnds = null;
            step();
        }

        if (fedChanges.Count == 0)
        {
            propagation.EndGroup();
        }
        else
        {
            EndGroupWithFeeds(server.UnixMs);
        }
    }

    /// <summary>Holds back all effects of the next changes, and lets the store record them. Commit them or roll them back before the group ends.</summary>
    public void BeginTentative()
    {
        store.Undo.Begin();
        (_shownCount, _fedMark) = (0, fedChanges.Count);
        (IsTentative, _mark) = (true, propagation.Mark);
    }

    /// <summary>Keeps the tentative changes, and passes their effects on as those of a client's request.</summary>
    public void Commit(ClientSession client, long nowMs)
    {
        ClientSession? outer = trackingTable.Current;
        (IsTentative, trackingTable.Current) = (false, client);
        try
        {
            store.Undo.Commit();
            _heldSteps.ForEach(static step => step());
            foreach (ref readonly HeldEffect effect in CollectionsMarshal.AsSpan(_held.All))
            {
                Release(effect);
            }

            observers.CatchUp(nowMs);
        }
        finally
        {
            trackingTable.Current = outer;
            _held.Clear();
            _heldRecords.Clear();
            _heldSteps.Clear();
        }
    }

    /// <summary>Takes the tentative changes back, and drops their effects.</summary>
    public void RollBack()
    {
        // If the store fails, nothing is left to propagate. The events for the keys that it puts back are dropped with the others.
        propagation.RollBackTo(_mark);
        store.Undo.RollBack();
        fedChanges.RollBackTo(_fedMark);
        if (_shownCount > 0)
        {
            ReportHeldKeys(first: 0, withCopies: true);
            observers.CatchUp(server.UnixMs);
        }

        _heldSteps.Clear();
        _held.Clear();
        IsTentative = false;

        // These describe what stays, such as a script that has entered the cache.
        _heldRecords.ForEach(propagation.AddRecord);
        _heldRecords.Clear();
    }

    /// <summary>Takes a step that cannot be undone: at once, or at the commit of tentative changes, before their other effects.</summary>
    public void WhenCommitted(Action step)
    {
        if (IsTentative)
        {
            _heldSteps.Add(step);
        }
        else
        {
            step();
        }
    }

    /// <summary>Queues the tentatively changed keys for the indexes, because a search of the same run must find them. A rollback indexes them again.</summary>
    public void ShowTentativeChanges()
    {
        // The last entry also stands for later changes of its key.
        ReportHeldKeys(Math.Max(_shownCount - 1, 0), withCopies: false);
        _shownCount = _held.All.Count;
    }

    public void BeginCommand() => propagation.BeginCommand();

    /// <inheritdoc cref="WriteCommandPropagator.EndCommand"/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void EndCommand(ClientSession session, CommandRow row, in RequestArguments request, int database, bool changed, long nowMs)
    {
        if (fedChanges.Count == 0)
        {
            propagation.EndCommand(row, request, database, changed);
        }
        else
        {
            EndCommandWithFeeds(session, row, request, database, changed, nowMs);
        }
    }

    /// <inheritdoc cref="WriteCommandPropagator.Abandon"/>
    public bool AbandonCommand() => propagation.Abandon();

    /// <inheritdoc cref="WriteCommandPropagator.Flush"/>
    public void Flush()
    {
        if (fedChanges.Count > 0 && propagation.BeginGroup())
        {
            EndGroupWithFeeds(server.UnixMs);
        }

        propagation.Flush();
    }

    public void CountChanges(long count) => propagation.Changes += count;

    /// <inheritdoc cref="WriteCommandPropagator.Add(int, int)"/>
    public void Propagate(int database, int argumentCount) => propagation.Add(database, argumentCount);

    /// <inheritdoc cref="WriteCommandPropagator.AddRemoval"/>
    public void PropagateRemoval(int database, int argumentCount) => propagation.AddRemoval(database, argumentCount);

    public void PropagateArgument(ReadOnlySpan<byte> argument) => propagation.AddArgument(argument);

    public void PropagateArgument(long argument) => propagation.AddArgument(argument);

    /// <inheritdoc cref="WriteCommandPropagator.AddEncoded"/>
    public void PropagateEncoded(ReadOnlySpan<byte> arguments) => propagation.AddEncoded(arguments);

    /// <inheritdoc cref="WriteCommandPropagator.AddRecord(StreamRecord)"/>
    public void PropagateRecord(StreamRecord record)
    {
        propagation.AddRecord(record);
        if (IsTentative)
        {
            _heldRecords.Add(record);
        }
    }

    /// <summary>Propagates entries of an outbox. They are made only when their changes are certain, so no rollback has to keep them.</summary>
    public void PropagateRecord(in FeedEntriesRecord record) => propagation.AddRecord(record);

    /// <inheritdoc cref="WriteCommandPropagator.Suppress"/>
    public void PropagateNothing() => propagation.Suppress();

    /// <inheritdoc cref="WriteCommandPropagator.Force"/>
    public void PropagateVerbatim() => propagation.Force();

    /// <inheritdoc cref="WriteCommandPropagator.ForceToReplicas"/>
    public void PropagateToReplicas() => propagation.ForceToReplicas();

    /// <inheritdoc cref="WriteCommandPropagator.SendSeparately"/>
    public void PropagateSeparately() => propagation.SendSeparately();

    /// <inheritdoc cref="WriteCommandPropagator.RewriteAsDecimal"/>
    public void PropagateAsDecimal(int index, double value) => propagation.RewriteAsDecimal(index, value);

    /// <inheritdoc cref="WriteCommandPropagator.SendToReplicas(in RequestArguments)"/>
    public void SendToReplicas(in RequestArguments request) => propagation.SendToReplicas(request);

    /// <inheritdoc cref="WriteCommandPropagator.SendToReplicas(StreamRecord)"/>
    public void SendToReplicas(StreamRecord notice) => propagation.SendToReplicas(notice);

    /// <summary>Notifies watchers, blocked clients and observers that a key was changed or removed. The session is null for expiry and eviction.</summary>
    public void KeyChanged(ClientSession? by, Database database, ReadOnlySpan<byte> key)
    {
        Unconfirmed?.KeyChanged(database.Index, key);
        running.Copies?.Touched.Add(KeyCopies.IdOf(database.Index, key));
        if (settings.Feeds.MayCover(key) && by is not null)
        {
            fedChanges.NoteChange(database, key);
        }

        if (IsTentative)
        {
            _held.AddKeyChange(by, database, key);
        }
        else
        {
            AnnounceChange(by, database, key);
        }
    }

    /// <summary>Reports that a key is about to expire or be evicted, while feeds can still read its value. The usual reports follow its removal.</summary>
    public void BeforeRemoval(ReadOnlySpan<byte> name, ReadOnlySpan<byte> key, Database database)
    {
        if (settings.Feeds.MayCover(key))
        {
            fedChanges.NoteRemoval(name, key, database);
        }
    }

    /// <summary>Tells the feeds of a database that a command flushes or swaps it.</summary>
    public void NotifyFeeds(ReadOnlySpan<byte> name, Database database) => fedChanges.NoteWholeDatabase(name, database);

    /// <inheritdoc cref="FedChanges.NoteEventOfCopy"/>
    public void NotifyFeedsOfCopy(ReadOnlySpan<byte> name, ReadOnlySpan<byte> key, Database database) => fedChanges.NoteEventOfCopy(name, key, database);

    /// <summary>Reports that all keys of a database are about to be removed, or exchanged for those of <paramref name="replacement"/>.</summary>
    public void AllKeysChanged(Database database, Database? replacement, long nowMs)
    {
        Unconfirmed?.AllKeysChanged();
        watchedKeys.TouchAll(database, replacement, nowMs);
        migratingKeys.TouchAll(database);
        observers.AllKeysChanged(database);
    }

    /// <inheritdoc cref="IKeyObserver.KeyMayHaveChanged"/>
    public void KeyMayHaveChanged(ReadOnlySpan<byte> key) => observers.KeyMayHaveChanged(key);

    /// <inheritdoc cref="KeyObservers.CatchUp"/>
    public void UpdateObservers(long nowMs)
    {
        // A key can be queued without a held effect, for example by a command that ran out of memory. No index may read its tentative value.
        if (!IsTentative)
        {
            observers.CatchUp(nowMs);
        }
    }

    /// <summary>Lets the clients that are blocked on a key look at it again, although it was not reported as changed.</summary>
    public void Wake(Database database, ReadOnlySpan<byte> key)
    {
        if (IsTentative)
        {
            _held.Add(HeldEffectKind.Wake, key, database: database);
        }
        else
        {
            awaitedKeys.Signal(database, key);
        }
    }

    /// <inheritdoc cref="BlockingKeyWaitQueues.SignalAll"/>
    public void WakeAll(Database database) => awaitedKeys.SignalAll(database);

    /// <inheritdoc cref="TrackingTable.InvalidateAll"/>
    public void InvalidateAll() => trackingTable.InvalidateAll();

    /// <inheritdoc cref="TrackingTable.InvalidateFor"/>
    public void InvalidateFor(ClientSession session, IEnumerable<byte[]> keys) => trackingTable.InvalidateFor(session, keys);

    /// <inheritdoc cref="TrackingTable.TryInvalidateRedirected"/>
    public bool TryInvalidateRedirected(ClientSession session) => trackingTable.TryInvalidateRedirected(session);

    /// <summary>Sends a message to this node's subscribers, and returns their number.</summary>
    public long Publish(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> message)
    {
        if (!IsTentative)
        {
            return pubSub.Publish(channel, message);
        }

        _held.Add(HeldEffectKind.Message, channel, message);
        return pubSub.CountReceivers(channel);
    }

    /// <inheritdoc cref="PubSubHub.PublishToShard"/>
    public long PublishToShard(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> message)
    {
        if (!IsTentative)
        {
            return pubSub.PublishToShard(channel, message);
        }

        _held.Add(HeldEffectKind.ShardMessage, channel, message);
        return pubSub.CountShardListeners(channel);
    }

    /// <inheritdoc cref="IServerControl.PublishElsewhere"/>
    public void PublishElsewhere(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> message)
    {
        if (IsTentative)
        {
            _held.Add(HeldEffectKind.MessageElsewhere, channel, message);
        }
        else
        {
            server.PublishElsewhere(channel, message);
        }
    }

    /// <summary>Publishes a keyspace event if its class is enabled, and tells the feeds of its key; otherwise costs two comparisons.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Notify(KeyspaceEvents kind, ReadOnlySpan<byte> name, ReadOnlySpan<byte> key, Database database)
    {
        if ((settings.NotifyKeyspaceEvents & kind) != 0)
        {
            PublishEvent(name, key, database);
        }

        if (settings.Feeds.MayCover(key))
        {
            fedChanges.NoteEvent(kind, name, key, database);
        }
    }

    /// <summary>Publishes a keyspace event whose class is known to be enabled.</summary>
    public void PublishEvent(ReadOnlySpan<byte> name, ReadOnlySpan<byte> key, Database database)
    {
        if (IsTentative)
        {
            running.Copies?.NoteEvent(database.Index, key, name);
            _held.Add(HeldEffectKind.Event, key, name, database);
        }
        else if (!running.WritesCopyBack || name.SequenceEqual("expired"u8))
        {
            pubSub.PublishKeyspaceEvent(settings.NotifyKeyspaceEvents, name, key, database.Index);
        }
    }

    /// <summary>Publishes an event that names fields of a hash. Call it only if <see cref="WantsFieldEvents"/>.</summary>
    public void NotifyFields(ReadOnlySpan<byte> name, ReadOnlySpan<byte> key, List<byte[]> fields, Database database)
    {
        if (IsTentative)
        {
            _held.Add(HeldEffectKind.FieldEvent, key, name, database, fields: [.. fields]);
        }
        else
        {
            pubSub.PublishFieldEvent(settings.NotifyKeyspaceEvents, name, key, fields, database.Index);
        }
    }

    /// <summary>Publishes <c>overwritten</c> and <c>type_changed</c> for a key whose value, of type <paramref name="before"/>, was just replaced.</summary>
    public void AnnounceOverwrite(Database database, ReadOnlySpan<byte> key, DataType before)
    {
        KeyspaceEvents wanted = settings.NotifyKeyspaceEvents;
        if ((wanted & KeyspaceEvents.Overwritten) != 0)
        {
            PublishEvent("overwritten"u8, key, database);
        }

        if ((wanted & KeyspaceEvents.TypeChanged) != 0 && database.Find(key).Type != before)
        {
            PublishEvent("type_changed"u8, key, database);
        }
    }

    /// <summary>Applies notify-keyspace-events: turns on or off the events for new keys and for keys replaced by a STORE command.</summary>
    public void WatchNewKeys()
    {
        KeyspaceEvents events = settings.NotifyKeyspaceEvents & (KeyspaceEvents.NewKey | KeyspaceEvents.Overwritten | KeyspaceEvents.TypeChanged);
        if (events == _watchedEvents)
        {
            return;
        }

        _watchedEvents = events;
        bool isWanted = (events & KeyspaceEvents.NewKey) != 0;
        for (int i = 0; i < store.DatabaseCount; i++)
        {
            store[i].KeyAdded -= AnnounceNewKey;
            if (isWanted)
            {
                store[i].KeyAdded += AnnounceNewKey;
            }

            store[i].KeyReplaced -= AnnounceOverwrite;
            if (AnnouncesOverwrites)
            {
                store[i].KeyReplaced += AnnounceOverwrite;
            }
        }
    }

    private void EndCommandWithFeeds(ClientSession session, CommandRow row, in RequestArguments request, int database, bool changed, long nowMs)
    {
        bool isOutermost = propagation.BeginGroup();
        try
        {
            propagation.EndCommand(row, request, database, changed);
            fedChanges.Complete(running.ScriptCaller ?? session, row);
        }
        finally
        {
            if (isOutermost)
            {
                EndGroupWithFeeds(nowMs);
            }
        }
    }

    private void EndGroupWithFeeds(long nowMs)
    {
        try
        {
            if (!IsTentative)
            {
                propagation.SendTogether();
                fedChanges.Write(nowMs);
            }
        }
        finally
        {
            propagation.EndGroup();
        }
    }

    private void ReportHeldKeys(int first, bool withCopies)
    {
        for (int i = first; i < _held.All.Count; i++)
        {
            if (_held.All[i] is { Kind: HeldEffectKind.KeyChanged, Database.Index: 0 } change && (withCopies || !KeyCopies.IsCopy(change.Subject.Span)))
            {
                observers.KeyMayHaveChanged(change.Subject.Span);
            }
        }
    }

    private void AnnounceNewKey(Database database, ReadOnlySpan<byte> key) => PublishEvent("new"u8, key, database);

    private void AnnounceChange(ClientSession? by, Database database, ReadOnlySpan<byte> key)
    {
        watchedKeys.Touch(database, key);
        migratingKeys.Touch(database, key);
        awaitedKeys.Signal(database, key);
        if (by is not null && replication.IsReplica)
        {
            replicaExpiry.KeyChanged(by, database, key);
        }

        observers.KeyChanged(by, database, key);
    }

    private void Release(in HeldEffect effect)
    {
        ReadOnlySpan<byte> subject = effect.Subject.Span, text = effect.Text.Span;
        switch (effect.Kind)
        {
            case HeldEffectKind.KeyChanged:
                AnnounceChange(effect.By, effect.Database!, subject);
                break;
            case HeldEffectKind.Wake:
                Wake(effect.Database!, subject);
                break;
            case HeldEffectKind.Event:
                PublishEvent(text, subject, effect.Database!);
                break;
            case HeldEffectKind.FieldEvent:
                NotifyFields(text, subject, effect.Fields!, effect.Database!);
                break;
            case HeldEffectKind.Message:
                Publish(subject, text);
                break;
            case HeldEffectKind.ShardMessage:
                PublishToShard(subject, text);
                break;
            case HeldEffectKind.MessageElsewhere:
                PublishElsewhere(subject, text);
                break;
        }
    }
}
