using System.Buffers.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Host;

namespace AkkaKv.Commands.Handlers.Server.Debugging;

/// <summary>The subcommands of DEBUG that change how the server behaves.</summary>
/// <remarks>QUICKLIST-PACKED-THRESHOLD applies to all lists at once, and not only to the elements that are added later.</remarks>
internal sealed class DebugSwitchCommands(IServerControl server, IReplicationControl replication)
{
    /// <summary>Redis's maximum for QUICKLIST-PACKED-THRESHOLD: a little below the 32-bit length limit of a plain node.</summary>
    private const long PackedThresholdMax = (1L << 32) - (1L << 20);

    private const double SleepMaxSeconds = 86400;

    /// <summary>DEBUG SLEEP seconds. As in Redis, a non-numeric argument means 0.</summary>
    public void Sleep(CommandContext context)
    {
        if (Utf8Parser.TryParse(context.Args[2], out double seconds, out _) && seconds > 0)
        {
            server.Sleep(TimeSpan.FromSeconds(Math.Min(seconds, SleepMaxSeconds)));
        }

        context.Reply.Ok();
    }

    /// <summary>DEBUG SET-ACTIVE-EXPIRE 0|1.</summary>
    public static void SetActiveExpire(CommandContext context)
    {
        context.Settings.ActiveExpire = IsOn(context, 2);
        context.Reply.Ok();
    }

    /// <summary>DEBUG PAUSE-CRON 0|1.</summary>
    public static void PauseCron(CommandContext context)
    {
        context.Settings.PausesCron = IsOn(context, 2);
        context.Reply.Ok();
    }

    /// <summary>DEBUG SET-DISABLE-DENY-SCRIPTS 0|1.</summary>
    public static void AllowDeniedInScripts(CommandContext context)
    {
        context.Settings.AllowsDeniedInScripts = IsOn(context, 2);
        context.Reply.Ok();
    }

    /// <summary>DEBUG SET-SKIP-CHECKSUM-VALIDATION 0|1.</summary>
    public static void SkipChecksums(CommandContext context)
    {
        context.Settings.SkipsPayloadChecksums = IsOn(context, 2);
        context.Reply.Ok();
    }

    /// <summary>DEBUG QUICKLIST-PACKED-THRESHOLD size.</summary>
    public static void SetPackedThreshold(CommandContext context)
    {
        if (!MemorySize.TryParse(System.Text.Encoding.Latin1.GetString(context.Args[2]), out long length) || length > PackedThresholdMax)
        {
            context.Reply.Error("ERR argument must be a memory value bigger than 1 and smaller than 4gb"u8);
            return;
        }

        context.Store.Limits.ListPlainLength = length == 0 ? EncodingLimits.ListPlainLengthDefault : length;
        context.Reply.Ok();
    }

    /// <summary>DEBUG CHANGE-REPL-ID: gives the node a new replication id.</summary>
    public void ChangeReplicationId(CommandContext context)
    {
        replication.Diverged();
        context.Reply.Ok();
    }

    /// <summary>REPLICATE command [argument ...]: propagates the command unchecked, in the replication stream's current database.</summary>
    public static void Replicate(CommandContext context)
    {
        context.PropagateNothing();
        context.Effects.Propagate(Math.Max(context.Effects.SelectedDatabase, 0), context.Args.Count - 2);
        for (int i = 2; i < context.Args.Count; i++)
        {
            context.Effects.PropagateArgument(context.Args[i]);
        }

        context.Reply.Ok();
    }

    /// <summary>DEBUG REPLYBUFFER PEAK-RESET-TIME|RESIZING value.</summary>
    public static void ReplyBuffer(CommandContext context)
    {
        if (context.IsWord(2, "PEAK-RESET-TIME"u8))
        {
            if (!context.IsWord(3, "NEVER"u8) && !context.IsWord(3, "RESET"u8) && !context.TryReadInteger(3, out _))
            {
                return;
            }
        }
        else if (!context.IsWord(2, "RESIZING"u8))
        {
            context.WrongSubcommand();
            return;
        }

        context.Reply.Ok();
    }

    /// <summary>As with C's atoi, an argument that does not start with a number is 0.</summary>
    private static bool IsOn(CommandContext context, int index) => Utf8Parser.TryParse(context.Args[index], out long value, out _) && value != 0;
}
