using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Schema;

namespace AkkaKv.Commands.Search;

/// <summary>What a name stands for. Indexes and aliases share their names.</summary>
internal abstract record IndexOrAlias(string Name)
{
    /// <summary>Reads the request of <see cref="ToRequest"/>.</summary>
    /// <exception cref="SearchException">This release does not support the definition.</exception>
    public static IndexOrAlias Parse(byte[][] request) => request is [var command, var alias, var index] && Ascii.EqualsIgnoreCase(command, "FT.ALIASADD"u8)
        ? new NamedAlias(Encoding.Latin1.GetString(alias), Encoding.Latin1.GetString(index))
        : new NamedIndex(IndexDefinitionParser.Parse(new OwnedRequestArguments(request).View));

    /// <summary>Whether two names mean the same, apart from SKIPINITIALSCAN.</summary>
    public static bool AreSame(IndexOrAlias? left, IndexOrAlias? right) => (left, right) is (NamedIndex one, NamedIndex other)
        ? ReferenceEquals(one.Definition, other.Definition) || IndexCatalog.AreEqual(one.Definition, other.Definition)
        : left == right;

    public static byte[][] Request(params string[] words) => [.. words.Select(Encoding.Latin1.GetBytes)];

    /// <summary>The FT.CREATE or FT.ALIASADD that defines the name.</summary>
    public abstract byte[][] ToRequest();
}

/// <summary>An index.</summary>
internal sealed record NamedIndex(IndexDefinition Definition) : IndexOrAlias(Definition.Name)
{
    public override byte[][] ToRequest() => IndexDefinitionWriter.ToArguments(Definition);

    /// <summary>The FT.ALTER that turns an earlier definition into this one; null if there is none.</summary>
    public byte[][]? ToAlteration(IndexDefinition earlier)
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
