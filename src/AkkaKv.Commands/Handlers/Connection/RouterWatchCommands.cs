using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Observers;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Connection;

/// <summary>The CLIENT ROUTED subcommands with which a router carries a client's WATCH to another connection, also at the next master.</summary>
/// <remarks>
/// Comparing values would miss a key that was changed and changed back. The replication stream has every change that has survived, and costs nothing until
/// it is searched. In doubt the keys count as changed.
/// <para>
/// The backlog cannot tell after more writes since the WATCH than repl-backlog-size or 4 MB, a second failover, a restart from the files, a full
/// resynchronisation or an accepted loss. Any write that names a key counts as a change, in any database; so do flushes, SWAPDB, changes of functions or
/// indexes, and redis.set_repl. A slot move waits 10 s for the transactions that watch its keys, and then ends their WATCH.
/// </para>
/// </remarks>
internal sealed class RouterWatchCommands(IReplicationControl replication, WatchedKeys watchedKeys)
{
    private const int FirstArgument = 3;

    /// <summary>Bounds the time of a search, whatever the size of the backlog.</summary>
    private const int SearchedBytesMax = 4 * 1024 * 1024;

    /// <summary>CLIENT ROUTED POSITION: replies with the end of the replication stream, for a later REWATCH.</summary>
    public void Position(CommandContext context) => context.Reply.Bulk(replication.Position);

    /// <summary>CLIENT ROUTED REWATCH position [database key]…: watches keys as if WATCH had run at that position.</summary>
    public void Rewatch(CommandContext context)
    {
        var keys = new HashSet<byte[]>(ByteKeyComparer.Instance);
        bool hasExpired = false;
        for (int i = FirstArgument + 1; i < context.Args.Count; i += 2)
        {
            if (!DecimalNumber.TryParse(context.Args[i], out long index) || index < 0 || index >= context.Store.DatabaseCount)
            {
                context.Reply.Error(CommonErrorReplies.Syntax);
                return;
            }

            Database database = context.Store[(int)index];
            hasExpired |= database.Find(context.Args[i + 1]) is { Exists: true } entry && entry.IsExpired(context.NowMs);
            watchedKeys.Watch(context.Session, database, context.Args[i + 1], context.NowMs);
            keys.Add(context.Args[i + 1].ToArray());
        }

        context.Session.Watched.IsDirty |= hasExpired || replication.IsReplica
            || replication.CopyStreamSince(context.Args[FirstArgument], SearchedBytesMax) is not { } stream
            || watchedKeys.UnreplicatedAtOffset >= replication.Offset - stream.Length || MayChange(stream, keys);
        context.Reply.Ok();
    }

    /// <summary>Whether a command may write one of the keys, in any database, or writes without naming keys, as FLUSHALL does.</summary>
    private static bool MayChange(byte[] stream, HashSet<byte[]> keys)
    {
        var (commands, found, watched) = (new RequestBatch(), new List<(int Position, KeySpec Spec)>(), keys.GetAlternateLookup<ReadOnlySpan<byte>>());
        var parser = new RequestParser { BulkLengthMax = int.MaxValue, MultibulkMax = int.MaxValue };
        if (parser.Parse(stream, 0, stream.Length, commands, out int consumed) == ParseStatus.Error || consumed < stream.Length)
        {
            return true;
        }

        for (int i = 0; i < commands.Count; i++)
        {
            RequestArguments command = commands[i];
            found.Clear();
            if (CommandTable.Default.FindForCall(command) is not { } row)
            {
                return true;
            }

            if ((!CommandKeyExtractor.TryFind(row, command, found) || found.Count == 0) && row.Has(CommandFlags.Write))
            {
                return true;
            }

            foreach ((int position, KeySpec spec) in found)
            {
                if (watched.Contains(command[position]) && !spec.Flags.StartsWith("RO", StringComparison.Ordinal))
                {
                    return true;
                }
            }
        }

        return false;
    }
}
