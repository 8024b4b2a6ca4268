namespace AkkaKv.Keyspace;

/// <summary>How the native memory of a store is laid out, in bytes.</summary>
/// <param name="Used">Bytes of allocated memory in use, including the allocator's rounding and headers.</param>
/// <param name="Active">Pages and large blocks that are at least partly in use. The excess over <paramref name="Used"/> is fragmentation.</param>
/// <param name="Resident">Bytes of physical memory held: the memory that is at least partly in use, plus free pages kept for reuse.</param>
/// <param name="Reserved">All memory mapped from the operating system. The excess over <paramref name="Resident"/> is not backed by physical memory.</param>
/// <param name="Large">
/// Bytes of the allocations that are too large for an allocator page. They are also counted in the used, active, resident and reserved totals.
/// </param>
public readonly record struct StoreMemoryUsage(long Used, long Active, long Resident, long Reserved, long Large);
