using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Tests.Persistence;

/// <summary>An RDB sink that counts the records and stores nothing.</summary>
internal sealed class RecordCountingRdbSink : IRdbSink
{
    /// <summary>The number of RDB records read, such as keys, collection elements and auxiliary fields.</summary>
    public long Count { get; private set; }

    public void OnAux(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) => Count++;

    public void OnSelectDatabase(int index) => Count++;

    public void OnResize(long keyCount, long expiringCount) => Count++;

    public void OnFunctionLibrary(ReadOnlySpan<byte> source) => Count++;

    public void OnModuleSkipped(string module) => Count++;

    public void OnString(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, in RdbKeyMetadata facts) => Count++;

    public void BeginList(ReadOnlySpan<byte> key, in RdbKeyMetadata facts) => Count++;

    public void OnElement(ReadOnlySpan<byte> element) => Count++;

    public void OnElements(ReadOnlySpan<byte> listpack) => Count++;

    public void BeginSet(ReadOnlySpan<byte> key, long count, in RdbKeyMetadata facts) => Count++;

    public void OnMember(ReadOnlySpan<byte> member) => Count++;

    public void OnMembers(ReadOnlySpan<byte> listpack) => Count++;

    public void OnIntegers(ReadOnlySpan<byte> intset) => Count++;

    public void BeginHash(ReadOnlySpan<byte> key, long count, in RdbKeyMetadata facts) => Count++;

    public void OnField(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value) => Count++;

    public void OnFields(ReadOnlySpan<byte> listpack) => Count++;

    public void OnExpiringField(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value, long expireAtMs) => Count++;

    public void OnExpiringFields(ReadOnlySpan<byte> listpack) => Count++;

    public void BeginSortedSet(ReadOnlySpan<byte> key, long count, in RdbKeyMetadata facts) => Count++;

    public void OnScored(ReadOnlySpan<byte> member, double score) => Count++;

    public void OnScoredMembers(ReadOnlySpan<byte> listpack) => Count++;

    public void BeginStream(ReadOnlySpan<byte> key, in RdbKeyMetadata facts) => Count++;

    public void OnStreamNode(RdbStreamId master, ReadOnlySpan<byte> listpack, int count) => Count++;

    public void OnStreamState(in RdbStreamMetadata state) => Count++;

    public void OnStreamGroup(ReadOnlySpan<byte> name, RdbStreamId lastId, long? entriesRead) => Count++;

    public void OnStreamPending(RdbStreamId id, long deliveredAtMs, ulong deliveries) => Count++;

    public void OnStreamConsumer(ReadOnlySpan<byte> name, long seenAtMs, long? activeAtMs) => Count++;

    public void OnStreamConsumerPending(RdbStreamId id) => Count++;

    public void OnStreamNacked(RdbStreamId id) => Count++;

    public void OnStreamIdempotencyLimits(ulong durationSeconds, ulong maxSize) => Count++;

    public void OnStreamIdempotentId(ReadOnlySpan<byte> producer, ReadOnlySpan<byte> name, RdbStreamId entryId) => Count++;

    public void OnStreamIdempotencyCounters(ulong added, ulong duplicates) => Count++;

    public void EndValue() => Count++;
}
