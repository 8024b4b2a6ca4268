using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Storage;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Scripting.Runtime;

namespace AkkaKv.Engine.Scripts;

/// <summary>Holds the scripts and functions, checks whether one may run, and runs it.</summary>
/// <remarks>
/// <list type="number">
/// <item>This class finds the script by its SHA-1, or has <c>Lua51To54Translator</c> turn its Lua 5.1 into equivalent Lua 5.4.</item>
/// <item><c>LuaRuntime</c> runs it in a sandbox. <c>redis.call</c> calls back through a function pointer, and <c>RunningScript</c> executes the command on a
/// session of its own. All writes of a script are propagated as one group.</item>
/// <item>The common library functions and <c>..</c> are written in C# (<c>HostFunction</c>); local variables that hold strings use Lua's own <c>..</c>.
/// Functions that call script code are in the prelude, which is Lua. Lua raises errors by longjmp, which must not cross managed frames, so Lua raises a host
/// function's error only after that function has returned.</item>
/// <item>The translator makes loops and functions count their passes, and call the server after every 10,000 (<c>LuaHelpers</c>). Once a script has run for
/// longer than <c>busy-reply-threshold</c>, <c>BusyScriptResponder</c> answers the other clients from inside that call, and SCRIPT KILL can end the
/// script.</item>
/// </list>
/// </remarks>
internal sealed class ScriptEngine(
    ServerSettings settings, IReplicationControl replication, MaxMemoryAccounting memory, CommandRunner runner, ScriptAttempt attempt,
    RunningScript runningScript, ScriptCache scriptCache, FunctionLibraries functions, ReplicatedScripts sharedScripts) : IDisposable
{
    private const long ReleaseIntervalMs = 1_000;

    private long _releasedAtMs;

    /// <summary>The script that runs now.</summary>
    public RunningScript Running => runningScript;

    /// <summary>The cache of compiled EVAL scripts.</summary>
    public ScriptCache Cache => scriptCache;

    /// <summary>The cached scripts that are also sent to the replicas.</summary>
    public ReplicatedScripts Shared => sharedScripts;

    /// <summary>The function libraries loaded with FUNCTION LOAD.</summary>
    public FunctionLibraries Functions => functions;

    /// <summary>The Lua states of scouts.</summary>
    public ScoutStates Scouts { get; } = new(settings, scriptCache, functions);

    /// <summary>Frees the memory that scripts no longer need. Called several times a second, while none runs.</summary>
    public void Cron(long nowMs)
    {
        Cache.EvictSurplus();
        if (Math.Abs(nowMs - _releasedAtMs) < ReleaseIntervalMs)
        {
            return;
        }

        _releasedAtMs = nowMs;
        if (Cache.ReleaseWorkingMemory() + Functions.ReleaseWorkingMemory() is > 0 and long freedBytes)
        {
            MallocTrimmer.NoteSurplus(freedBytes);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Scouts.Dispose();
        Cache.Clear()?.Dispose();
        Functions.Clear()?.Dispose();
    }

    /// <summary>
    /// The command flags for a request that runs a script: derived from the script's declared flags, or the command's own if it declares none.
    /// </summary>
    public CommandFlags FlagsOf(CommandRow row, in RequestArguments request)
    {
        ScriptFlags flags = ScriptFlagsOf(row, request);
        if ((flags & ScriptFlags.Compatibility) != 0)
        {
            return row.Flags;
        }

        CommandFlags result = row.Flags & ~(CommandFlags.MayReplicate | CommandFlags.Stale);
        result |= (flags & (ScriptFlags.NoWrites | ScriptFlags.AllowOutOfMemory)) == 0 ? CommandFlags.DenyOom : 0;
        result |= (flags & ScriptFlags.NoWrites) == 0 ? CommandFlags.Write : 0;
        result |= (flags & ScriptFlags.AllowStale) != 0 ? CommandFlags.Stale : 0;
        return result;
    }

    /// <summary>Runs a compiled script or a function and writes the reply.</summary>
    /// <param name="context">The running command, EVAL or FCALL.</param>
    /// <param name="lua">The Lua state in which the script or function runs.</param>
    /// <param name="reference">The Lua reference to the script or function.</param>
    /// <param name="name">The script's digest or the function's name, for error messages.</param>
    /// <param name="flags">The flags that the script declares.</param>
    /// <param name="keyCount">The number of key arguments, which start at the request's fourth argument.</param>
    /// <param name="isEval">True for an EVAL script, false for a function.</param>
    public void Run(CommandContext context, LuaRuntime lua, int reference, string name, ScriptFlags flags, int keyCount, bool isEval)
    {
        const int firstKey = 3;
        bool isReadOnly = context.Row.Has(CommandFlags.ReadOnly);
        if (!MayBegin(context, flags, isReadOnly))
        {
            return;
        }

        if (attempt.Tentative is { } run)
        {
            lua.SeedRandom(run.NextSeed());
        }

        Running.Begin(context.Session, name, isEval, flags, isReadOnly);
        try
        {
            RequestArguments request = context.Args;
            bool isWholeRequest = !context.IsInTransaction;
            runner.BeginScript();
            if (isWholeRequest)
            {
                attempt.BeginRun();
            }

            ScriptResult result;
            try
            {
                result = isEval ? lua.RunScript(reference, request, firstKey, keyCount) : lua.RunFunction(reference, request, firstKey, keyCount);
            }
            finally
            {
                if (isWholeRequest)
                {
                    attempt.EndRun();
                }

                runner.EndScript();
            }

            if (attempt.IsDiscarded)
            {
                lua.DropValue();
            }
            else if (result.Error is null)
            {
                runner.ErrorIsCounted = lua.WriteValue(context.Reply, Running.RespVersion, context.IfWholeReply(Running.WriteRefusal));
            }
            else
            {
                WriteError(context, name, result);
            }
        }
        finally
        {
            Running.End();
        }
    }

    private ScriptFlags ScriptFlagsOf(CommandRow row, in RequestArguments request)
    {
        if (request.Count < 2)
        {
            return ScriptFlags.Compatibility;
        }

        switch (row.Name)
        {
            case "eval" or "eval_ro":
                Shebang shebang = Shebang.Read(request[1]);
                return shebang.Error is null ? shebang.Flags : ScriptFlags.Compatibility;
            case "evalsha" or "evalsha_ro":
                return Cache.Find(request[1])?.Flags ?? ScriptFlags.Compatibility;
            default:
                return Functions.Find(request[1]) is { } function ? function.Flags : ScriptFlags.Compatibility;
        }
    }

    /// <summary>
    /// Checks whether a script may run, given its flags and the server's state. These are the script-specific checks of Redis's scriptPrepareForRun.
    /// </summary>
    private bool MayBegin(CommandContext context, ScriptFlags flags, bool isReadOnly)
    {
        bool fromMaster = context.IsFromMaster;
        bool isStale = replication.IsReplica && !replication.IsMasterLinkUp && !settings.ReplicaServeStaleData && !fromMaster;
        if ((flags & ScriptFlags.Compatibility) != 0)
        {
            return !isStale || Refuse(context, CommonErrorReplies.MasterDown);
        }

        if (isStale && (flags & ScriptFlags.AllowStale) == 0)
        {
            return Refuse(
                context, "MASTERDOWN Link with MASTER is down, replica-serve-stale-data is set to 'no' and 'allow-stale' flag is not set on the script."u8);
        }

        if ((flags & ScriptFlags.NoWrites) == 0 && !fromMaster)
        {
            if (replication.IsReplica && settings.ReplicaReadOnly)
            {
                return Refuse(context, "READONLY Can not run script with write flag on readonly replica."u8);
            }

            if (isReadOnly)
            {
                return Refuse(context, "ERR Can not execute a script with write flag using *_ro command."u8);
            }

            ReadOnlySpan<byte> refusal = Running.WhyNoWrites();
            if (!refusal.IsEmpty)
            {
                return Refuse(context, refusal);
            }
        }

        bool memoryMatters = (flags & (ScriptFlags.AllowOutOfMemory | ScriptFlags.NoWrites)) == 0 && !fromMaster;
        return !memoryMatters || settings.MaxMemory == 0 || !memory.IsOutOfMemory
            || Refuse(context, "OOM allow-oom flag is not set on the script, can not run it when used memory > 'maxmemory'"u8);
    }

    private static bool Refuse(CommandContext context, ReadOnlySpan<byte> refusal)
    {
        context.Reply.Error(refusal, context.IfWholeReply(RefusalKinds.Of(refusal)));
        return false;
    }

    private void WriteError(CommandContext context, string name, in ScriptResult result)
    {
        ErrorKind kind = result.IsCounted ? context.IfWholeReply(Running.WriteRefusal) : ErrorKind.None;
        context.Reply.Error(result.Source is null ? result.Error! : $"{result.Error} script: {name}, on {result.Source}:{result.Line}.", kind);
        if (result.IsCounted)
        {
            runner.ErrorIsCounted = true;
        }
    }
}
