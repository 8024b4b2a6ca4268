using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Engine.Host;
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
        bool replace = false;
        int next = 2;
        while (next < context.Args.Count - 1)
        {
            if (!context.IsWord(next, "REPLACE"u8))
            {
                context.Reply.Error($"ERR Unknown option given: {Encoding.Latin1.GetString(context.Args[next])}");
                return;
            }

            replace = true;
            next++;
        }

        string? error = scripts.Functions.Load(context.Args[next].ToArray(), replace, out string name);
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
            context.Reply.Error("ERR Library not found"u8);
            return;
        }

        context.SignalChanged();
        context.Reply.Ok();
    }

    public void Flush(CommandContext context)
    {
        if (context.Args.Count > 3)
        {
            context.WrongSubcommand();
            return;
        }

        if (!ScriptCommands.TryReadFlushMode(context, out bool inBackground))
        {
            context.Reply.Error("ERR FUNCTION FLUSH only supports SYNC|ASYNC option"u8);
            return;
        }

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
        bool flush = context.Args.Count == 4 && context.IsWord(3, "FLUSH"u8);
        bool replace = context.Args.Count == 4 && context.IsWord(3, "REPLACE"u8);
        if (context.Args.Count > 4)
        {
            context.WrongSubcommand();
            return;
        }

        if (context.Args.Count == 4 && !flush && !replace && !context.IsWord(3, "APPEND"u8))
        {
            context.Reply.Error("ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE."u8);
            return;
        }

        if (!DumpPayload.IsIntact(context.Args[2]))
        {
            context.Reply.Error("ERR DUMP payload version or checksum are wrong"u8);
            return;
        }

        var sources = new List<byte[]>();
        if (!FunctionDumpPayload.TryRead(context.Args[2], sources))
        {
            context.Reply.Error("ERR given type is not a function"u8);
            return;
        }

        if (scripts.Functions.LoadAll(sources, keepsOthers: !flush, replace, out string name) is { } error)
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

    /// <summary>What a FUNCTION LOAD, DELETE, FLUSH or RESTORE asks for; null if it is malformed.</summary>
    public static LibraryChange? ReadChange(string subcommand, in RequestArguments request)
    {
        List<byte[]> arguments = [.. request.ToList().Skip(2)];
        List<byte[]> sources = [];
        string[] Options(IEnumerable<byte[]> words) => [.. words.Select(word => Encoding.Latin1.GetString(word).ToUpperInvariant())];
        return subcommand switch
        {
            "load" when Options(arguments.SkipLast(1)) is var options && options.All(option => option == "REPLACE") =>
                new([arguments[^1]]) { Replaces = options.Length > 0 },
            "delete" => new([]) { Deleted = Encoding.Latin1.GetString(arguments[0]) },
            "flush" when Options(arguments) is [] or ["SYNC" or "ASYNC"] => new([]) { Flushes = true },
            "restore" when Options(arguments.Skip(1)) is ([] or ["FLUSH" or "APPEND" or "REPLACE"]) and var policy && DumpPayload.IsIntact(arguments[0])
                && FunctionDumpPayload.TryRead(arguments[0], sources) => new(sources) { Flushes = policy is ["FLUSH"], Replaces = policy is ["REPLACE"] },
            _ => null,
        };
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
            context.Reply.Bulk("name"u8);
            context.Reply.Bulk(running.Name!);
            context.Reply.Bulk("command"u8);
            int count = running.Request?.View.Count ?? 0;
            context.Reply.Array(count);
            for (int i = 0; i < count; i++)
            {
                context.Reply.Bulk(running.Request!.View[i]);
            }

            context.Reply.Bulk("duration_ms"u8);
            context.Reply.Integer(running.ElapsedMs);
        }

        context.Reply.Bulk("engines"u8);
        context.Reply.Map(1);
        context.Reply.Bulk("LUA"u8);
        context.Reply.Map(2);
        context.Reply.Bulk("libraries_count"u8);
        context.Reply.Integer(scripts.Functions.All.Count);
        context.Reply.Bulk("functions_count"u8);
        context.Reply.Integer(scripts.Functions.FunctionCount);
    }

    private static void Describe(CommandContext context, FunctionLibrary library, bool withCode)
    {
        context.Reply.Map(withCode ? 4 : 3);
        context.Reply.Bulk("library_name"u8);
        context.Reply.Bulk(library.Name);
        context.Reply.Bulk("engine"u8);
        context.Reply.Bulk("LUA"u8);
        context.Reply.Bulk("functions"u8);
        context.Reply.Array(library.Functions.Count);
        foreach (RegisteredFunction function in library.Functions)
        {
            context.Reply.Map(3);
            context.Reply.Bulk("name"u8);
            context.Reply.Bulk(function.Name);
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
            context.Reply.Bulk("library_code"u8);
            context.Reply.Bulk(library.Code);
        }
    }
}

/// <summary>A change of function libraries.</summary>
/// <param name="Sources">The libraries to load.</param>
internal sealed record LibraryChange(IReadOnlyList<byte[]> Sources)
{
    /// <summary>Whether all libraries are deleted first.</summary>
    public bool Flushes { get; init; }

    /// <summary>Whether a library may replace one of the same name.</summary>
    public bool Replaces { get; init; }

    /// <summary>The name of a library to delete.</summary>
    public string? Deleted { get; init; }
}
