namespace AkkaKv.Protocol;

/// <summary>What an entry of the catalog describes. Entries are applied in this order, and the numbers are stored.</summary>
public enum CatalogKind
{
    /// <summary>A setting, by its main name, with the value that CONFIG GET shows.</summary>
    Setting = 0,

    /// <summary>A user's ACL rules without the passwords; no value if the user is deleted.</summary>
    User = 1,

    /// <summary>
    /// A user's passwords: <c>nopass</c>, or their hashes. They are an entry of their own, so that a new password in the configuration leaves the rules alone.
    /// </summary>
    Passwords = 2,

    /// <summary>The source of a function library, one character for each byte; no value if the library is deleted.</summary>
    Library = 3,

    /// <summary>The FT.CREATE or FT.ALIASADD that defines a name, in RESP, one character for each byte; no value if the index or alias is deleted.</summary>
    Index = 4,

    /// <summary>The one entry with all placement rules: a <see cref="Records.PlacementState"/> in Base64.</summary>
    Placement = 5,

    /// <summary>The one entry with the cluster's <see cref="Protocol.StandbyRole"/>.</summary>
    StandbyRole = 11,
}

/// <summary>Names an entry of the catalog, which holds the state of a cluster that is not a key.</summary>
public readonly record struct CatalogKey(CatalogKind Kind, string Name) : IComparable<CatalogKey>
{
    /// <summary>Whether the value is saved and replicated with the keys. No node has one of its own in a configuration file.</summary>
    public bool IsWrittenByMasters => Kind is CatalogKind.Library or CatalogKind.Index or CatalogKind.Placement;

    /// <summary>Whether only the catalog gives the value, so that no node's own files or commands can take precedence.</summary>
    public bool IsOnlyInCatalog => IsWrittenByMasters || Kind == CatalogKind.StandbyRole;

    /// <inheritdoc/>
    public int CompareTo(CatalogKey other) => Kind != other.Kind ? Kind - other.Kind : string.CompareOrdinal(Name, other.Name);

    /// <summary>Names the entry for a log line.</summary>
    public override string ToString() => Kind switch
    {
        CatalogKind.Setting => $"the setting {Name}",
        CatalogKind.User => $"the user {Name}",
        CatalogKind.Passwords => $"the password of the user {Name}",
        CatalogKind.Index => $"the search index or alias {Name.ReplaceLineEndings(" ")}",
        CatalogKind.Placement => "the placement rules",
        CatalogKind.StandbyRole => "the role of primary or standby",
        _ => $"the function library {Name}",
    };
}
