using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Schema;

namespace AkkaKv.Commands.Search;

/// <summary>What a name stands for. Indexes, aliases and dictionaries share their names.</summary>
internal abstract record IndexOrAlias(string Name)
{
    /// <summary>Reads the request of <see cref="ToRequest"/>.</summary>
    /// <exception cref="SearchException">This release does not support the definition.</exception>
    public static IndexOrAlias Parse(byte[][] request) => request is [var command, var alias, var index] && Ascii.EqualsIgnoreCase(command, "FT.ALIASADD"u8)
        ? new NamedAlias(Encoding.Latin1.GetString(alias), Encoding.Latin1.GetString(index))
        : request is [var name, _, _, ..] && Ascii.EqualsIgnoreCase(name, "FT.DICTADD"u8)
                ? NamedDictionary.Change(null, new OwnedRequestArguments(request).View, adds: true)!
                : new NamedIndex(IndexDefinitionParser.Parse(new OwnedRequestArguments(request).View));

    /// <summary>Whether two names mean the same, apart from SKIPINITIALSCAN.</summary>
    public static bool AreSame(IndexOrAlias? left, IndexOrAlias? right) => (left, right) is (NamedIndex one, NamedIndex other)
        ? ReferenceEquals(one.Definition, other.Definition) || IndexCatalog.AreEqual(one.Definition, other.Definition)
        : (left, right) is (NamedDictionary first, NamedDictionary second) ? first.Name == second.Name && first.HasSameWords(second) : left == right;

    public static byte[][] Request(params string[] words) => [.. words.Select(Encoding.Latin1.GetBytes)];

    /// <summary>The FT.CREATE, FT.ALIASADD or FT.DICTADD that defines the name.</summary>
    public abstract byte[][] ToRequest();
}

/// <summary>An index.</summary>
internal sealed record NamedIndex(IndexDefinition Definition) : IndexOrAlias(Definition.Name)
{
    public override byte[][] ToRequest() => IndexDefinitionWriter.ToArguments(Definition);

    /// <summary>Whether this definition differs from an earlier one in nothing but its synonyms.</summary>
    public bool KeepsIndexOf(IndexDefinition earlier) =>
        IndexCatalog.AreEqual(Definition with { Synonyms = SynonymTable.Empty }, earlier with { Synonyms = SynonymTable.Empty });

    /// <summary>The FT.ALTER and FT.SYNUPDATE requests that turn an earlier definition into this one; null if there are none.</summary>
    public List<byte[][]>? ToChanges(IndexDefinition earlier)
    {
        List<byte[][]>? changes = !Definition.Synonyms.Includes(earlier.Synonyms) ? null
            : KeepsIndexOf(earlier) ? []
            : ToAlteration(earlier with { Synonyms = Definition.Synonyms }) is { } alteration ? [alteration]
            : null;

        // The option keeps a first word that is spelled like it from being taken for it.
        changes?.AddRange(Definition.Synonyms.Pairs.Where(pair => !earlier.Synonyms.Has(pair.Word, pair.Group))
            .GroupBy(pair => pair.Group, pair => pair.Word, (group, words) => Request(["FT.SYNUPDATE", Name, group, "SKIPINITIALSCAN", .. words])));
        return changes;
    }

    private byte[][]? ToAlteration(IndexDefinition earlier)
    {
        byte[][] all = IndexDefinitionWriter.ToArguments(Definition with { SkipsInitialScan = false });
        int known = IndexDefinitionWriter.ToArguments(earlier with { SkipsInitialScan = false }).Length;
        byte[][] request = [.. Request("FT.ALTER", Name, "SCHEMA", "ADD"), .. all.Skip(known)];
        try
        {
            return IndexCatalog.AreEqual(IndexDefinitionParser.Alter(earlier, new OwnedRequestArguments(request).View), Definition) ? request : null;
        }
        catch (SearchException)
        {
            return null;
        }
    }
}

/// <summary>Another name of an index.</summary>
internal sealed record NamedAlias(string Name, string Index) : IndexOrAlias(Name)
{
    public override byte[][] ToRequest() => Request("FT.ALIASADD", Name, Index);
}
