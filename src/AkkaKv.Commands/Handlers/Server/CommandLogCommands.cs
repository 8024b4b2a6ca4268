using AkkaKv.Engine.Statistics;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>SLOWLOG and Valkey's COMMANDLOG. COMMANDLOG shows the slow log, and also the logs of large requests and large replies.</summary>
internal sealed class CommandLogCommands(CommandCallRecorder calls, CommandLog slowLog)
{
    private const int DefaultCount = 10;

    /// <summary>SLOWLOG GET [count].</summary>
    public void GetSlow(CommandContext context)
    {
        long count = DefaultCount;
        if (context.Args.Count > 3)
        {
            context.WrongSubcommand();
        }
        else if (context.Args.Count == 2 || TryReadCount(context, out count))
        {
            Write(context.Reply, slowLog, count);
        }
    }

    /// <summary>SLOWLOG LEN.</summary>
    public void LengthOfSlow(CommandContext context) => context.Reply.Integer(slowLog.Count);

    /// <summary>SLOWLOG RESET.</summary>
    public void ResetSlow(CommandContext context)
    {
        slowLog.Clear();
        context.Reply.Ok();
    }

    /// <summary>COMMANDLOG GET count type.</summary>
    public void Get(CommandContext context)
    {
        if (TryReadCount(context, out long count) && FindLog(context, 3) is { } log)
        {
            Write(context.Reply, log, count);
        }
    }

    /// <summary>COMMANDLOG LEN type.</summary>
    public void Length(CommandContext context)
    {
        if (FindLog(context, 2) is { } log)
        {
            context.Reply.Integer(log.Count);
        }
    }

    /// <summary>COMMANDLOG RESET type.</summary>
    public void Reset(CommandContext context)
    {
        if (FindLog(context, 2) is { } log)
        {
            log.Clear();
            context.Reply.Ok();
        }
    }

    private static bool TryReadCount(CommandContext context, out long count)
    {
        if (DecimalNumber.TryParse(context.Args[2], out count) && count >= -1)
        {
            return true;
        }

        return context.Refuse("ERR count should be greater than or equal to -1"u8);
    }

    /// <summary>Returns the command log whose type an argument names. For an unknown type, writes an error and returns null.</summary>
    private CommandLog? FindLog(CommandContext context, int index)
    {
        CommandLog? log = context.IsWord(index, "SLOW"u8) ? slowLog
            : context.IsWord(index, "LARGE-REQUEST"u8) ? calls.LargeRequests
            : context.IsWord(index, "LARGE-REPLY"u8) ? calls.LargeReplies
            : null;
        if (log is null)
        {
            context.Reply.Error("ERR type should be one of the following: slow, large-request, large-reply"u8);
        }

        return log;
    }

    private static void Write(ReplyWriter reply, CommandLog log, long count)
    {
        int shown = (int)(count < 0 ? log.Count : Math.Min(count, log.Count));
        reply.Array(shown);
        foreach (CommandLogEntry entry in log.Entries.Take(shown))
        {
            reply.Array(6);
            reply.Integer(entry.Id);
            reply.Integer(entry.TimeSeconds);
            reply.Integer(entry.Amount);
            reply.Array(entry.Arguments.Count);
            foreach (byte[] argument in entry.Arguments)
            {
                reply.Bulk(argument);
            }

            reply.Bulk(entry.Address);
            reply.Bulk(entry.ClientName);
        }
    }
}
