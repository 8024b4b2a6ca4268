using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Replication;
using AkkaKv.Sentinel;
using AkkaKv.Sentinel.Failover;

namespace AkkaKv.Tests;

/// <summary>Short forms of calls that many tests make, and that the product does not need.</summary>
internal static class TestShortcuts
{
    extension(KeyValueStore store)
    {
        public void Adopt(KeyValueStore other) => store.AdoptDetached(other).Dispose();
    }

    extension(Database database)
    {
        /// <summary>The bytes in use in the heap that the database shares with the others of its store.</summary>
        public long UsedMemory => database.Contents.Heap.UsedBytes;

        public void Clear() => database.ClearDetached()?.Dispose();

        /// <summary>Does some steps of the key table's resize, and returns whether it is still going on.</summary>
        public bool ContinueResize(int steps)
        {
            for (var i = 0; i < steps; i++)
            {
                if (!database.Contents.Table.Step())
                {
                    return false;
                }
            }

            return database.Contents.Table.IsResizing;
        }
    }

    extension(Listpack)
    {
        public static int EncodedSize(ReadOnlySpan<byte> element) => ListpackEntry.Size(CollectionElement.Canonical(element));

        public static int EncodedSize(long integer) => ListpackEntry.Size(integer);
    }

    extension(EvictionPolicy)
    {
        public static EvictionPolicy Named(string name) => EvictionPolicy.All.Single(policy => policy.Name == name);
    }

    extension(UpstreamState state)
    {
        public bool IsUp() => state == UpstreamState.Streaming;
    }

    extension(MasterMonitor monitor)
    {
        public FailoverState FailoverState => monitor.Failover.State;

        public long SilenceMaxMs => monitor.State.DownTimeout.LimitMs;

        public long ConfigEpoch => monitor.State.ConfigEpoch;

        public long CurrentEpoch => monitor.State.CurrentEpoch;
    }
}
