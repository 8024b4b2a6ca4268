using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaKv.Actors.Remoting;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;
using AkkaKv.Server.CommandLine;

namespace AkkaKv.Server.Cli;

/// <summary>What <c>akkakv cli --data-dir</c> takes from a machine's directory: the routers, the authority to trust, and the login.</summary>
/// <param name="directory">The directory.</param>
/// <param name="dataNode">The present address of one machine's data node, which then takes the place of the routers; null for none.</param>
internal sealed class CliDirectory(DirectoryEntrance directory, HostPort? dataNode)
{
    /// <summary>A machine that has lost power refuses nothing, and must leave time for the others.</summary>
    private static readonly TimeSpan ProbeMax = TimeSpan.FromSeconds(3);

    /// <summary>The router that was reached last, or else the machine's own.</summary>
    public HostPort Router { get; private set; } = dataNode ?? directory.Machines[0].Router;

    /// <summary>Reads the directory.</summary>
    /// <exception cref="CliException">It is not a machine's.</exception>
    public static CliDirectory Open(string path, HostPort? dataNode)
    {
        try
        {
            return new CliDirectory(DirectoryEntrance.Open(path), dataNode);
        }
        catch (AdminException failure)
        {
            throw new CliException(failure.Message);
        }
    }

    /// <summary>Adds the machine's authority to the files of the options. The operator's own certificate comes from another, by default the system's.</summary>
    public TlsContext? CreateTls(TlsSettings files)
    {
        var member = directory.Member;
        if (dataNode is not null)
        {
            return member.Tls;
        }

        bool isTls = member.Settings.Router.TlsPort == Router.Port;
        if (!isTls || files.HasAuthorities)
        {
            return TlsOptions.CreateContext(files, isTls);
        }

        TlsSettings served = member.Settings.Tls;
        return TlsOptions.CreateContext(
            !served.HasApplicationCertificate || served.ApplicationCertFile == member.Directory.ApplicationCertificate
                ? files with { CaFile = member.Directory.Authority }
                : files with { ServerName = FindOtherName(served.ApplicationCertFile) },
            isTls);
    }

    /// <summary>Connects to the first router that answers, or else to the machine's own.</summary>
    public async Task<RespClient> DialAsync(TlsContext? tls, CancellationToken cancel)
    {
        if (dataNode is { } node)
        {
            return await RespClient.ConnectAsync(node, tls, cancel).ConfigureAwait(false);
        }

        Router = directory.Machines[0].Router;
        foreach (HostPort router in directory.Machines.Select(machine => machine.Router))
        {
            if (await AnswersAsync(router, tls, cancel).ConfigureAwait(false))
            {
                Router = router;
                break;
            }
        }

        return await RespClient.ConnectAsync(Router, tls, cancel).ConfigureAwait(false);
    }

    /// <summary>Logs in as the default user by proving the cluster's secret. Returns the router's refusal, or null.</summary>
    public async Task<string?> LogInAsync(RespClient client, CancellationToken cancel)
    {
        RespValue challenge = await client.CallAsync(cancel, MemberProof.ChallengeRequest).ConfigureAwait(false);
        MemberProof proof = directory.ProofFor(Router) with { IsForAnyMember = dataNode is not null };
        if (proof.Answer(challenge.Text, client.RemoteEndPoint.ToString()) is not { } answer)
        {
            return $"{Router} takes no login by {DirectoryEntrance.OptionName}. If it runs an earlier release, give -h and the password";
        }

        RespValue verdict = await client.CallAsync(cancel, answer).ConfigureAwait(false);
        return verdict.IsError ? $"{Router}: {verdict.Text}" : null;
    }

    /// <summary>A public authority rarely certifies a machine's own address. Returns a name that its certificate has; null if the address will do.</summary>
    private string? FindOtherName(string certFile)
    {
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(certFile));
            return certificate.MatchesHostname(Router.Host) ? null : JoinToken.HostsOf(certificate).FirstOrDefault()?.Replace('*', 'x');
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            return null;
        }
    }

    /// <summary>A frozen process still accepts connections. A router answers the probe without a master or a login.</summary>
    private static async Task<bool> AnswersAsync(HostPort router, TlsContext? tls, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(ProbeMax);
        try
        {
            using RespClient client = await RespClient.ConnectAsync(router, tls, deadline.Token).ConfigureAwait(false);
            await client.CallAsync(deadline.Token, OperatorRequest.Probe).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (TcpConnector.IsFailure(e) && !cancel.IsCancellationRequested)
        {
            return false;
        }
    }
}
