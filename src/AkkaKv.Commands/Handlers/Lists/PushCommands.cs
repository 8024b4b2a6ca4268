using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Lists;

namespace AkkaKv.Commands.Handlers.Lists;

/// <summary>LPUSH, RPUSH, LPUSHX and RPUSHX, which add elements to a list and reply with its new length.</summary>
internal static class PushCommands
{
    /// <summary>LPUSH key element…</summary>
    public static void PushFirst(CommandContext context) => Push(context, ListEnd.First, onlyIfThere: false);

    /// <summary>RPUSH key element…</summary>
    public static void PushLast(CommandContext context) => Push(context, ListEnd.Last, onlyIfThere: false);

    /// <summary>LPUSHX key element…: pushes only if the list already exists.</summary>
    public static void PushFirstIfExists(CommandContext context) => Push(context, ListEnd.First, onlyIfThere: true);

    /// <summary>RPUSHX key element…: pushes only if the list already exists.</summary>
    public static void PushLastIfExists(CommandContext context) => Push(context, ListEnd.Last, onlyIfThere: true);

    private static void Push(CommandContext context, ListEnd end, bool onlyIfThere)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (!context.TryWrite(key, DataType.List, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists && onlyIfThere)
        {
            context.Reply.Integer(0);
            return;
        }

        ListEditor list = context.OpenList(key, entry);
        int count = context.Args.Count - 2;
        for (int i = 0; i < count; i++)
        {
            list.Push(end, context.Args[i + 2]);
        }

        context.Reply.Integer(list.View.Count);
        context.SignalModified(key);
        context.SignalChanged(count - 1);
        context.NotifyKeyspaceEvent(KeyspaceEvents.List, end.PushEvent(), key);
    }
}
