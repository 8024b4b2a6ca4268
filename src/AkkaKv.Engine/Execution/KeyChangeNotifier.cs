using System.Runtime.CompilerServices;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;

namespace AkkaKv.Engine.Execution;

/// <summary>Reports changed keys to the requests that depend on them (WATCH, blocked clients, MIGRATE) and to each <see cref="IKeyObserver"/>.</summary>
public sealed class KeyChangeNotifier(CommandEngine engine)
{
    private IKeyObserver[] _observers = [];
    private IKeyObserver[] _watching = [];
    private bool _needsCatchUp;
    private KeyspaceEvents _watchedEvents;

    /// <summary>
    /// Whether the keyspace events of <see cref="AnnounceOverwrite"/> are enabled. If so, a command that replaces a key must first find out what the key held.
    /// </summary>
    internal bool AnnouncesOverwrites => (engine.Settings.NotifyKeyspaceEvents & (KeyspaceEvents.Overwritten | KeyspaceEvents.TypeChanged)) != 0;

    /// <summary>Adds an observer. Observers are notified in the order in which they were added.</summary>
    internal void Register(IKeyObserver observer)
    {
        _observers = [.. _observers, observer];
        Refresh();
    }

    /// <summary>Reads <see cref="IKeyObserver.IsWatching"/> of all observers again.</summary>
    internal void Refresh() => _watching = Array.FindAll(_observers, static observer => observer.IsWatching);

    /// <summary>Records that an observer has work for the next <see cref="CatchUp"/>.</summary>
    internal void RequestCatchUp() => _needsCatchUp = true;

    /// <summary>Lets the observers read the changed keys. Must not be called while a command is in the middle of modifying a value.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal void CatchUp(long nowMs)
    {
        if (_needsCatchUp)
        {
            CatchUpAll(nowMs);
        }
    }

    /// <summary>Notifies watchers, blocked clients and observers that a key was changed or removed. The session is null for expiry and eviction.</summary>
    internal void KeyChanged(ClientSession? by, Database database, ReadOnlySpan<byte> key)
    {
        engine.Unconfirmed?.KeyChanged(database.Index, key);
        engine.WatchedKeys.Touch(database, key);
        engine.CrossShard.Copies?.Touched.Add(KeyCopies.IdOf(database.Index, key));
        engine.MigratingKeys.Touch(database, key);
        engine.AwaitedKeys.Signal(database, key);
        if (by is not null && engine.Replication.IsReplica)
        {
            engine.Expiry.WritableReplicaExpiry.KeyChanged(by, database, key);
        }

        foreach (IKeyObserver observer in _watching)
        {
            observer.KeyChanged(by, database, key);
        }
    }

    /// <inheritdoc cref="IKeyObserver.KeyMayHaveChanged"/>
    internal void KeyMayHaveChanged(ReadOnlySpan<byte> key)
    {
        foreach (IKeyObserver observer in _observers)
        {
            observer.KeyMayHaveChanged(key);
        }
    }

    /// <summary>Reports that all keys of a database are about to be removed, or exchanged for those of <paramref name="replacement"/>.</summary>
    internal void AllKeysChanged(Database database, Database? replacement, long nowMs)
    {
        engine.Unconfirmed?.AllKeysChanged();
        engine.WatchedKeys.TouchAll(database, replacement, nowMs);
        engine.MigratingKeys.TouchAll(database);

        // A SWAPDB could carry keys past the scan, which therefore begins again.
        engine.Placement.Scan = null;
        foreach (IKeyObserver observer in _observers)
        {
            observer.AllKeysChanged(database);
        }
    }

    /// <summary>Applies notify-keyspace-events: turns on or off the events for new keys and for keys replaced by a STORE command.</summary>
    internal void WatchNewKeys()
    {
        KeyspaceEvents events = engine.Settings.NotifyKeyspaceEvents & (KeyspaceEvents.NewKey | KeyspaceEvents.Overwritten | KeyspaceEvents.TypeChanged);
        if (events == _watchedEvents)
        {
            return;
        }

        _watchedEvents = events;
        bool isWanted = (events & KeyspaceEvents.NewKey) != 0;
        for (int i = 0; i < engine.Store.DatabaseCount; i++)
        {
            engine.Store[i].KeyAdded -= AnnounceNewKey;
            if (isWanted)
            {
                engine.Store[i].KeyAdded += AnnounceNewKey;
            }

            engine.Store[i].KeyReplaced -= AnnounceOverwrite;
            if (AnnouncesOverwrites)
            {
                engine.Store[i].KeyReplaced += AnnounceOverwrite;
            }
        }
    }

    /// <summary>Publishes <c>overwritten</c> and <c>type_changed</c> for a key whose value, of type <paramref name="before"/>, was just replaced.</summary>
    internal void AnnounceOverwrite(Database database, ReadOnlySpan<byte> key, DataType before)
    {
        KeyspaceEvents wanted = engine.Settings.NotifyKeyspaceEvents;
        if ((wanted & KeyspaceEvents.Overwritten) != 0)
        {
            engine.PubSub.PublishKeyspaceEvent(wanted, "overwritten"u8, key, database.Index);
        }

        if ((wanted & KeyspaceEvents.TypeChanged) != 0 && database.Find(key).Type != before)
        {
            engine.PubSub.PublishKeyspaceEvent(wanted, "type_changed"u8, key, database.Index);
        }
    }

    private void CatchUpAll(long nowMs)
    {
        foreach (IKeyObserver observer in _observers)
        {
            observer.CatchUp(nowMs);
        }

        _needsCatchUp = false;
    }

    private void AnnounceNewKey(Database database, ReadOnlySpan<byte> key) =>
        engine.PubSub.PublishKeyspaceEvent(engine.Settings.NotifyKeyspaceEvents, "new"u8, key, database.Index);

    /// <summary>Reports that the whole data set is about to be replaced by a full resynchronisation. Called outside of any command.</summary>
    public void DataReplaced(long nowMs)
    {
        for (int i = 0; i < engine.Store.DatabaseCount; i++)
        {
            AllKeysChanged(engine.Store[i], replacement: null, nowMs);
        }

        engine.Expiry.WritableReplicaExpiry.Clear();
        engine.ForeignKeys.DeletionTracker.Forget();
        engine.ForeignKeys.RequestRecheck();
        engine.Tracking.InvalidateAll();
    }

    /// <summary>Serves sessions blocked on keys after a full resynchronisation has been loaded.</summary>
    public void DataLoaded(long nowMs)
    {
        for (int i = 0; i < engine.Store.DatabaseCount; i++)
        {
            engine.AwaitedKeys.SignalAll(engine.Store[i]);
        }

        engine.ServeAwaitedKeys(nowMs);
        engine.Waiting.ResumeReady(nowMs);
    }
}
