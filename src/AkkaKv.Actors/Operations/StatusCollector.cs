using Akka.Actor;
using AkkaKv.Actors.Composition;
using AkkaKv.Definitions;
using AkkaKv.Node.Backups;
using AkkaKv.Node.Health;
using AkkaKv.Node.Operations;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Operations;

/// <summary>Collects the facts for a <see cref="ClusterStatusBuilder"/> on request. Requests at about the same time share one collection round.</summary>
internal sealed class StatusCollector(RunningNode node, IClock clock) : IClusterStatusSource, IExtension
{
    /// <summary>
    /// How long a collected cluster status is reused: long enough for a distant client to poll again, and shorter than the status page's refresh interval.
    /// </summary>
    private const long ReuseMs = 750;

    private readonly Lock _gate = new();
    private Task<CollectedStatus>? _latest;

    /// <summary>The state of the certificates and secret files of this process.</summary>
    public CredentialOutlook Credentials =>
        CredentialOutlook.Of(node.Actors.DescribeCertificates(), node.Actors.Secrets is { HasFailed: true }, clock.UnixMs());

    /// <inheritdoc/>
    public (bool ExpiresSoon, long SecondsLeft, bool HasReloadFailed) CredentialWarnings
    {
        get
        {
            var (expiresSoon, secondsLeft, hasReloadFailed) = Credentials;
            return (expiresSoon, secondsLeft, hasReloadFailed);
        }
    }

    /// <summary>Gives this machine's part in the cluster's own backup, on any thread. Only <c>akkakv start</c> has one.</summary>
    public Func<OwnBackupState?> ReadBackup { get; set; } = () => null;

    /// <inheritdoc/>
    public string? BackupReport => ReadBackup()?.Report is { PlanVersion: > 0 } report ? report.Write() : null;

    /// <summary>The status collector of an actor's node; null in an actor system without a node.</summary>
    public static StatusCollector? Of(IActorContext context) => context.System.TryGetExtension<StatusCollector>(out var collector) ? collector : null;

    /// <summary>Registers the collector with one of the node's actor systems, so that its actors can find it.</summary>
    public void Register(ActorSystem system) => system.RegisterExtension(new StatusCollectorExtensionId(this));

    /// <summary>Returns the cluster status, reusing a recently collected one if possible.</summary>
    public async Task<ClusterStatus> GetAsync() => (await FindRound().ConfigureAwait(false)).Status;

    /// <inheritdoc/>
    public string Describe(bool isRedacted) =>
        FindRound() is not { IsCompletedSuccessfully: true, Result: var round } ? Section(IClusterStatusSource.Pending) : isRedacted
            ? round.RedactedSection
            : round.Section;

    private static string Section(string value) => $"# Status\r\n{IClusterStatusSource.Section}:{value}\r\n";

    private Task<CollectedStatus> FindRound()
    {
        lock (_gate)
        {
            if (_latest is null or { IsFaulted: true } or { IsCanceled: true }
                || (_latest.IsCompletedSuccessfully && clock.MonotonicMs - _latest.Result.EndedAtMs > ReuseMs))
            {
                _latest = Task.Run(CollectAsync);
            }

            return _latest;
        }
    }

    private async Task<CollectedStatus> CollectAsync()
    {
        var (queries, settings) = (new NodeStatusQueries(node), node.Settings);
        var views = await queries.GatherViewsAsync().ConfigureAwait(false);
        var own = await queries.InspectAsync().ConfigureAwait(false);
        var status = ClusterStatusBuilder.Of(new HealthCheckInput(settings.Name, clock.UnixMs(), own, views)
        {
            ExpectsSentinels = settings.Cluster.Enabled && (settings.Replication.Fencing || settings.Cluster.HasRoster || !settings.Has(RoleSet.Data)),
            Backup = ReadBackup(),
            IsMachine = settings.Cluster.HasRoster,
            HasRotatedToken = node.Actors.Keeper is { HasRotatedToken: true },
            IsRotatingToken = node.Actors.Keeper is { IsRotatingToken: true },
            AwaitsCluster = settings.AwaitedCluster is not null,
            ShardName = settings.IsSpare || settings.AwaitedCluster is not null ? null : settings.Replication.MasterName is { Length: > 0 } name
                ? name
                : settings.Name,
            Address = new HostPort(settings.Gateway.ReachableHost, settings.Gateway.ReachablePort is > 0 and var port ? port : node.EndPoint?.Port ?? 0),
        });

        status = StatusJson.WithPresentAddresses(status, settings.Cluster.Addresses);

        // The status is serialised to JSON here, so that no thread that serves clients has to do it.
        return new CollectedStatus(status, Section(StatusJson.Write(status)), Section(StatusJson.Write(status.Redact())), clock.MonotonicMs);
    }

    private sealed record CollectedStatus(ClusterStatus Status, string Section, string RedactedSection, long EndedAtMs);

    private sealed class StatusCollectorExtensionId(StatusCollector collector) : ExtensionIdProvider<StatusCollector>
    {
        public override StatusCollector CreateExtension(ExtendedActorSystem system) => collector;
    }
}
