using AkkaKv.Cluster.Machines;
using AkkaKv.Definitions.Access;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;
using Google.Protobuf;

namespace AkkaKv.Node.Rotation;

/// <summary>
/// Changes the secret files of a machine of <c>akkakv start</c>, which the <see cref="Secrets.FileWatcher"/> then loads. Safe from any thread: the disk is
/// used only on a queue of its own.
/// </summary>
/// <remarks>
/// A shared secret spreads by itself: every hello names its versions, and a machine that has a higher one answers with it. A token never travels that way,
/// because a holder of the former token could send a hello too. Only the end of its rotation spreads, which needs no more than its fingerprint.
/// </remarks>
internal sealed class SecretKeeper : IMachineSecrets
{
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(1);

    private readonly NodeSettings _settings;
    private readonly TlsContext _tls;
    private readonly TlsContext _applicationTls;
    private readonly IDisk _disk;
    private readonly ILog _log;
    private readonly SecretDirectory _directory;
    private readonly SerialQueue _queue;

    /// <summary>Replaced as a whole, and never changed.</summary>
    private volatile SecretReport _report = new();
    private volatile Roster? _roster;
    private volatile int _featureLevel;
    private volatile bool _isStopped;
    private int _queuedSteps;
    private IDisposable? _recheck;

    private SecretKeeper(NodeSettings settings, TlsContext tls, TlsContext applicationTls, MachineServices machine, ILog log)
    {
        (_settings, _tls, _applicationTls, _disk, _log) = (settings, tls, applicationTls, machine.Disk, log);
        _directory = new SecretDirectory(machine.Disk, settings);
        _queue = new SerialQueue(machine.Workers, Fail);
    }

    /// <summary>Starts the keeper, before the node's first connection. Returns null unless the node is a machine of <c>akkakv start</c>.</summary>
    public static SecretKeeper? Start(NodeSettings settings, TlsContext tls, TlsContext applicationTls, MachineServices machine, ILog log)
    {
        if (!new SecretDirectory(machine.Disk, settings).Exists)
        {
            return null;
        }

        tls.Links = new TlsLinks(tls);
        var keeper = new SecretKeeper(settings, tls, applicationTls, machine, log);
        keeper.Post(change: null);
        return keeper;
    }

    /// <summary>Whether the cluster's token has ever been rotated. Only then does a machine record the hash seed.</summary>
    public bool HasRotatedToken => _report.HasHashSeed;

    /// <summary>Whether the machine accepts two tokens.</summary>
    public bool IsRotatingToken => _report.Summary is { FormerFingerprint.Length: > 0 };

    /// <summary>Begins no further change.</summary>
    public void Stop() => _isStopped = true;

    /// <summary>Takes the machine's view of its cluster, and returns the summary for its hello; null if there is none to send.</summary>
    public SecretSummary? Summarize(Roster? roster, int featureLevel)
    {
        (_roster, _featureLevel) = (roster, featureLevel);
        return featureLevel >= FeatureLevels.SharedSecrets ? _report.Summary : null;
    }

    /// <summary>Handles the summary of another machine of the roster.</summary>
    /// <param name="theirs">The summary from its hello.</param>
    /// <param name="send">Sends it a secret, on any thread.</param>
    public void Compare(SecretSummary theirs, Action<SharedSecret> send)
    {
        if (_report.Summary is not { } own)
        {
            return;
        }

        if (theirs.Phase == TokenPhase.Finished && own.FormerFingerprint.Length > 0 && theirs.TokenFingerprint == own.TokenFingerprint)
        {
            Post(record => Change(record, new TokenChange { Phase = TokenPhase.Finished, Token = record.Token }));
        }

        // A machine that has missed the end of a rotation would give the secret to a holder of the former token.
        if (theirs.AdmitsFormerToken && !own.AdmitsFormerToken)
        {
            return;
        }

        foreach (var name in own.Versions.Keys.Where(name => own.Versions[name] > theirs.Versions.GetValueOrDefault(name)))
        {
            Post(record =>
            {
                var secret = _directory.ReadSecret(name);
                secret.Version = record.Versions[name];
                send(secret);
            });
        }
    }

    /// <summary>Stores a secret, unless the machine has that version or a higher one.</summary>
    public void Take(SharedSecret secret) => Post(record =>
    {
        if (SharedSecrets.IsValid(secret) && secret.Version > record.Versions.GetValueOrDefault(secret.Name))
        {
            (record.Versions[secret.Name], record.UnwrittenSecret) = (secret.Version, secret);
            _directory.Commit(record);
            _log.Info("The file {0} has changed for the whole cluster", secret.Name);
        }
    });

    /// <inheritdoc/>
    public string? Answer(string request)
    {
        if (Parse(request) is not { } parsed)
        {
            return null;
        }

        var mayChange = _featureLevel >= FeatureLevels.SharedSecrets;
        if (mayChange && parsed.Secret is { } secret)
        {
            Take(secret);
        }
        else
        {
            Post(mayChange && parsed.Token is { } change ? record => Change(record, change) : null);
        }

        var (report, roster) = (_report.Clone(), _roster);
        (report.FeatureLevel, report.RosterVersion) = (_featureLevel, roster?.Version ?? 0);
        report.MachineIds.AddRange(roster?.Machines.Select(machine => machine.Id) ?? []);
        return Convert.ToBase64String(report.ToByteArray());
    }

    private static SecretRequest? Parse(string request)
    {
        try
        {
            return SecretRequest.Parser.ParseFrom(Convert.FromBase64String(request));
        }
        catch (Exception e) when (e is FormatException or InvalidProtocolBufferException)
        {
            return null;
        }
    }

    /// <summary>Queues a change and a new report. Hellos and commands repeat themselves, so a step is dropped while the disk is behind.</summary>
    private void Post(Action<SecretRecord>? change)
    {
        if (Interlocked.Increment(ref _queuedSteps) > Rosters.MachinesMax)
        {
            Interlocked.Decrement(ref _queuedSteps);
            return;
        }

        _queue.Post(() =>
        {
            Interlocked.Decrement(ref _queuedSteps);
            if (!_isStopped)
            {
                change?.Invoke(_directory.Complete());
                Report(_directory.Complete());
            }
        });
    }

    private void Change(SecretRecord record, TokenChange change)
    {
        var before = MachineTokens.Of(record, _directory);
        if (before.After(change) is not { } after)
        {
            return;
        }

        record.HashSeed = SharedHashSeed.Of(_disk, _settings);
        after.Replace(before, record);
        _directory.Commit(record);
        _log.Info(after.Phase switch
        {
            TokenPhase.Trusting => "The join token is being rotated. This machine accepts the new one too",
            TokenPhase.Using => "This machine uses the new join token, and still accepts the former",
            TokenPhase.Serving => "The new join token's authority issues the generated certificate for applications",
            _ => "The former join token is retired. Links that were opened with it are closed, and the machines open theirs again",
        });
    }

    private void Report(SecretRecord record)
    {
        var tokens = MachineTokens.Of(record, _directory);
        var hasLoadedToken = tokens.Phase == TokenPhase.Settled || HasLoadedToken();
        var report = new SecretReport
        {
            Summary = new SecretSummary
            {
                Versions = { record.Versions },
                Phase = tokens.Phase,
                TokenFingerprint = tokens.Newest.Fingerprint,
                FormerFingerprint = tokens.Former?.Fingerprint ?? "",
                AdmitsFormerToken = tokens.Former is not null || (!hasLoadedToken && _report.Summary is { AdmitsFormerToken: true }),
            },
            IsLoaded = hasLoadedToken && HasLoaded("akkakv.gateway.password") && HasLoaded("akkakv.sentinel.password"),
            UsesPasswordFile = _directory.IsPathOf(SharedSecrets.Password, _settings.SecretFileOf("akkakv.gateway.password")?.Path),
            UsesTokenFiles = new TokenFiles(_directory).AreUsedBy(_settings),
        };
        if (record.HasHashSeed)
        {
            report.HashSeed = record.HashSeed;
        }

        _report = report;
        if (report.Summary is { Phase: TokenPhase.Finished, AdmitsFormerToken: true })
        {
            RecheckLater();
        }
    }

    private bool HasLoadedToken() =>
        HasLoaded("akkakv.cluster.secret") && _tls.HasLoadedItsFiles() && _tls.Links is { HasOutdated: false }
        && (!_directory.IsPathOf(TokenFiles.ApplicationCertificate, _applicationTls.Settings.CertFile) || _applicationTls.HasLoadedItsFiles());

    private bool HasLoaded(string setting) => _settings.SecretFileOf(setting) is not { IsPipe: false } file
        || (file.TryRead(FileGroupReadResult.Read(_disk, file.Paths), out var secret) is null && secret == file.Secret.Value);

    private void RecheckLater()
    {
        _recheck?.Dispose();
        _recheck = _queue.PostAfter(RecheckInterval, () => Post(change: null));
    }

    private void Fail(Exception error)
    {
        if (error.Message != _report.Failure)
        {
            _log.Warning("The machine's secret files cannot be read or changed, and it tries again: {0}", error.Message);
        }

        var report = _report.Clone();
        (report.Failure, report.IsLoaded) = (error.Message, false);
        _report = report;
        RecheckLater();
    }
}
