using System.Collections.Immutable;
using System.Text;
using AkkaKv.Commands.Search;
using AkkaKv.Commands.Search.Shards;
using AkkaKv.Protocol;
using AkkaKv.Search.Schema;

namespace AkkaKv.Commands.Handlers.Search;

/// <summary>The commands on synonyms and dictionaries. A change is applied directly, so that its time does not depend on the words that are there.</summary>
internal static class VocabularyCommands
{
    public static void UpdateSynonyms(CommandContext context)
    {
        var index = (NamedIndex)IndexDefinitionCommands.Plan(context).Writes.Values.Single()!;
        context.Indexes.SetSynonyms(context.Indexes.Find(index.Name)!, index.Definition.Synonyms);
        context.SignalChanged();
        context.Reply.Ok();
    }

    public static void AddSynonyms(CommandContext context) => context.Reply.Error("No longer supported, use FT.SYNUPDATE");

    public static void DumpSynonyms(CommandContext context)
    {
        SynonymTable synonyms = context.FindIndex(1, SearchCommand.UnknownIndex).Definition.Synonyms;
        context.Reply.Map(synonyms.GroupsOfWord.Count);
        foreach ((string word, ImmutableSortedSet<string> groups) in synonyms.GroupsOfWord)
        {
            context.Reply.Bulk(Encoding.Latin1.GetBytes(word));
            context.Reply.Array(groups.Count);
            WriteAll(context.Reply, groups);
        }
    }

    /// <summary>FT.DICTADD and FT.DICTDEL, which answer with the number of words that they have added or removed.</summary>
    public static void ChangeDictionary(CommandContext context)
    {
        int changed = 0;
        foreach ((string name, IndexOrAlias? value) in IndexDefinitionCommands.Plan(context).Writes)
        {
            changed = Math.Abs(CountOf(value) - CountOf(context.Indexes.Read(name)));
            context.Indexes.SetDictionary(name, (NamedDictionary?)value);
        }

        context.SignalChanged(changed);
        context.Reply.Integer(changed);
    }

    public static void DumpDictionary(CommandContext context)
    {
        ImmutableSortedSet<string> words = FindWords(context, context.Name(1)) ?? [];
        context.Reply.Set(words.Count);
        WriteAll(context.Reply, words);
    }

    /// <summary>The words of a dictionary; null if there is none.</summary>
    public static ImmutableSortedSet<string>? FindWords(CommandContext context, string title)
    {
        RoutedSearchRequests.RequireCurrent(context, NamedDictionary.NameOf(title));
        return (context.Indexes.Read(NamedDictionary.NameOf(title)) as NamedDictionary)?.Words;
    }

    private static int CountOf(IndexOrAlias? dictionary) => (dictionary as NamedDictionary)?.Words.Count ?? 0;

    private static void WriteAll(ReplyWriter reply, ImmutableSortedSet<string> names)
    {
        foreach (string name in names)
        {
            reply.Bulk(Encoding.Latin1.GetBytes(name));
        }
    }
}
