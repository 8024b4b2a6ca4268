using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Engine.Maintenance;
using AkkaKv.Engine.Scripts;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Scripting.Runtime;

namespace AkkaKv.Commands.Handlers.Scripting;

/// <summary>FUNCTION LOAD, DELETE, FLUSH, LIST, STATS, KILL.</summary>
internal sealed class FunctionCommands(ScriptEngine scripts, NonKeyStateTransfer definitions, ScriptCommands script)
{
    public void Load(CommandContext context)
    {
        if (Read(context) is not { } change)
        {
            return;
        }

        string? error = scripts.Functions.Load(change.Sources[0], change.Replaces, out string name);
        if (error is not null)
        {
            context.Reply.Error(error);
            return;
        }

        context.SignalChanged();
        context.Reply.Bulk(name);
    }

    public void Delete(CommandContext context)
    {
        if (!scripts.Functions.Delete(Encoding.Latin1.GetString(context.Args[2])))
        {
            context.Reply.Error("ERR Library not found"u8, context.IfWholeReply(ErrorKind.NotFound));
            return;
        }

        context.SignalChanged();
        context.Reply.Ok();
    }

    public void Flush(CommandContext context)
    {
        if (Read(context) is null)
        {
            return;
        }

        bool inBackground = context.Args.Count == 2 ? context.Settings.LazyFreeLazyUserFlush : context.IsWord(2, "ASYNC"u8);
        int count = scripts.Functions.FunctionCount;
        ScriptCommands.Free(context, scripts.Functions.Clear(), count, inBackground);
        context.SignalChanged();
        context.Reply.Ok();
    }

    public void Dump(CommandContext context) =>
        context.Reply.Bulk(FunctionDumpPayload.Create(definitions.GetFunctionLibraries()).Span);

    /// <summary>FUNCTION RESTORE payload [FLUSH | APPEND | REPLACE]. It is atomic: if one library cannot be loaded, none is.</summary>
    public void Restore(CommandContext context)
    {
        if (Read(context) is not { Sources: var sources } change)
        {
            return;
        }

        if (scripts.Functions.LoadAll(sources, keepsOthers: !change.Flushes, change.Replaces, out string name) is { } error)
        {
            // In FUNCTION RESTORE's "already exists" error, Redis puts no quotes around the name, so remove them.
            context.Reply.Error(error.Replace($"'{name}' already", $"{name} already", StringComparison.Ordinal));
            return;
        }

        // Redis and Valkey refuse each other's FUNCTION DUMP payloads because of the version number, but both accept AkkaKv's payloads.
        if (!FunctionDumpPayload.HasOwnVersion(context.Args[2]))
        {
            context.PropagateInstead(context.Args.Count);
            for (int i = 0; i < context.Args.Count; i++)
            {
                context.PropagateArgument(i == 2 ? FunctionDumpPayload.Create(sources).Span : context.Args[i]);
            }
        }

        context.SignalChanged();
        context.Reply.Ok();
    }

    public void Kill(CommandContext context) => script.Kill(context, isEval: false);

    public void List(CommandContext context)
    {
        bool withCode = false;
        byte[]? pattern = null;
        for (int i = 2; i < context.Args.Count; i++)
        {
            if (!withCode && context.IsWord(i, "WITHCODE"u8))
            {
                withCode = true;
            }
            else if (pattern is null && context.IsWord(i, "LIBRARYNAME"u8))
            {
                if (++i == context.Args.Count)
                {
                    context.Reply.Error("ERR library name argument was not given"u8);
                    return;
                }

                pattern = context.Args[i].ToArray();
            }
            else
            {
                context.Reply.Error($"ERR Unknown argument {Encoding.Latin1.GetString(context.Args[i])}");
                return;
            }
        }

        FunctionLibrary[] libraries =
        [
            .. scripts.Functions.All
                .Where(library => pattern is null || GlobPattern.IsMatch(pattern, Encoding.Latin1.GetBytes(library.Name), ignoreCase: true)),
        ];
        context.Reply.Array(libraries.Length);
        foreach (FunctionLibrary library in libraries)
        {
            Describe(context, library, withCode);
        }
    }

    public void Statistics(CommandContext context)
    {
        RunningScript running = scripts.Running;
        if (running is { Name: not null, IsEval: true })
        {
            context.Reply.Error(CommonErrorReplies.BusyWith(isEval: true));
            return;
        }

        context.Reply.Map(2);
        context.Reply.Bulk("running_script"u8);
        if (running.Caller is null)
        {
            context.Reply.NullBulk();
        }
        else
        {
            context.Reply.Map(3);
            context.Reply.Field("name"u8, running.Name!);
            context.Reply.Bulk("command"u8);
            int count = running.Request?.View.Count ?? 0;
            context.Reply.Array(count);
            for (int i = 0; i < count; i++)
            {
                context.Reply.Bulk(running.Request!.View[i]);
            }

            context.Reply.Field("duration_ms"u8, running.ElapsedMs);
        }

        context.Reply.Bulk("engines"u8);
        context.Reply.Map(1);
        context.Reply.Bulk("LUA"u8);
        context.Reply.Map(2);
        context.Reply.Field("libraries_count"u8, scripts.Functions.All.Count);
        context.Reply.Field("functions_count"u8, scripts.Functions.FunctionCount);
    }

    /// <summary>Returns null after it has answered a malformed request.</summary>
    private static LibraryChange? Read(CommandContext context)
    {
        var change = LibraryChange.Read(context.Row.Name, context.Args, out string? error);
        if (error is not null)
        {
            context.Reply.Error(error);
        }
        else if (change is null)
        {
            context.WrongSubcommand();
        }

        return change;
    }

    private static void Describe(CommandContext context, FunctionLibrary library, bool withCode)
    {
        context.Reply.Map(withCode ? 4 : 3);
        context.Reply.Field("library_name"u8, library.Name);
        context.Reply.Field("engine"u8, "LUA"u8);
        context.Reply.Bulk("functions"u8);
        context.Reply.Array(library.Functions.Count);
        foreach (RegisteredFunction function in library.Functions)
        {
            context.Reply.Map(3);
            context.Reply.Field("name"u8, function.Name);
            context.Reply.Bulk("description"u8);
            if (function.Description is null)
            {
                context.Reply.NullBulk();
            }
            else
            {
                context.Reply.Bulk(Encoding.Latin1.GetBytes(function.Description));
            }

            context.Reply.Bulk("flags"u8);
            (ScriptFlags Flag, string Name)[] flags = [.. ScriptFlagNames.All.Where(flag => (function.Flags & flag.Flag) != 0)];
            context.Reply.Set(flags.Length);
            foreach ((ScriptFlags _, string name) in flags)
            {
                context.Reply.SimpleString(Encoding.ASCII.GetBytes(name));
            }
        }

        if (withCode)
        {
            context.Reply.Field("library_code"u8, library.Code);
        }
    }
}
