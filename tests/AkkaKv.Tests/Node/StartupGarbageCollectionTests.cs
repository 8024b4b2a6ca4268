using AkkaKv.Platform;
using AkkaKv.Tests.Protocol;

namespace AkkaKv.Tests.Node;

/// <remarks>A garbage collection stops all threads, so these tests do not run in parallel with any others.</remarks>
[Collection(AllocationTestCollection.Name)]
public sealed class StartupGarbageCollectionTests
{
    [Fact]
    public void The_whole_heap_is_compacted_before_the_call_returns()
    {
        var before = GC.GetGCMemoryInfo().Index;

        StartupGarbageCollection.Collect();

        var full = GC.GetGCMemoryInfo(GCKind.FullBlocking);
        Assert.True(full.Compacted && full.Index > before);
    }
}
