using AkkaKv.Protocol;

namespace AkkaKv.Engine.Sessions;

/// <summary>The state of a session whose request is not executed yet, and waits in <see cref="Catalog.CatalogGate"/>.</summary>
public sealed record BlockedOnCatalog(ClientSession Session, OwnedRequestArguments Request) : QueuedForResume(Session, Request)
{
    /// <summary>Whether the sentinels have agreed on the request's change.</summary>
    internal bool IsAgreed { get; set; }

    /// <summary>Whether the sentinels answer, and the request is now to run and leave its change to <see cref="Catalog.PendingCatalogWrites"/>.</summary>
    internal bool RunsFirst { get; set; }

    /// <summary>The entries that the request's last plan writes.</summary>
    internal CatalogKey[] PlannedKeys { get; set; } = [];

    /// <summary>The reply that the client gets instead of the request's; null if the request is to run.</summary>
    internal string? Error { get; set; }
}
