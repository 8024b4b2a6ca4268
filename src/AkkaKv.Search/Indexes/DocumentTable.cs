using AkkaKv.Search.Execution;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Indexes;

/// <summary>The documents of an index, by ids from 0.</summary>
public sealed class DocumentTable
{
    /// <summary>Number of documents.</summary>
    public int Count => 0;

    /// <summary>The key. That of a removed document stays while a matcher from before the removal is not disposed of; if the key comes back meanwhile, it gets the same id.</summary>
    public ReadOnlySpan<byte> KeyOf(int document) => default;

    /// <summary>Changes whenever the key is refreshed or removed, also if no indexed value has changed.</summary>
    public uint VersionOf(int document) => 0;

    /// <summary>Whether the document is there, has not expired, and is in a slot of the query.</summary>
    public bool IsVisible(int document, QueryScope scope) => false;

    /// <summary>The first value of any NUMERIC field. False if the document has none, or the hash field has expired.</summary>
    public bool TryGetNumber(int document, FieldDefinition field, long nowMs, out double number)
    {
        number = 0;
        return false;
    }

    /// <summary>The first value of a SORTABLE field of type TEXT, TAG or GEO, in lower case unless it is UNF or CASESENSITIVE. Valid until the next step.</summary>
    public bool TryGetSortText(int document, FieldDefinition field, long nowMs, out ReadOnlySpan<byte> text)
    {
        text = default;
        return false;
    }
}
