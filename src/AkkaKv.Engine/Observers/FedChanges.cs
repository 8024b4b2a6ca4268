using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Observers;

/// <summary>Collects the changes of the running request that feeds report, until they are certain and can be replicated together with their entries.</summary>
/// <remarks>
/// A handler may raise an event while its value is unfinished. So the changes of a command are only noted, and are completed when it ends. Only a master
/// collects anything: replicas, files and the targets of moves get the entries as ordinary writes.
/// </remarks>
internal sealed class FedChanges(KeyValueStore store, ServerSettings settings, IServerControl server, IReplicationControl replication, RunningRequest running)
{
    private const int KeptCapacityMax = 1024;

    private readonly List<FedChange> _changes = [];
    private int _completedCount;

    /// <summary>Whether the running command has raised an event that was noted.</summary>
    private bool _hasEvent;

    public IFeedWriter Writer { get; set; } = null!;

    public IFedModuleValues? ModuleValues { get; set; }

    public FeedWords Words { get; } = new();

    public int Count => _changes.Count;

    private bool IsCollecting => !replication.IsReplica && server.Loading is null;

    public FedChange this[int index] => _changes[index];

    /// <summary>Notes a keyspace event, whether or not its class is published.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public void NoteEvent(KeyspaceEvents kind, ReadOnlySpan<byte> name, ReadOnlySpan<byte> key, Database database)
    {
        if ((kind & (KeyspaceEvents.Expired | KeyspaceEvents.Evicted | KeyspaceEvents.KeyMiss)) != 0)
        {
            return;
        }

        // Most handlers report the change of a key, and then name it.
        if (EndsWithUnnamed(database, key))
        {
            ref FedChange last = ref CollectionsMarshal.AsSpan(_changes)[^1];
            (last.Kind, last.Event, _hasEvent) = (FedChangeKind.Event, Words.Add(name), true);
        }
        else if (Covers(database, key))
        {
            _hasEvent = true;
            Add(FedChangeKind.Event, database.Index, key, name);
        }
        else if (key.SequenceEqual(InternalKeys.FirstRestoreKey) && name.SequenceEqual("del"u8) && IsCollecting)
        {
            Add(FedChangeKind.Notice, database.Index, key: default, "restore"u8);
        }
        else if (key.SequenceEqual(InternalKeys.FirstCopyKey) && name.SequenceEqual("del"u8) && IsCollecting
            && settings.Role is { Kind: StandbyRoleKind.Primary, Start.Length: 0 })
        {
            // Every promotion ends with the removal of this marker. Only a switch, which has a start, is sure to have all entries.
            Add(FedChangeKind.Notice, database.Index, key: default, "gap"u8);
        }
    }

    /// <summary>Notes that a command has changed a key.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public void NoteChange(Database database, ReadOnlySpan<byte> key)
    {
        if (!_hasEvent && !EndsWithUnnamed(database, key) && Covers(database, key))
        {
            _changes.Add(new FedChange { Kind = FedChangeKind.Unnamed, Database = database.Index, Key = Words.Add(key) });
        }
    }

    /// <summary>Notes that a key is about to expire or be evicted, with its last value.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public void NoteRemoval(ReadOnlySpan<byte> name, ReadOnlySpan<byte> key, Database database)
    {
        if (settings.Feeds.Cover(database.Index, key) && IsCollecting)
        {
            Add(FedChangeKind.Removal, database.Index, key, name);
            ReadValue(ref CollectionsMarshal.AsSpan(_changes)[^1]);
        }
    }

    /// <summary>Notes a flush or a swap.</summary>
    public void NoteWholeDatabase(ReadOnlySpan<byte> name, Database database)
    {
        if (settings.Feeds.Count > 0 && IsCollecting)
        {
            _hasEvent = true;
            Add(FedChangeKind.WholeDatabase, database.Index, key: default, name);
        }
    }

    /// <summary>Notes an event that a key's copy has had at another shard. Call it after the copy was written back.</summary>
    public void NoteEventOfCopy(ReadOnlySpan<byte> name, ReadOnlySpan<byte> key, Database database)
    {
        if (Covers(database, key))
        {
            Add(FedChangeKind.Event, database.Index, key, name);
            Complete(by: null, row: null);
        }
    }

    /// <summary>Completes the changes since the last call, which a command has made unless the arguments are null.</summary>
    public void Complete(ClientSession? by, CommandRow? row)
    {
        // These sessions replay another server's writes, and with them its feeds' streams.
        bool isReplay = by is { Kind: SessionKind.Master } or { Import: not null } or { IsBackupTool: true };
        foreach (ref FedChange change in CollectionsMarshal.AsSpan(_changes)[_completedCount..])
        {
            if (change.Kind is FedChangeKind.Removal or FedChangeKind.Notice)
            {
                continue;
            }

            if (change.Kind == FedChangeKind.WholeDatabase && by is { IsBackupTool: true })
            {
                change.Kind = FedChangeKind.Replacement;
            }
            else if (isReplay || (change.Kind == FedChangeKind.Unnamed && (_hasEvent || row is null)))
            {
                change.Kind = FedChangeKind.Dismissed;
            }
            else if (change.Kind != FedChangeKind.WholeDatabase)
            {
                CompleteChangeOfKey(ref change, row);
            }
        }

        (_completedCount, _hasEvent) = (Count, false);
    }

    /// <summary>Forgets the changes that were undone, and keeps the first ones.</summary>
    public void RollBackTo(int count)
    {
        if (count == 0)
        {
            Clear();
        }
        else if (count < Count)
        {
            _changes.RemoveRange(count, Count - count);
            (_completedCount, _hasEvent) = (Math.Min(_completedCount, count), false);
        }
    }

    /// <inheritdoc cref="IFeedWriter.Write"/>
    public void Write(long nowMs)
    {
        try
        {
            Complete(by: null, row: null);
            Writer.Write(this, nowMs);
        }
        finally
        {
            Clear();
        }
    }

    private void Clear()
    {
        _changes.Clear();
        Words.Clear();
        (_completedCount, _hasEvent) = (0, false);
        if (_changes.Capacity > KeptCapacityMax)
        {
            _changes.Capacity = KeptCapacityMax;
        }
    }

    private bool EndsWithUnnamed(Database database, ReadOnlySpan<byte> key) =>
        _completedCount < Count && _changes[^1] is { Kind: FedChangeKind.Unnamed } last && last.Database == database.Index
        && key.SequenceEqual(Words[last.Key]);

    /// <summary>A copy counts as its key. The command that writes it back does not count, because the copy's events come with it.</summary>
    private bool Covers(Database database, ReadOnlySpan<byte> key) =>
        settings.Feeds.Cover(database.Index, running.Copies is { } copies ? copies.KeyOf(key) : key) && !running.WritesCopyBack && IsCollecting;

    private void Add(FedChangeKind kind, int database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> name) =>
        _changes.Add(new FedChange { Kind = kind, Database = database, Key = Words.Add(key), Event = Words.Add(name) });

    private void CompleteChangeOfKey(ref FedChange change, CommandRow? row)
    {
        if (change.Kind == FedChangeKind.Unnamed)
        {
            (change.Kind, change.Event) = (FedChangeKind.Event, Words.Add(row!.NameBytes.Span));
        }

        if (running.Copies is { } copies && KeyCopies.IsCopy(Words[change.Key]))
        {
            copies.NoteFedEvent(change.Database, Words[change.Key], Words[change.Event]);
            change.Kind = FedChangeKind.Dismissed;
        }
        else
        {
            ReadValue(ref change);
        }
    }

    private void ReadValue(ref FedChange change)
    {
        ReadOnlySpan<byte> key = Words[change.Key];
        int bytesMax = 0;
        foreach (FeedRule feed in settings.Feeds.All)
        {
            if (feed.ValueBytesMax > bytesMax && feed.Covers(change.Database, key) && feed.Wants(Words[change.Event]))
            {
                bytesMax = feed.ValueBytesMax;
            }
        }

        if (bytesMax > 0 && store[change.Database].Find(key) is { Exists: true } entry)
        {
            change.Type = Words.Add(ValueTypeRegistry.Of(entry.Type).Name);
            change.ValueBytes = new FedValueReader(Words, bytesMax).Read(store[change.Database], entry, ModuleValues);
            change.ValueEnd = Words.Count;
        }
    }
}
