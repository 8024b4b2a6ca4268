using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Scripting.Runtime;

namespace AkkaKv.Engine.Scripts;

/// <summary>Loads scripts and functions into the Lua states of scouts, and owns those states.</summary>
internal sealed class ScoutStates(ServerSettings settings, ScriptCache scriptCache, FunctionLibraries functions) : IDisposable
{
    /// <summary>Several scouts can be suspended at once, so each gets less memory than a script.</summary>
    private const long MemoryBytesMax = 64 * 1024 * 1024;

    private readonly HashSet<LuaScout> _open = [];

    /// <summary>Runs the script of an EVAL or FCALL up to its first call. Returns null if the request is invalid, or its script is not loaded.</summary>
    public LuaScout? Open(CommandRow row, in RequestArguments request, uint seed, Func<bool> mayCompute)
    {
        if (!DecimalNumber.TryParse(request[2], out long keyCount) || keyCount < 0 || keyCount > request.Count - 3
            || FindSource(row, request[1]) is not var (source, function))
        {
            return null;
        }

        var scout = new LuaScout(CreateRuntime, mayCompute) { ShortestDoubles = settings.RepliesAsRedis8 };
        _open.Add(scout);
        scout.Start(source, function, request, (int)keyCount, seed);
        return scout;
    }

    public void Close(LuaScout scout)
    {
        _open.Remove(scout);
        scout.Dispose();
    }

    /// <inheritdoc/>
    public void Dispose() => Array.ForEach([.. _open], Close);

    private LuaRuntime CreateRuntime(IScriptHost host)
    {
        LuaRuntime lua = LuaRuntimeFactory.NewRuntime(host, settings.RedisVersion);
        lua.MemoryLimit = Math.Min(MemoryBytesMax, settings.MemoryBudget.LimitScript(lua.UsedMemory, settings.ScriptMemoryLimit));
        return lua;
    }

    private (ReadOnlyMemory<byte> Source, string? Function)? FindSource(CommandRow row, ReadOnlySpan<byte> name)
    {
        if (row.Name is not ("fcall" or "fcall_ro"))
        {
            CachedScript? script = row.Name is "eval" or "eval_ro" ? scriptCache.FindBySource(name) : scriptCache.Find(name);
            return script is null ? null : (script.Source.AsMemory(Shebang.Read(script.Source).Length), null);
        }

        if (functions.Find(name) is not { } function)
        {
            return null;
        }

        byte[] code = functions.All.First(library => library.Functions.Contains(function)).Code;
        return FunctionLibraryHeader.Read(code, out FunctionLibraryHeader header) is null ? (code.AsMemory(header.Length), function.Name) : null;
    }
}
