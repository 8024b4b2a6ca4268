using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Keyspace.Values.Streams;
using static AkkaKv.Tests.Keyspace.TestKeyHelpers;

namespace AkkaKv.Tests.Keyspace.Stress;

/// <summary>A running snapshot, and what it must show: the store as it was when it began, however much has changed since.</summary>
internal sealed class ExpectedSnapshot : IDisposable
{
    private readonly KeyValueStore _store;
    private readonly StoreSnapshot _snapshot;
    private readonly Dictionary<(int Database, string Key), string> _expected = [];
    private ExpectedKeyValue? _part;

    public ExpectedSnapshot(KeyValueStore store, Dictionary<string, ExpectedKeyValue>[] models, bool inParts)
    {
        _store = store;
        _snapshot = store.TryBeginSnapshot(inParts) ?? throw new InvalidOperationException("There are too many snapshots.");
        foreach (var (index, model) in models.Index())
        {
            foreach (var (key, value) in model)
            {
                _expected.Add((index, key), value.Describe());
            }
        }
    }

    public bool IsFinished => _snapshot.IsFinished;

    public void Continue(int steps)
    {
        var self = this;
        _snapshot.Continue(
            steps,
            ref self,
            static (ref ExpectedSnapshot it, int database, KeyValueEntry entry) => it.See(
                database, Text(entry.Key), StoreContentReader.Read(it._store[database], entry)),
            static (ref ExpectedSnapshot it, int database, in LargeValueSnapshotPart part) => it.SeePart(database, part));
        if (_snapshot.IsFinished)
        {
            Assert.Empty(_expected);
        }
    }

    /// <summary>Abandons the snapshot before its end.</summary>
    public void Abandon()
    {
        _snapshot.Abandon();
        _expected.Clear();
    }

    public void Dispose() => _snapshot.Dispose();

    private void See(int database, string key, ExpectedKeyValue value)
    {
        Assert.True(_expected.Remove((database, key), out var expected), $"{key} was not there, or is shown twice.");
        Assert.Equal(expected, value.Describe());
    }

    private void SeePart(int database, in LargeValueSnapshotPart part)
    {
        switch (part.Kind)
        {
            case SnapshotPartKind.Start:
                Assert.Null(_part);
                _part = new ExpectedKeyValue(part.Key.Type) { ExpireAtMs = part.Key.ExpireAtMs };
                break;
            case SnapshotPartKind.End:
                See(database, Text(part.Key.Key), _part!);
                _part = null;
                break;
            case SnapshotPartKind.Element:
                AddElement(part);
                break;
        }
    }

    private void AddElement(in LargeValueSnapshotPart part)
    {
        if (part.Key.Type == DataType.Stream)
        {
            AddLogged(new StreamNode(part.Entries, part.StreamNodeId));
            return;
        }

        var bytes = part.Entries;
        for (var i = 0; i < part.EntryCount; i++)
        {
            _part!.Items.Add(StoreContentReader.TextOf(ListpackEntry.Read(in bytes[0])));
            bytes = bytes[ListpackEntry.SizeAt(in bytes[0])..];
        }

        if (_part!.Type != DataType.List)
        {
            var element = part.Element;
            var value = _part.Type == DataType.ZSet ? ExpectedKeyValue.ScoreText(BitConverter.ToDouble(element.StringValue)) : Text(element.StringValue);
            _part.Elements.Add(Text(element.Key), value);
        }
    }

    private void AddLogged(StreamNode node)
    {
        for (var at = node.EntriesAt; at >= 0 && at < node.Pack.Length - 1;)
        {
            var entry = node.EntryAt(at);
            at = node.NextEntryOffset(entry);
            if (entry.IsDeleted)
            {
                continue;
            }

            foreach (var field in new StreamEntry(node, entry))
            {
                _part!.Log.Add(entry.Id, StoreContentReader.TextOf(field.Name) + StoreContentReader.TextOf(field.Value));
            }
        }
    }
}
