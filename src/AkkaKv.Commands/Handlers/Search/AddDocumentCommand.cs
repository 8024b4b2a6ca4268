using System.Text;
using AkkaKv.Commands.Handlers.Hashes;
using AkkaKv.Definitions;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Schema;

namespace AkkaKv.Commands.Handlers.Search;

/// <summary>The old <c>FT.ADD index key score [REPLACE [PARTIAL] [NOCREATE]] [LANGUAGE name] [PAYLOAD bytes] FIELDS …</c>, which runs as HMSET.</summary>
/// <remarks>
/// Redis adds SCORE_FIELD, LANGUAGE_FIELD or PAYLOAD_FIELD to an index that lacks it. A write of one key cannot change the definition at all shards, so here
/// the index must have the field.
/// </remarks>
internal static class AddDocumentCommand
{
    public static void Run(CommandContext context)
    {
        IndexDefinition index = DocumentCommands.FindIndex(context).Definition;
        RequestArguments args = context.Args;
        List<byte[]> write = ["HMSET"u8.ToArray(), args[2].ToArray()];
        if (!DoubleReader.TryParse(args[3], out double score) || score is < 0 or > 1)
        {
            throw new SearchException(score is < 0 or > 1 ? "Score must be between 0 and 1" : "Could not parse document score");
        }

        if (index.ScoreField is not null || score != index.DefaultScore)
        {
            AddField(write, index.ScoreField, "SCORE", args[3]);
        }

        HashSet<string> flags = ReadOptions(context, index, write);
        if (!context.TryWrite(args[2], DataType.Hash, out KeyValueEntry entry))
        {
            return;
        }

        if (entry.Exists ? !flags.Contains("REPLACE") : flags.Contains("NOCREATE"))
        {
            throw new SearchException(entry.Exists ? "Document already exists" : "Document does not exist");
        }

        if (entry.Exists && !flags.Contains("PARTIAL"))
        {
            context.LazyFree.Remove(context.Database, args[2], inBackground: true);
            context.PropagateInstead("UNLINK"u8, args[2]);
        }

        try
        {
            context.Args = new OwnedRequestArguments([.. write]).View;
            FieldWriteCommands.MultiSet(context);
        }
        finally
        {
            context.Args = args;
        }

        context.PropagateInstead(write.Count);
        write.ForEach(word => context.PropagateArgument(word));
    }

    /// <summary>Adds the fields to <paramref name="write"/>, and returns the options without a value.</summary>
    private static HashSet<string> ReadOptions(CommandContext context, IndexDefinition index, List<byte[]> write)
    {
        RequestArguments args = context.Args;
        HashSet<string> flags = [];
        int position = 4;
        for (; position < args.Count - 1 && !context.IsWord(position, "FIELDS"u8); position++)
        {
            string option = CommonErrorReplies.Shown(args[position]).ToUpperInvariant();
            if (option is "LANGUAGE" or "PAYLOAD")
            {
                AddField(write, option == "LANGUAGE" ? index.LanguageField : index.PayloadField, option, args[++position]);
                continue;
            }

            flags.Add(option is "REPLACE" or "PARTIAL" or "NOCREATE"
                ? option
                : throw new SearchException(option is "IF" or "NOSAVE" ? $"{option} is not supported" : $"Unknown keyword `{option}` provided"));
        }

        int count = args.Count - position - 1;
        write.AddRange(count > 0 && count % 2 == 0
            ? args.ToList().Skip(position + 1)
            : throw new SearchException(count <= 0 ? "No field list found" : "Fields must be specified in FIELD VALUE pairs"));
        return flags;
    }

    private static void AddField(List<byte[]> write, string? field, string option, ReadOnlySpan<byte> value) => write.AddRange(
        Encoding.Latin1.GetBytes(field ?? throw new SearchException($"ERR A document's own {option} needs an index with {option}_FIELD")), value.ToArray());
}
