using AkkaKv.Cluster.Catalog;
using AkkaKv.Commands;
using AkkaKv.Engine;
using AkkaKv.Engine.Catalog;

namespace AkkaKv.DataNode.Catalog;

/// <summary>Proposes the index definitions that a master has and the catalog lacks; see <see cref="Commands.Catalog.CatalogIndexes"/>.</summary>
internal sealed class UnagreedIndexes(DataNodeContext context, CommandEngine engine) : ICatalogChangeSource
{
    /// <summary>The pause after a failure, which may come at once and for good, as from a full catalog.</summary>
    private const long PauseMs = 1_000;

    private long _pausedUntil;

    /// <inheritdoc/>
    public bool IsWanted => !engine.Replication.IsReplica && !engine.Replication.IsFenced && engine.Server.Loading is null;

    /// <summary>Whether there is something to propose now.</summary>
    public bool IsDue => IsWanted && context.MonotonicMs >= _pausedUntil && engine.Catalog.Indexes.FindUnagreed().Count > 0;

    /// <inheritdoc/>
    public List<(CatalogWrite Write, CatalogOrigin Origin)> Plan() =>
        [.. engine.Catalog.Indexes.FindUnagreed().Select(write => (write, write.IsImported ? CatalogOrigin.Imported : CatalogOrigin.Command))];

    /// <inheritdoc/>
    public bool Finish(bool isAgreed, string? error)
    {
        _pausedUntil = error is null ? 0 : context.MonotonicMs + PauseMs;
        return false;
    }
}
