namespace AkkaKv.Engine.Catalog;

/// <summary>The data node's side of the <see cref="PendingCatalogWrites"/>, which the engine calls.</summary>
public interface IPendingWriteHost
{
    /// <summary>The id of the node's cluster.</summary>
    string ClusterId { get; }

    /// <summary>The version of the catalog that the engine has.</summary>
    long AppliedVersion { get; }

    /// <summary>The error for a request whose writes the catalog could not take after the pending ones; otherwise null.</summary>
    string? FindRefusal(IEnumerable<CatalogWrite> writes);

    /// <summary>Called before a transaction runs. Returns those of its planned writes that the catalog needs.</summary>
    List<CatalogWrite> BeforeTransaction(List<CatalogWrite> planned);

    /// <summary>Called when a request has added writes.</summary>
    /// <param name="isTransaction">Whether all changes that have not been proposed yet must wait for these writes.</param>
    /// <param name="answer">Ends the wait of the reply, if it waits: with null when the catalog has the writes, or else with an error.</param>
    void OnAdded(bool isTransaction, Action<string?>? answer);
}
