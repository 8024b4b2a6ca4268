using AkkaKv.Cluster.Catalog;
using AkkaKv.DataNode.Durability;
using AkkaKv.Engine;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Maintenance;
using AkkaKv.Engine.Placement;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.DataNode.Catalog;

/// <summary>Proposes the result of a master's <see cref="PlacementCheck"/> or <see cref="PlacementLearner"/>.</summary>
internal sealed class PlacementProposal(DataNodeContext context, CommandEngine engine, ShardQuorum quorum) : ICatalogChangeSource
{
    /// <summary>The pause after a failure, which may come at once and for good, as from a full catalog.</summary>
    private const long PauseMs = 1_000;

    private readonly PlacementCheck _check = engine.CreatePlacementCheck();
    private readonly PlacementLearner _learner = engine.CreatePlacementLearner();
    private readonly bool _learns = context.Settings.LearnsPlacement;
    private long _pausedUntil;
    private PlacementState? _planned;

    /// <inheritdoc/>
    public bool IsWanted => !engine.Replication.IsReplica;

    /// <summary>Whether there is something to propose now.</summary>
    public bool IsDue => context.MonotonicMs >= _pausedUntil && FindNext() is not null;

    /// <inheritdoc/>
    public List<(CatalogWrite Write, CatalogOrigin Origin)> Plan() =>
        (_planned = FindNext()) is { } next ? [(PlacementChange.WriteOf(next), CatalogOrigin.Command)] : [];

    /// <inheritdoc/>
    public bool Finish(bool isAgreed, string? error)
    {
        if (isAgreed && _planned is not null)
        {
            _learner.NoteAgreed(_planned, context.MonotonicMs);
        }

        _pausedUntil = error is null ? 0 : context.MonotonicMs + PauseMs;
        return false;
    }

    private PlacementState? FindNext()
    {
        var learned = _learner.Advance(_learns && IsWanted && engine.Replication.FeatureLevel >= FeatureLevels.LivePlacement, context.MonotonicMs);
        return _check.Advance(quorum.AnswerableOffset, context.Machine.Clock.UnixMs(), context.MonotonicMs) ?? learned;
    }
}
