using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Catalog;

/// <summary>The data node's side of the catalog, which the engine calls.</summary>
public interface ICatalogHost
{
    /// <summary>Whether this node is a master whose lease has lapsed.</summary>
    bool IsIsolated { get; }

    /// <summary>Whether changes go through the catalog: the cluster has its feature level, or is about to reach it.</summary>
    bool TakesChanges { get; }

    /// <inheritdoc cref="IPendingWriteHost"/>
    IPendingWriteHost PendingWrites { get; }

    /// <summary>Whether clients must wait, because the node may have missed a change. Asked only while <see cref="CatalogGate.IsUnchecked"/>.</summary>
    bool HoldsClients();

    /// <summary>Has the sentinels agree on a request's change, or only checks that they answer, and then resumes the request.</summary>
    void Submit(BlockedOnCatalog request);

    /// <summary>Called when a resumed request has run or was refused, before any other request runs.</summary>
    void Ended(BlockedOnCatalog request);

    /// <summary>Called after a client has changed a value on this node alone.</summary>
    void ChangedLocally(CatalogKey key);

    /// <summary>Takes back such a change, because the catalog has revoked the user who made it.</summary>
    void Undo(CatalogKey key, string author);

    /// <summary>The value of the catalog's entry; null if there is none.</summary>
    string? FindAgreed(CatalogKey key);

    /// <summary>The value on which a change through a router builds, if a command at this node has replaced it; otherwise null.</summary>
    CatalogWrite? FindShared(CatalogKey key);

    /// <summary>Applies the catalog's entry again, if it has one, because a node without the catalog has overwritten the value.</summary>
    void Reapply(CatalogKey key);

    /// <summary>Returns the entries that take precedence over the users of an ACL file that is being loaded.</summary>
    IEnumerable<CatalogWrite> OverrideUsers(IReadOnlyDictionary<CatalogKey, string> loaded);
}

/// <summary>A value for an entry of the catalog.</summary>
/// <param name="Key">The entry.</param>
/// <param name="Value">The value, as <see cref="CatalogKind"/> describes it.</param>
public sealed record CatalogWrite(CatalogKey Key, string? Value)
{
    /// <summary>Whether the entry is to be removed, so that the catalog says nothing about the key.</summary>
    public bool IsRemoval { get; init; }

    /// <summary>Whether the request leaves the value as it is, and other nodes need it only if they have no way to know it.</summary>
    public bool IsImplied { get; init; }

    /// <summary>Whether a node had the value before the catalog named it.</summary>
    public bool IsImported { get; init; }

    /// <summary>See <see cref="PendingCatalogWrites.WriterOf"/>; 0 for any other write.</summary>
    public long Writer { get; init; }

    /// <summary>Leaves out the value, which may be a secret.</summary>
    public override string ToString() => Key.ToString();
}
