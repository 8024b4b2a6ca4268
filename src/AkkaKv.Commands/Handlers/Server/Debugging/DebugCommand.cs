using System.Text;
using AkkaKv.Definitions;

namespace AkkaKv.Commands.Handlers.Server.Debugging;

/// <summary>
/// The DEBUG subcommands that server and client tests use, as in Redis 7.0.15, plus STRINGMATCH-LEN from later versions. Those that crash or corrupt the
/// process, or query Redis's allocator or cluster bus, are omitted.
/// </summary>
internal sealed class DebugCommand(DebugSwitchCommands debugSwitch, DebugValueCommands debugValue, DebugDataCommands debugData)
{
    private DebugSubcommand[] All => field ??=
    [
        new("CHANGE-REPL-ID", 0, 0, debugSwitch.ChangeReplicationId, "", "Begins a new replication history; replicas resynchronise in full."),
        new("DIGEST", 0, 0, DebugDataCommands.Digest, "", "Answers a digest of all data, the same as a Redis with the same data."),
        new("DIGEST-VALUE", 0, int.MaxValue, DebugDataCommands.DigestValues, "[key ...]", "Answers a digest of each value."),
        new("ERROR", 1, 1, context => context.Reply.Error(context.Args[2]), "text", "Answers that error."),
        new("HELP", 0, 0, Help, "", "Shows this."),
        new("HTSTATS", 1, 1, DebugHashTableCommands.DescribeDatabase, "database", "Shows the hash table statistics of a database."),
        new("HTSTATS-KEY", 1, 1, DebugHashTableCommands.DescribeValue, "key", "Shows the hash table statistics of a large value."),
        new("JMAP", 0, 0, DebugHashTableCommands.DescribeHeaps, "", "Shows how much memory each database takes."),
        new("LISTPACK", 1, 1, debugValue.LogListpack, "key", "Writes the elements of a compact hash or sorted set to the server's log."),
        new("LOADAOF", 0, 0, debugData.LoadAof, "", "Replaces the data with the content of the append-only file."),
        new("LOG", 1, 1, debugValue.Log, "text", "Writes a line to the server's log."),
        new("OBJECT", 1, 2, DebugValueCommands.Describe, "key [FAST]", "Shows the internals of a value."),
        new("PAUSE-CRON", 1, 1, DebugSwitchCommands.PauseCron, "0|1", "Pauses or resumes the periodic tasks."),
        new("POPULATE", 1, 3, DebugDataCommands.Populate, "count [prefix [size]]", "Creates that many string keys."),
        new("PROTOCOL", 1, 1, DebugProtocolCommand.Write, DebugProtocolCommand.Types, "Answers a reply of that type."),
        new("QUICKLIST", 1, 2, debugValue.LogQuicklist, "key [0|1]", "Writes the nodes of a list to the server's log; with 1 their elements, too."),
        new("QUICKLIST-PACKED-THRESHOLD", 1, 1, DebugSwitchCommands.SetPackedThreshold, "size",
            "List elements of at least this size get their own plain node. 0 means 1gb."),
        new("RELOAD", 0, 3, debugData.Reload, "[MERGE] [NOFLUSH] [NOSAVE]", "Saves a snapshot and loads it, replacing or merging with the data."),
        new("REPLICATE", 1, int.MaxValue, DebugSwitchCommands.Replicate, "command [argument ...]", "Sends replicas a command that is not executed here."),
        new("REPLYBUFFER", 2, 2, DebugSwitchCommands.ReplyBuffer, "PEAK-RESET-TIME NEVER|RESET|milliseconds or RESIZING 0|1",
            "Does nothing: a connection has a buffer for replies only while there are some."),
        new("SET-ACTIVE-EXPIRE", 1, 1, DebugSwitchCommands.SetActiveExpire, "0|1", "Switches the search for expired keys off or on."),
        new("SET-DISABLE-DENY-SCRIPTS", 1, 1, DebugSwitchCommands.AllowDeniedInScripts, "0|1", "Lets scripts call commands that are not allowed in them."),
        new("SET-SKIP-CHECKSUM-VALIDATION", 1, 1, DebugSwitchCommands.SkipChecksums, "0|1", "Lets RESTORE take payloads with a wrong checksum."),
        new("SLEEP", 1, 1, debugSwitch.Sleep, "seconds", "Stops the server for that time."),
        new("STRINGMATCH-LEN", 2, 2, DebugValueCommands.MatchLongText, "length pattern", "Matches a pattern with a text of that length."),
        new("STRUCTSIZE", 0, 0, context => context.Reply.SimpleString(Encoding.ASCII.GetBytes($"bits:{8 * IntPtr.Size}")), "",
            "Says how many bits an address has."),
    ];

    public void Run(CommandContext context)
    {
        int arguments = context.Args.Count - 2;
        foreach (DebugSubcommand subcommand in All)
        {
            if (arguments >= subcommand.ArgumentsMin && arguments <= subcommand.ArgumentsMax && context.IsWord(1, Encoding.ASCII.GetBytes(subcommand.Name)))
            {
                subcommand.Run(context);
                return;
            }
        }

        context.WrongSubcommand();
    }

    private void Help(CommandContext context)
    {
        context.Reply.Array(1 + (2 * All.Length));
        context.Reply.SimpleString(
            Encoding.Latin1.GetBytes($"{CommonErrorReplies.Container(context.Args)} <subcommand> [<argument> ...], where the subcommand is one of these:"));
        foreach (DebugSubcommand subcommand in All)
        {
            context.Reply.SimpleString(Encoding.ASCII.GetBytes($"{subcommand.Name} {subcommand.Usage}".TrimEnd()));
            context.Reply.SimpleString(Encoding.ASCII.GetBytes($"    {subcommand.Summary}"));
        }
    }
}
