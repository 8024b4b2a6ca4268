using AkkaKv.Cluster.Machines;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Rotation;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;
using AkkaKv.Server.Start;
using AkkaKv.Settings;

namespace AkkaKv.Server.Rotation;

/// <summary>The part of <c>akkakv start</c> in rotations: it completes an interrupted change, and takes a token that the machine has missed.</summary>
internal sealed class TokenCatchUp(StartDirectory directory, NodeSettings settings)
{
    /// <summary>What an operator does with a machine that has missed a rotation.</summary>
    public const string Advice = "Copy join-token from a machine of the cluster to it, and start it with: akkakv start --data-dir DIR --token-file COPY";

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10);

    private readonly SecretDirectory _files = new(SystemDisk.Instance, settings);
    private readonly MachineRecord? _machine = new RosterFile(SystemDisk.Instance, settings.StateDirectory).Read();
    private SecretRecord? _caughtUp;

    private IEnumerable<HostPort> Others => _machine?.Roster?.Machines.Where(machine => machine.Id != _machine.Id).Select(Rosters.DataAddress) ?? [];

    /// <summary>Gives a joining machine the cluster's hash seed, which no longer follows from the token after a rotation.</summary>
    /// <exception cref="IOException">The member does not answer.</exception>
    public static async Task FetchHashSeedAsync(HostPort member, JoinToken token, NodeSettings settings)
    {
        if (!token.IsFromRotation)
        {
            return;
        }

        var identity = new MemberIdentity(new TlsContext(settings.Tls), settings.Cluster.Secret.Value);
        var (report, failure) = await TryAskAsync(identity, member, CancellationToken.None).ConfigureAwait(false);
        if (report is not { HasHashSeed: true })
        {
            throw new IOException($"{member.Host} does not give out the cluster's hash seed. Try again, or give --join another machine.", failure);
        }

        new SecretRecordFile(SystemDisk.Instance, settings.StateDirectory).Write(new SecretRecord { HashSeed = report.HashSeed });
    }

    /// <summary>Finds out whether the machine must take a newer token. Writes nothing.</summary>
    /// <exception cref="AdminException">The token of <c>--token-file</c> is another cluster's.</exception>
    /// <exception cref="IOException">No other machine answers for that token.</exception>
    public async Task CheckAsync(string? tokenFile)
    {
        await CheckGivenAsync(tokenFile).ConfigureAwait(false);
        SecretRecord record = _files.ReadRecord();
        if (_caughtUp is not null || record.Phase != TokenPhase.Trusting)
        {
            return;
        }

        // The machine stopped in the middle of a rotation, and so has the new token. The others may have gone on to it since.
        var own = MachineTokens.Of(record, _files);
        SecretReport[] reports = ReportsOf(await AskOthersAsync(own.Newest).ConfigureAwait(false));
        if (reports.Any(report => report.Summary.TokenFingerprint == own.Newest.Fingerprint && report.Summary.Phase != TokenPhase.Trusting))
        {
            Take(own.Newest, own, record, reports);
        }
    }

    /// <summary>Writes the files. Call it when no other process can be using the directory.</summary>
    public void Apply()
    {
        if (_caughtUp is null)
        {
            _files.Complete();
            return;
        }

        _files.Commit(_caughtUp);
        Console.WriteLine("This machine has taken the cluster's new join token, and keeps its data.");
    }

    /// <summary>Tells the operator if another machine shows a certificate of an unknown authority. It runs beside the starting node.</summary>
    public async Task WarnOfMissedRotationAsync(CancellationToken cancel)
    {
        var identity = new MemberIdentity(new TlsContext(settings.Tls), settings.Cluster.Secret.Value) { Addresses = settings.Cluster.Addresses };
        foreach (HostPort other in Others)
        {
            var (_, failure) = await TryAskAsync(identity, other, cancel).ConfigureAwait(false);
            if (failure is null)
            {
                return;
            }

            if (MemberIdentity.IsOtherAuthority(failure))
            {
                await Console.Error.WriteLineAsync(
                    $"Warning: {settings.Cluster.Addresses.Resolve(other.Host)} has another join token. "
                        + $"If the token was rotated while this machine was down, stop this machine. {Advice}")
                    .ConfigureAwait(false);
                return;
            }
        }
    }

    private static async Task<(SecretReport? Report, Exception? Failure)> TryAskAsync(MemberIdentity identity, HostPort machine, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(AnswerTimeout);
        try
        {
            return (await identity.AskAsync(machine, deadline.Token).ConfigureAwait(false), null);
        }
        catch (Exception e) when (TcpConnector.IsFailure(e))
        {
            return (null, e);
        }
    }

    private static SecretReport[] ReportsOf((SecretReport? Report, Exception? Failure)[] answers) =>
        [.. answers.Select(answer => answer.Report).OfType<SecretReport>().Where(report => report is { Summary: not null, RosterVersion: > 0 })];

    /// <summary>A token that the machine never had must open another machine that knows this one.</summary>
    private async Task CheckGivenAsync(string? tokenFile)
    {
        if (tokenFile is null || !File.Exists(tokenFile))
        {
            return;
        }

        var (given, record) = (StartDirectory.ReadToken(tokenFile), _files.ReadRecord());
        var own = MachineTokens.Of(record, _files);

        // An operator may have copied the new token over join-token. Then ca.crt shows that the machine has not taken it yet.
        bool isInUse = given.Text == own.InUse.Text && (!given.IsFromRotation || given.IsAuthorityIn(File.ReadAllText(directory.Authority)));
        if (!isInUse && !record.RetiredFingerprints.Contains(given.Fingerprint))
        {
            Take(given, own, record, await RequireReportsAsync(given).ConfigureAwait(false));
        }
    }

    private void Take(JoinToken token, MachineTokens own, SecretRecord record, SecretReport[] reports)
    {
        if (reports.FirstOrDefault(report => report.HasHashSeed) is { } seeded)
        {
            record.HashSeed = seeded.HashSeed;
        }

        // Until the rotation is finished, applications may trust only the former authority.
        bool isOpen = reports.Any(report => report.Summary is { Phase: TokenPhase.Using } one && one.FormerFingerprint == own.InUse.Fingerprint)
            && reports.All(report => report.Summary.Phase != TokenPhase.Finished);
        new MachineTokens(isOpen ? TokenPhase.Using : TokenPhase.Settled, token, isOpen ? own.InUse : null).Replace(own, record);
        _caughtUp = record;
    }

    private Task<(SecretReport? Report, Exception? Failure)[]> AskOthersAsync(JoinToken token)
    {
        var identity = MemberIdentity.Of(token) with { Addresses = settings.Cluster.Addresses };
        return Task.WhenAll(Others.Where(_ => token.IsFromRotation).Select(other => TryAskAsync(identity, other, CancellationToken.None)));
    }

    private async Task<SecretReport[]> RequireReportsAsync(JoinToken token)
    {
        var answers = await AskOthersAsync(token).ConfigureAwait(false);
        SecretReport[] reports = ReportsOf(answers);
        if (reports.Any(report => report.MachineIds.Contains(_machine!.Id)))
        {
            return reports;
        }

        if (reports.Length > 0)
        {
            throw new AdminException($"The cluster of the token does not have the machine of {directory.FullPath}. To join, give an empty directory.");
        }

        throw answers.All(answer => answer.Failure is not null && MemberIdentity.IsOtherAuthority(answer.Failure))
            ? new AdminException($"{directory.FullPath} belongs to another cluster than the token. To join, give an empty directory.")
            : new IOException("This machine does not know the token, and no machine that answers accepts it. Start one that has it first.");
    }
}
