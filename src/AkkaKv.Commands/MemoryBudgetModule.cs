namespace AkkaKv.Commands;

/// <summary>Tells the process's memory budget what the data and Lua use, so that the router and the queries take only the rest.</summary>
internal sealed class MemoryBudgetModule(CommandEngine engine) : EngineModule
{
    public override void EndCron(long nowMs) =>
        engine.Settings.MemoryBudget.ReportData(engine.MemoryLimit.CountedBytes + engine.Scripts.Cache.LuaMemory + engine.Scripts.Functions.LuaMemory);
}
