using Akka.Actor;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Cluster;
using AkkaKv.Node.Operations;

namespace AkkaKv.Actors.Operations;

/// <summary>Asks the local node actor to collect every sentinel's status report on the cluster; answered with <see cref="CollectedSentinelReports"/>.</summary>
internal sealed class CollectSentinelViews
{
    public static readonly CollectSentinelViews Instance = new();
}

/// <summary>The status reports (views of the cluster) of the sentinels that answered in time.</summary>
internal sealed record CollectedSentinelReports(IReadOnlyList<SentinelOutlook> Views);

/// <summary>Queries several sentinels in parallel, answers the requester when all have replied or the timeout expires, and stops.</summary>
internal sealed class SentinelReportCollectorActor : LightweightReceiveActor, IWithTimers
{
    /// <summary>
    /// How long to wait for the first sentinel's status report. The time is generous, because the cluster is reported as down if no sentinel answers.
    /// </summary>
    private static readonly TimeSpan FirstAnswerTimeout = TimeSpan.FromSeconds(3);

    /// <summary>
    /// How long to wait for further sentinels once one has answered. It is short, so that a dead sentinel does not delay the status page for long.
    /// </summary>
    private static readonly TimeSpan NextAnswerTimeout = TimeSpan.FromMilliseconds(500);

    private readonly List<SentinelOutlook> _views = [];
    private readonly IReadOnlyList<ICanTell> _sentinels;
    private readonly SentinelViewRequest _question;
    private readonly IActorRef _asker;

    public SentinelReportCollectorActor(IReadOnlyList<ICanTell> sentinels, SentinelViewRequest question, IActorRef asker)
    {
        _sentinels = sentinels;
        _question = question;
        _asker = asker;
        Receive<SentinelOutlook>(OnView);
        Receive<SentinelViewResponse>(view => OnView(SentinelOutlookJsonCodec.TryRead(view)));
        Receive<SentinelQueryTimedOut>(_ => Finish());
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The Akka props that create a <see cref="SentinelReportCollectorActor"/>.</summary>
    /// <param name="sentinels">The node actors of the sentinels.</param>
    /// <param name="question">The request that asks each sentinel for its status report on the cluster.</param>
    /// <param name="asker">The actor that receives the collected sentinel views.</param>
    public static Props Props(IReadOnlyList<ICanTell> sentinels, SentinelViewRequest question, IActorRef asker) =>
        Akka.Actor.Props.Create(() => new SentinelReportCollectorActor(sentinels, question, asker));

    /// <inheritdoc/>
    protected override void PreStart()
    {
        Timers.StartSingleTimer(nameof(SentinelQueryTimedOut), SentinelQueryTimedOut.Instance, _sentinels.Count == 0 ? TimeSpan.Zero : FirstAnswerTimeout);
        foreach (var sentinel in _sentinels)
        {
            sentinel.Tell(_question, Self);
        }
    }

    private void OnView(SentinelOutlook? view)
    {
        if (view is null)
        {
            return;
        }

        // Only a complete status report shortens the wait for the remaining sentinels. A sentinel of an earlier release answers at once, but with an incomplete
        // report.
        if (view is { Self.Id.Length: > 0, IsStandingBy: false })
        {
            Timers.StartSingleTimer(nameof(NextAnswerTimeout), SentinelQueryTimedOut.Instance, NextAnswerTimeout);
        }

        _views.Add(view);
        if (_views.Count == _sentinels.Count)
        {
            Finish();
        }
    }

    private void Finish()
    {
        _asker.Tell(new CollectedSentinelReports(_views.FindAll(view => !view.IsStandingBy)));
        Context.Stop(Self);
    }

    private sealed class SentinelQueryTimedOut
    {
        public static readonly SentinelQueryTimedOut Instance = new();
    }
}
