using AkkaKv.Protocol;

namespace AkkaKv.Commands;

/// <summary>Tells the process's memory budget what the data and Lua use, so that the router and the queries take only the rest.</summary>
internal sealed class MemoryBudgetModule(CommandEngine engine) : EngineModule
{
    public override void EndCron(long nowMs) => Report(engine.MemoryLimit.CountedBytes + engine.Scripts.Cache.LuaMemory + engine.Scripts.Functions.LuaMemory);

    public override void Dispose()
    {
        Report(0);
        base.Dispose();
    }

    private void Report(long bytes) => engine.Settings.MemoryBudget.ReportData(bytes, CopyPorts.CopyOf(engine.Settings.AnnouncedAddress.Port));
}
