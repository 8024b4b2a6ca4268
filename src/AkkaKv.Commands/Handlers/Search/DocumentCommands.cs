using AkkaKv.Commands.Search;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Schema;

namespace AkkaKv.Commands.Handlers.Search;

/// <summary>FT.GET, FT.MGET and FT.DEL, from the time when documents were not ordinary keys.</summary>
internal static class DocumentCommands
{
    public static void Get(CommandContext context) => Write(context, FindIndex(context), context.Args[2]);

    public static void GetMany(CommandContext context)
    {
        SearchIndexCatalogEntry index = FindIndex(context);
        var budget = new RepeatedReplyBudget(context);
        context.Reply.Array(context.Args.Count - 2);
        for (int position = 2; position < context.Args.Count; position++)
        {
            Write(context, index, context.Args[position]);
            if (!budget.TryCharge(context.Args[position]))
            {
                return;
            }
        }
    }

    /// <summary>As in Redis, the key is deleted with or without DD, and whether or not the index has it.</summary>
    public static void Delete(CommandContext context)
    {
        if (context.Args.Count > 4)
        {
            context.WrongArgumentCount();
            return;
        }

        FindIndex(context);
        ReadOnlySpan<byte> key = context.Args[2];
        bool exists = context.LookupWrite(key).Exists;
        if (exists)
        {
            context.LazyFree.Remove(context.Database, key, inBackground: true);
            context.SignalModified(key);
            context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "del"u8, key);
            context.PropagateInstead("UNLINK"u8, key);
        }

        context.Reply.Integer(exists ? 1 : 0);
    }

    public static SearchIndexCatalogEntry FindIndex(CommandContext context) => context.Database.Index == 0
        ? context.FindIndex(1, SearchCommand.UnknownIndex)
        : throw new SearchException("ERR Indexes cover only database 0");

    private static void Write(CommandContext context, SearchIndexCatalogEntry index, ReadOnlySpan<byte> key)
    {
        KeyValueEntry entry = context.LookupRead(key);
        context.Effects.UpdateObservers(context.NowMs);
        if (context.Effects.IsTentative)
        {
            // The run must see its own writes. The index reads the key again when they are committed or undone, before any other client can search.
            context.Effects.KeyMayHaveChanged(key);
        }

        if (!index.IsBuilt || context.Effects.IsTentative)
        {
            index.Index.Refresh(key, context.NowMs);
        }

        if (!entry.Exists || entry.Type != DataType.Hash || !index.Index.Documents.Has(key))
        {
            context.Reply.NullBulk();
            return;
        }

        var hidden = new HiddenFields(index.Definition);
        DeferredLengthReply fields = context.Reply.BeginArray();
        Span<byte> digits = stackalloc byte[CollectionElement.ScratchSize];
        long count = 0;
        foreach (HashField field in context.Database.ReadHash(entry, context.NowMs))
        {
            if (!hidden.Has(field.Name.AsBytes(digits)))
            {
                context.Reply.Bulk(field.Name.AsBytes(digits));
                context.Reply.Bulk(field.Value.AsBytes(digits));
                count += 2;
            }
        }

        context.Reply.EndArray(fields, count);
    }
}
