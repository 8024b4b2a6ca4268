using AkkaKv.Protocol;
using AkkaKv.Routing.Sharing;

namespace AkkaKv.Routing;

/// <summary>What the next reply of the master is for.</summary>
/// <param name="Kind">The kind of the request.</param>
internal readonly record struct PendingReply(RequestKind Kind)
{
    /// <summary>The request, where it has to be remembered once it is accepted.</summary>
    public OwnedArguments? Request { get; init; }

    /// <summary>The reply itself, when the router gives it.</summary>
    public byte[]? Local { get; init; }

    /// <summary>The client is not to see it.</summary>
    public bool IsSwallowed { get; init; }

    /// <summary>It answers what the router tells the master about the client; an error ends the client's connection.</summary>
    public bool IsIntroduction { get; init; }

    /// <summary>The length of the copy that <see cref="RefusedRequests"/> has of the request.</summary>
    public int Kept { get; init; }

    /// <summary>When a node that is no master refused the request for the first time.</summary>
    public long? RefusedSince { get; init; }

    /// <summary>When the request, by its own words, has waited long enough; null: it does not wait.</summary>
    public long? WaitsUntil { get; init; }

    /// <summary>See <see cref="Parked.IsRepeated"/>.</summary>
    public bool IsRepeated { get; init; }

    /// <summary>The number of the transaction that it belongs to; 0: none.</summary>
    public int Transaction { get; init; }

    /// <summary>That transaction began with watched keys, which nobody but this master watches.</summary>
    public bool IsWatched { get; init; }

    /// <summary>It is an EXEC; see <see cref="RoutedTransaction.NeedsAnswer"/>.</summary>
    public bool NeedsAnswer { get; init; }

    /// <summary>It is the EXEC of a transaction that only reads.</summary>
    public bool IsReadingExec { get; init; }

    /// <summary>What held for the request when it was sent.</summary>
    public SharedUse Use { get; init; }
}
