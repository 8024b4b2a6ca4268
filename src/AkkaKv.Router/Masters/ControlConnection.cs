using AkkaKv.Protocol;

namespace AkkaKv.Router.Masters;

/// <summary>
/// A router event loop's own connection to a master. It shows whether the master can be reached, fetches the master's settings, and reports which clients are
/// active.
/// </summary>
internal sealed class ControlConnection(RoutedShard shard, MasterAddress address) : MasterConnection(shard, address)
{
    private const long ReportAgeMaxMs = 250;

    /// <summary>A machine checks its router every second, and each check sees the report that the previous one has asked for.</summary>
    private const long CheckedReportAgeMaxMs = 2_500;

    /// <summary>The position of the placement rules in a report, after the <see cref="MasterServingState"/>.</summary>
    private const int PlacementAt = 14;

    private readonly List<string> _activity = [];
    private long? _reportedAtMs;
    private long _askedAtMs = shard.Loop.NowMs;

    /// <summary>Whether the master answers the router's requests for reports promptly.</summary>
    public bool IsAnswering => IsUsable && IsTrusted && (IsIdle || Loop.NowMs - _askedAtMs < ReportAgeMaxMs);

    /// <summary>Whether the master has lately reported that it serves. One that does not trust the router gives no reports.</summary>
    public bool HasSeenService => IsUsable && (!IsTrusted || (Loop.NowMs - _reportedAtMs < CheckedReportAgeMaxMs && !Shard.ServingState.RefusesAll));

    public override bool HasTimedOut => base.HasTimedOut || (!IsIdle && Math.Min(SilentMs, Loop.NowMs - _askedAtMs) >= Loop.Limits.SilenceTimeoutMs);

    public override long Id { get; } = shard.Loop.Host.NextClientId();

    public override bool CarriesClients => false;

    /// <summary>Adds a client to the router's next activity report to the master, so that the master's CLIENT LIST does not show that client as idle.</summary>
    public void NoteActivity(long clientId, string command)
    {
        if (IsUsable && IsTrusted && IsIdle)
        {
            _activity.AddRange(RouterRequestBuilder.Number(clientId), command);
        }
    }

    public void Report()
    {
        if (!IsUsable || !IsTrusted)
        {
            return;
        }

        _askedAtMs = IsIdle ? Loop.NowMs : _askedAtMs;
        Loop.Host.RequestCron();
        Ask(RouterRequestBuilder.Routed(["REPORT", .. _activity]).View, OnReport);
        _activity.Clear();
    }

    /// <summary>Sends something that the master's machine must acknowledge: a request for a report, or else an empty line, which servers ignore.</summary>
    public void SendHeartbeat()
    {
        if (IsIdle && IsTrusted)
        {
            Report();
        }
        else if (Socket is not null)
        {
            Output.Write("\r\n"u8);
            Schedule();
        }
    }

    /// <summary>Asks the master for its status report unless there is a recent one. Returns true if the caller should wait for a new report.</summary>
    public bool Refresh()
    {
        if (!IsTrusted || Loop.NowMs - _reportedAtMs < ReportAgeMaxMs)
        {
            return false;
        }

        if (IsIdle)
        {
            Report();
        }

        return true;
    }

    /// <summary>
    /// Ends a client's blocking command with an error, unless it has been served. Closing its connection instead could lose a popped element.
    /// </summary>
    public void Unblock(long clientId)
    {
        if (IsAnswering)
        {
            _askedAtMs = IsIdle ? Loop.NowMs : _askedAtMs;
            Ask(RouterRequestBuilder.Routed("DO", "CLIENT", "UNBLOCK", RouterRequestBuilder.Number(clientId), "ERROR").View);
        }
    }

    protected override void SendSetup()
    {
    }

    protected override void OnReady()
    {
        Report();
        Shard.OnReached();
    }

    protected override void OnEnded() => Shard.OnControlEnded(this);

    private void TakePlacement(RespValue report)
    {
        var placement = report.Items.Count > PlacementAt + 1 ? (report[PlacementAt].Integer, report[PlacementAt + 1].Text) : (0L, (string?)null);
        if (placement != Shard.Placement)
        {
            Shard.Placement = placement;
            Loop.Shards.ReviewPlacement();
        }
    }

    private void OnReport(RespValue reply)
    {
        (Loop.Settings, _reportedAtMs) = (MasterReportedSettings.Read(reply) ?? Loop.Settings, Loop.NowMs);
        if (Shard.Control == this)
        {
            Shard.ServingState = MasterServingState.Read(reply);
            Shard.JudgeDownReport();
            TakePlacement(reply);
            _askedAtMs = IsIdle ? Loop.NowMs : _askedAtMs;
            Shard.Registration.OnReport(this, Shard.ServingState.WantsRegister);
        }
    }
}
