using AkkaKv.Definitions;
using AkkaKv.Engine.Scripts;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Scripting;

/// <summary>EVAL, EVALSHA, FCALL and their read-only forms. The command table's row identifies the form.</summary>
internal sealed class EvalCommands(ScriptEngine scripts)
{
    private const int FirstKey = 3;

    public void Eval(CommandContext context)
    {
        if (!TryReadKeyCount(context, CommonErrorReplies.NotAnInteger, out int keyCount))
        {
            return;
        }

        CachedScript? script = scripts.Cache.FindBySource(context.Args[1]);
        if (script is null)
        {
            script = scripts.Cache.Add(ScriptDigest.Of(context.Args[1]), context.Args[1], isEvictable: true, out string? error);
            if (script is null)
            {
                context.Reply.Error(error!, context.IfWholeReply(ErrorKind.NotExecuted));
                return;
            }

            scripts.Shared.Evaluated(context.Session, script);
        }

        scripts.Cache.NoteUse(script);
        scripts.Run(context, scripts.Cache.Lua, script.Reference, script.Name, script.Flags, keyCount, isEval: true);
    }

    public void EvalSha(CommandContext context)
    {
        if (context.Args[1].Length != ScriptDigest.HexLength)
        {
            context.Reply.Error("NOSCRIPT No matching script. Please use EVAL."u8, context.IfWholeReply(ErrorKind.NotExecuted));
            return;
        }

        if (!TryReadKeyCount(context, CommonErrorReplies.NotAnInteger, out int keyCount))
        {
            return;
        }

        if (scripts.Cache.Find(context.Args[1]) is not { } script)
        {
            context.Reply.Error("NOSCRIPT No matching script. Please use EVAL."u8, context.IfWholeReply(ErrorKind.NotExecuted));
            return;
        }

        scripts.Shared.Used(context.Session, script);
        scripts.Cache.NoteUse(script);
        scripts.Run(context, scripts.Cache.Lua, script.Reference, script.Name, script.Flags, keyCount, isEval: true);
    }

    public void Call(CommandContext context)
    {
        if (scripts.Functions.Find(context.Args[1]) is not { } function)
        {
            context.Reply.Error("ERR Function not found"u8);
            return;
        }

        if (TryReadKeyCount(context, "ERR Bad number of keys provided"u8, out int keyCount))
        {
            scripts.Run(context, scripts.Functions.Lua, function.Reference, function.Name, function.Flags, keyCount, isEval: false);
        }
    }

    private static bool TryReadKeyCount(CommandContext context, ReadOnlySpan<byte> noNumber, out int count)
    {
        count = 0;
        if (!DecimalNumber.TryParse(context.Args[2], out long number))
        {
            return context.Refuse(noNumber);
        }

        if (number > context.Args.Count - FirstKey)
        {
            return context.Refuse("ERR Number of keys can't be greater than number of args"u8);
        }

        if (number < 0)
        {
            return context.Refuse("ERR Number of keys can't be negative"u8);
        }

        count = (int)number;
        return true;
    }
}
