using AkkaKv.Definitions;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Scripting;

/// <summary>SCRIPT LOAD, EXISTS, SHOW, FLUSH, KILL and DEBUG, plus helpers that the FUNCTION subcommands also use.</summary>
internal sealed class ScriptCommands(ScriptEngine scripts)
{
    public void Load(CommandContext context)
    {
        ScriptCache cache = scripts.Cache;
        ScriptDigest digest = ScriptDigest.Of(context.Args[2]);
        CachedScript? script = cache.Find(digest);
        if (script is null)
        {
            script = cache.Add(digest, context.Args[2], isEvictable: false, out string? error);
            if (script is null)
            {
                context.Reply.Error(error!, context.IfWholeReply(ErrorKind.NotExecuted));
                return;
            }
        }

        cache.Keep(script);
        scripts.Shared.Used(context.Session, script);
        context.Reply.Bulk(script.Name);
    }

    public void Exists(CommandContext context)
    {
        context.Reply.Array(context.Args.Count - 2);
        for (int i = 2; i < context.Args.Count; i++)
        {
            context.Reply.Integer(
                ScriptDigest.TryParse(context.Args[i], out ScriptDigest digest) && scripts.Cache.Find(digest) is not null ? 1 : 0);
        }
    }

    public void Show(CommandContext context)
    {
        if (scripts.Cache.Find(context.Args[2]) is { } script)
        {
            context.Reply.Bulk(script.Source);
        }
        else
        {
            context.Reply.Error("NOSCRIPT No matching script."u8);
        }
    }

    public void Flush(CommandContext context)
    {
        if (!TryReadFlushMode(context, out bool inBackground))
        {
            context.Reply.Error("ERR SCRIPT FLUSH only support SYNC|ASYNC option"u8);
            return;
        }

        int count = scripts.Cache.Count;
        MallocTrimmer.NoteSurplus(scripts.Cache.LuaMemory);
        Free(context, scripts.Cache.Clear(), count, inBackground);
        scripts.Shared.Flushed(context.Session);
        context.Reply.Ok();
    }

    public void Kill(CommandContext context) => Kill(context, isEval: true);

    /// <summary>Implements SCRIPT KILL and FUNCTION KILL, which stop the running Lua script or function.</summary>
    public void Kill(CommandContext context, bool isEval)
    {
        RunningScript running = scripts.Running;
        if (running.Caller is not { } caller)
        {
            context.Reply.Error("NOTBUSY No scripts in execution right now."u8);
        }
        else if (caller.Kind == SessionKind.Master)
        {
            context.Reply.Error("UNKILLABLE The busy script was sent by a master instance in the context of replication and cannot be killed."u8);
        }
        else if (running.HasWritten)
        {
            context.Reply.Error(
                "UNKILLABLE Sorry the script already executed write commands against the dataset. "u8
                    + "You can either wait the script termination or kill the server in a hard way using the SHUTDOWN NOSAVE command."u8);
        }
        else if (running.IsEval != isEval)
        {
            context.Reply.Error(CommonErrorReplies.BusyWith(running.IsEval));
        }
        else
        {
            running.Kill("ERR Script killed by user with SCRIPT KILL...");
            context.Reply.Ok();
        }
    }

    /// <summary>SCRIPT DEBUG. There is no debugger, so scripts run the same in every mode.</summary>
    public static void Debug(CommandContext context)
    {
        if (context.Args.Count > 4)
        {
            context.WrongArgumentCount();
        }
        else if (context.Args.Count == 4 && !context.IsWord(3, "LUA"u8))
        {
            context.Reply.Error($"ERR No scripting engine found with name '{CommonErrorReplies.Shown(context.Args[3])}' to enable debug");
        }
        else if (context.IsWord(2, "NO"u8))
        {
            context.Reply.Ok();
        }
        else if (context.IsWord(2, "YES"u8) || context.IsWord(2, "SYNC"u8))
        {
            context.Reply.Error("ERR The Lua debugger is not supported"u8);
        }
        else
        {
            context.Reply.Error("ERR Use SCRIPT DEBUG YES/SYNC/NO"u8);
        }
    }

    /// <summary>Parses FLUSH's optional SYNC or ASYNC. Returns false for any other argument.</summary>
    private static bool TryReadFlushMode(CommandContext context, out bool inBackground)
    {
        inBackground = context.Settings.LazyFreeLazyUserFlush;
        if (context.Args.Count == 2)
        {
            return true;
        }

        inBackground = context.IsWord(2, "ASYNC"u8);
        return context.Args.Count == 3 && (inBackground || context.IsWord(2, "SYNC"u8));
    }

    /// <summary>Closes a Lua state that is no longer used.</summary>
    internal static void Free(CommandContext context, IDisposable? lua, int count, bool inBackground)
    {
        if (lua is not null && inBackground)
        {
            context.LazyFree.FreeInBackground(lua, count);
        }
        else
        {
            lua?.Dispose();
        }
    }
}
