using System.Globalization;
using System.Text;
using AkkaKv.Commands.Handlers.Keys;
using AkkaKv.Definitions;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Storage;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Keyspace.Values.Lists;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Commands.Handlers.Server.Debugging;

/// <summary>The subcommands of DEBUG that show the inside of one value, or write to the log.</summary>
internal sealed class DebugValueCommands(IServerControl server)
{
    private const int WarningLevel = 3;
    private const int EncodedListpackOverhead = 7;

    /// <summary>DEBUG OBJECT key [FAST]: describes how a value is stored.</summary>
    public static void Describe(CommandContext context)
    {
        if (context.Args.Count == 4 && !context.IsWord(3, "FAST"u8))
        {
            context.WrongSubcommand();
            return;
        }

        if (!TryFind(context, out KeyValueEntry entry))
        {
            return;
        }

        long idle = KeyLastAccessClock.IdleSeconds(entry.AccessClock, context.NowMs);
        string line = string.Create(
            CultureInfo.InvariantCulture,
            $"Value at:0x0 refcount:1 encoding:{Encoding.ASCII.GetString(ObjectCommands.EncodingOf(context, entry))} "
                + $"serializedlength:{DumpPayload.SizeOf(entry, compress: true, context.Store.Limits)} lru:{entry.AccessClock} lru_seconds_idle:{idle}");
        if (ObjectCommands.EncodingOf(context, entry).SequenceEqual("quicklist"u8))
        {
            line += DescribeNodes(context, entry);
        }

        context.Reply.SimpleString(Encoding.ASCII.GetBytes(line));
    }

    /// <summary>DEBUG LISTPACK key: writes a value's listpack to the log.</summary>
    public void LogListpack(CommandContext context)
    {
        if (!TryFind(context, out KeyValueEntry entry))
        {
            return;
        }

        if (!ObjectCommands.EncodingOf(entry).SequenceEqual("listpack"u8))
        {
            context.Reply.Error("ERR Not a listpack encoded object."u8);
            return;
        }

        var text = new StringBuilder();
        if (entry.Type == DataType.Hash)
        {
            foreach (HashField field in context.Database.ReadHash(entry))
            {
                Append(text, field.Name);
                Append(text, field.Value);
            }
        }
        else
        {
            SortedSetView set = context.Database.ReadSortedSet(entry);
            for (var walk = set.Walk(0, long.MaxValue, downwards: false); walk.MoveNext();)
            {
                Append(text, walk.Member);
                text.Append(CultureInfo.InvariantCulture, $" {walk.Score}");
            }
        }

        Log($"{{total bytes {DumpPayload.SizeOf(entry, compress: false, context.Store.Limits)}}}{text}");
        context.Reply.SimpleString("Listpack structure printed on stdout"u8);
    }

    /// <summary>DEBUG QUICKLIST key [0|1]: writes a list's nodes to the log.</summary>
    public void LogQuicklist(CommandContext context)
    {
        if (!TryFind(context, out KeyValueEntry entry))
        {
            return;
        }

        if (entry.Type != DataType.List)
        {
            context.Reply.Error("ERR Not a quicklist encoded object."u8);
            return;
        }

        bool withElements = context.Args.Count == 4 && !context.Args[3].SequenceEqual("0"u8);
        int number = 0;
        for (var nodes = new QuicklistNodeEnumerator(context.Database.ReadList(entry), context.Store.Limits.ListPlainLength); nodes.MoveNext();)
        {
            Log($"{{quicklist node({number++})}} {{container : {(nodes.IsPlain ? "PLAIN" : "PACKED")}, size: {SizeOf(nodes)}, count: {nodes.Count}}}");
        }

        if (withElements)
        {
            var text = new StringBuilder();
            foreach (CollectionElement element in context.Database.ReadList(entry))
            {
                Append(text, element);
            }

            Log(text.ToString());
        }

        context.Reply.SimpleString("Quicklist structure printed on stdout"u8);
    }

    /// <summary>DEBUG LOG text: writes the text to the server's log.</summary>
    public void Log(CommandContext context)
    {
        Log(Encoding.UTF8.GetString(context.Args[2]));
        context.Reply.Ok();
    }

    /// <summary>
    /// STRINGMATCH-LEN length pattern: matches the pattern against a string of x's of that length, to test that patterns with many stars stay fast.
    /// </summary>
    public static void MatchLongText(CommandContext context)
    {
        if (!context.TryReadInteger(2, out long length))
        {
            return;
        }

        if (length < 0 || length > context.Settings.ProtoMaxBulkLength)
        {
            context.Reply.Error(CommonErrorReplies.NotPositive);
            return;
        }

        byte[] text = new byte[length];
        Array.Fill(text, (byte)'x');
        context.Reply.Integer(GlobPattern.IsMatch(context.Args[3], text) ? 1 : 0);
    }

    /// <summary>
    /// Formats the quicklist fields of DEBUG OBJECT for a list, as Redis does: the number of quicklist nodes, their average element count and their
    /// uncompressed size.
    /// </summary>
    private static string DescribeNodes(CommandContext context, KeyValueEntry entry)
    {
        ListView list = context.Database.ReadList(entry);
        long count = 0;
        long bytes = 0;
        for (var nodes = new QuicklistNodeEnumerator(list, context.Store.Limits.ListPlainLength); nodes.MoveNext();)
        {
            count++;
            bytes += SizeOf(nodes);
        }

        return string.Create(
            CultureInfo.InvariantCulture,
            $" ql_nodes:{count} ql_avg_node:{(double)list.Count / count:0.00} ql_listpack_max:{context.Store.Limits.ListMaxListpackSize} ql_compressed:0 "
                + $"ql_uncompressed_size:{bytes}");
    }

    private static long SizeOf(in QuicklistNodeEnumerator nodes) => nodes.IsPlain ? nodes.Element.Length : nodes.Entries.Length + EncodedListpackOverhead;

    private static bool TryFind(CommandContext context, out KeyValueEntry entry)
    {
        entry = context.Database.Find(context.Args[2]);
        if (!entry.Exists)
        {
            context.Reply.Error(CommonErrorReplies.NoSuchKey);
        }

        return entry.Exists;
    }

    private void Log(string text) => server.Log(WarningLevel, "DEBUG LOG: " + text);

    private static void Append(StringBuilder text, CollectionElement element) =>
        text.Append(' ').Append(Encoding.Latin1.GetString(element.AsBytes(stackalloc byte[CollectionElement.ScratchSize])));
}
