using AkkaKv.Commands.Handlers.Server;
using AkkaKv.Engine.Eviction;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Maintenance;
using AkkaKv.Engine.Scripts;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Information;

/// <summary>INFO's section on memory; <see cref="MemoryBreakdown"/> says what is counted.</summary>
internal sealed class MemoryInfoSection(
    IServerControl server, ScriptEngine scripts, Defragmentation defragmentation, MemoryMeter meter, EvictableKeys evictable)
{
    public void Write(CommandContext context, InfoText text)
    {
        ProcessCounters counters = server.GetCounters();
        var memory = meter.Measure(context);
        StoreMemoryUsage store = memory.Store;
        text.Section("Memory");
        text.Memory("used_memory", memory.Used);
        text.Memory("used_memory_rss", memory.Resident);
        text.Memory("used_memory_peak", context.Statistics.PeakMemory);
        text.Field("used_memory_peak_perc", Percent(MemoryBreakdown.Ratio(memory.Used, context.Statistics.PeakMemory)));
        text.Field("used_memory_peak_time", context.Statistics.PeakMemoryAtSeconds);
        text.Field("used_memory_overhead", memory.Overhead);
        text.Field("used_memory_startup", memory.Startup);
        text.Field("used_memory_dataset", memory.DataSet);
        text.Field("used_memory_dataset_perc", Percent(memory.DataSetShare));
        text.Field("allocator_allocated", store.Used);
        text.Field("allocator_active", store.Active);
        text.Field("allocator_resident", store.Resident);
        text.Memory("total_system_memory", server.Facts.SystemMemory);
        text.Field("used_memory_managed", counters.ManagedBytes);
        text.Field("used_memory_managed_held", counters.ManagedHeldBytes);
        text.Field("used_memory_snapshots", memory.Snapshots);
        WriteScripts(scripts, text);
        text.Memory("maxmemory", context.Settings.ExpectedMemoryLimit);
        if (context.Settings.SharedMemoryLimit != long.MaxValue)
        {
            text.Field("machine_maxmemory", context.Settings.MaxMemory);
            text.Field("copy_memory_limit", context.Settings.MemoryLimit);
        }

        text.Field("maxmemory_policy", context.Settings.MaxMemoryPolicy.Name);
        if (context.Settings.MaxMemoryProtected.Count > 0)
        {
            text.Field("maxmemory_protected", context.Settings.MaxMemoryProtected.ToString());
        }

        if (context.Settings.MaxMemoryProtected.Count > 0 || context.Settings.Feeds.Count > 0)
        {
            (long keys, long bytes) = evictable.Estimate();
            text.Field("evictable_keys", keys);
            text.Field("evictable_memory", bytes);
        }

        text.Fraction("allocator_frag_ratio", memory.Fragmentation);
        text.Field("allocator_frag_bytes", store.Active - store.Used);
        text.Fraction("allocator_rss_ratio", MemoryBreakdown.Ratio(store.Resident, store.Active));
        text.Field("allocator_rss_bytes", store.Resident - store.Active);
        text.Fraction("rss_overhead_ratio", MemoryBreakdown.Ratio(memory.Resident, store.Resident));
        text.Field("rss_overhead_bytes", memory.Resident - store.Resident);
        text.Fraction("mem_fragmentation_ratio", MemoryBreakdown.Ratio(memory.Resident, memory.Used));
        text.Field("mem_fragmentation_bytes", memory.Resident - memory.Used);
        text.Field("mem_not_counted_for_evict", memory.NotCounted);
        text.Field("mem_replication_backlog", memory.Backlog);
        text.Field("mem_total_replication_buffers", memory.ReplicationBuffers);
        text.Field("mem_clients_slaves", memory.ReplicaClients);
        text.Field("mem_clients_normal", memory.NormalClients);
        text.Field("mem_cluster_links", 0);
        text.Field("mem_aof_buffer", server.GetAof().BufferMemory);
        text.Field("mem_allocator", "akkakv");
        text.Field("active_defrag_running", defragmentation.RunningPercent);
        text.Field("lazyfree_pending_objects", context.LazyFree.PendingObjects);
        text.Field("lazyfreed_objects", context.LazyFree.FreedObjects);
    }

    private static void WriteScripts(ScriptEngine scripts, InfoText text)
    {
        text.Memory("used_memory_lua", scripts.Cache.LuaMemory);
        text.Field("used_memory_vm_eval", scripts.Cache.LuaMemory);
        text.Field("used_memory_scripts_eval", scripts.Cache.Bytes);
        text.Field("number_of_cached_scripts", scripts.Cache.Count);
        text.Field("number_of_functions", scripts.Functions.FunctionCount);
        text.Field("number_of_libraries", scripts.Functions.All.Count);
        text.Field("used_memory_vm_functions", scripts.Functions.LuaMemory);
        text.Memory("used_memory_vm_total", scripts.Cache.LuaMemory + scripts.Functions.LuaMemory);
        text.Field("used_memory_functions", scripts.Functions.Bytes);
        text.Memory("used_memory_scripts", scripts.Cache.Bytes + scripts.Functions.Bytes);
    }

    private static string Percent(double share) => FixedPointFormatter.ToPaddedString(share * 100, 2) + "%";
}
