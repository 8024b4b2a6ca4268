using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Engine.Host;
using AkkaKv.Keyspace;
using AkkaKv.Persistence;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Server.Debugging;

/// <summary>The DEBUG subcommands that digest, reload or generate data.</summary>
/// <remarks>RELOAD NOFLUSH with a key that already exists is an error and changes nothing, whereas Redis exits.</remarks>
internal sealed class DebugDataCommands(IServerControl server)
{
    /// <summary>DEBUG DIGEST: replies with a digest of the whole data set.</summary>
    public static void Digest(CommandContext context) =>
        context.Reply.SimpleString(Encoding.ASCII.GetBytes(DataDigest.Of(context.Store, context.Settings.RepliesAsRedis8)));

    /// <summary>DEBUG DIGEST-VALUE [key ...].</summary>
    public static void DigestValues(CommandContext context)
    {
        int count = context.Args.Count - 2;
        context.Reply.Array(count);
        for (int i = 0; i < count; i++)
        {
            context.Reply.SimpleString(
                Encoding.ASCII.GetBytes(DataDigest.OfValue(context.Database.Find(context.Args[i + 2]), context.Settings.RepliesAsRedis8)));
        }
    }

    /// <summary>DEBUG RELOAD [MERGE] [NOFLUSH] [NOSAVE].</summary>
    public void Reload(CommandContext context)
    {
        var options = new DebugReloadOptions(Saves: true, Flushes: true, Merges: false);
        for (int i = 2; i < context.Args.Count; i++)
        {
            if (context.IsWord(i, "MERGE"u8))
            {
                options = options with { Merges = true };
            }
            else if (context.IsWord(i, "NOFLUSH"u8))
            {
                options = options with { Flushes = false };
            }
            else if (context.IsWord(i, "NOSAVE"u8))
            {
                options = options with { Saves = false };
            }
            else
            {
                context.Reply.Error("ERR DEBUG RELOAD only supports the MERGE, NOFLUSH and NOSAVE options."u8);
                return;
            }
        }

        if (server.Reload(options) is { } error)
        {
            context.Reply.Error(error);
            return;
        }

        context.Reply.Ok();
    }

    /// <summary>DEBUG LOADAOF: reloads the data from the append-only file.</summary>
    public void LoadAof(CommandContext context)
    {
        if (server.LoadAof() is { } error)
        {
            context.Reply.Error(error);
            return;
        }

        context.PropagateNothing();
        context.Reply.Ok();
    }

    /// <summary>DEBUG POPULATE count [prefix [size]].</summary>
    public static void Populate(CommandContext context)
    {
        RequestArguments args = context.Args;
        long size = 0;
        if (!DecimalNumber.TryParse(args[2], out long count) || (args.Count > 4 && !DecimalNumber.TryParse(args[4], out size))
            || count < 0 || size < 0 || size > context.Settings.ProtoMaxBulkLength)
        {
            context.Reply.Error(CommonErrorReplies.NotPositive);
            return;
        }

        string prefix = args.Count > 3 ? Encoding.Latin1.GetString(args[3]) : "key";
        for (long i = 0; i < count; i++)
        {
            byte[] key = Encoding.Latin1.GetBytes($"{prefix}:{i}");
            if (context.Database.Find(key).Exists)
            {
                continue;
            }

            byte[] value = Encoding.ASCII.GetBytes($"value:{i}");
            if (size > 0)
            {
                Array.Resize(ref value, (int)size);
            }

            context.Database.SetString(key, value, Database.NoExpiry);
            context.SignalModified(key);
        }

        context.Reply.Ok();
    }
}
