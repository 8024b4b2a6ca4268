using System.Globalization;
using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Eviction;
using AkkaKv.Engine.Host;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>MEMORY DOCTOR: checks the memory statistics and gives the operator advice.</summary>
internal sealed class MemoryDoctor(IServerControl server, MaxMemoryEnforcer memoryLimit, MemoryMeter meter)
{
    private const long Mega = 1024 * 1024;

    // MEMORY DOCTOR ignores amounts of memory below this size, because their ratios are meaningless.
    private const long SignificantBytes = 5 * Mega;

    public void Run(CommandContext context) =>
        context.Reply.Verbatim(Encoding.ASCII.GetBytes(Examine(context)), "txt"u8);

    private string Examine(CommandContext context)
    {
        var memory = meter.Measure(context);
        var findings = new List<string>();
        AddLimit(context, memory, findings);
        if (memory.Used >= SignificantBytes)
        {
            AddDistribution(context, memory, findings);
        }

        string state = string.Create(
            CultureInfo.InvariantCulture,
            $"{memory.Keys} keys; {ByteSizeFormatter.Format(memory.Used)} used, including {ByteSizeFormatter.Format(memory.DataSet)} for keys and values; "
                + $"{ByteSizeFormatter.Format(memory.Resident)} resident.\n");
        return findings.Count == 0
            ? state + "No problem found.\n"
            : state + string.Concat(findings.Select(finding => "* " + finding + "\n"));
    }

    private void AddLimit(CommandContext context, MemoryBreakdown memory, List<string> findings)
    {
        long limit = context.Settings.MaxMemory;
        long counted = memory.Used - memory.NotCounted;
        bool evicts = context.Settings.MaxMemoryPolicy.Order != EvictionOrder.None;
        if (limit == 0)
        {
            if (server.Facts.SystemMemory > 0 && memory.Resident > server.Facts.SystemMemory * 3 / 4)
            {
                findings.Add(
                    "The process has more than three quarters of the machine's memory and no limit: set maxmemory, or the operating system may kill it.");
            }
        }
        else if (memoryLimit.IsOutOfMemory)
        {
            findings.Add(
                evicts
                    ? "Writes are refused: memory is above maxmemory and no key may be evicted. Raise maxmemory, or choose an allkeys policy."
                    : "Writes are refused: memory is above maxmemory and the policy is noeviction. "
                        + "Raise maxmemory, remove keys, or choose a policy that evicts.");
        }
        else if (!evicts && counted > limit * 0.9)
        {
            findings.Add(
                string.Create(CultureInfo.InvariantCulture,
                    $"Memory is at {100.0 * counted / limit:0} % of maxmemory; beyond it writes are refused, because the policy is noeviction."));
        }
    }

    private static void AddDistribution(CommandContext context, MemoryBreakdown memory, List<string> findings)
    {
        long peak = context.Statistics.PeakMemory;
        if (peak > memory.Used * 3 / 2)
        {
            findings.Add(
                $"Memory was at {ByteSizeFormatter.Format(peak)} once, more than one and a half times what it is now. "
                    + $"That explains a resident size that is high for a few seconds; MEMORY PURGE gives free pages back at once.");
        }

        if (memory.Fragmentation > 1.4 && memory.Store.Active - memory.Store.Used > 10 * Mega)
        {
            findings.Add(
                $"{ByteSizeFormatter.Format(memory.Store.Active - memory.Store.Used)} are lost to fragmentation, because many keys were removed. "
                + (context.Settings.ActiveDefrag ? "Defragmentation is reclaiming them." : "Reclaim them with CONFIG SET activedefrag yes."));
        }

        if (memory.Store.Resident - memory.Store.Active > Math.Max(10 * Mega, memory.Store.Active / 10))
        {
            findings.Add(
                $"{ByteSizeFormatter.Format(memory.Store.Resident - memory.Store.Active)} are free and kept for reuse; they go back to the system gradually, "
                    + $"or at once with MEMORY PURGE.");
        }

        if (memory.ReplicaClients > 10 * Mega && memory.ReplicaClients > memory.Used / 10)
        {
            findings.Add(
                $"{ByteSizeFormatter.Format(memory.ReplicaClients)} wait for replicas that lag: look at their network and at client-output-buffer-limit.");
        }

        if (memory.NormalClients > 10 * Mega && memory.NormalClients > memory.Used / 10)
        {
            findings.Add(
                $"Client connections use {ByteSizeFormatter.Format(memory.NormalClients)}. Check tot-mem in CLIENT LIST, and use client-output-buffer-limit "
                    + $"to limit "
                    + $"clients that do not read their replies.");
        }

        if (memory.Snapshots > memory.Used / 4)
        {
            findings.Add(
                $"Running snapshots keep {ByteSizeFormatter.Format(memory.Snapshots)} of old values, because much is written while they run. "
                    + $"A replica that loads slowly is the usual reason.");
        }
    }
}
