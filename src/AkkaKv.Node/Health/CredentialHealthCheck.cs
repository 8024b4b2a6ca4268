using AkkaKv.Client;
using AkkaKv.Node.Operations;

namespace AkkaKv.Node.Health;

/// <summary>Whether the certificates or secret files of a process need attention.</summary>
internal static class CredentialHealthCheck
{
    private const string Renew = "Replace the files with renewed ones; the process reloads them automatically.";

    private static readonly string[] Kinds = ["server", "client", "ca"];

    /// <summary>Finds certificate and secret file problems of a data node, using its INFO.</summary>
    public static IEnumerable<HealthFinding> Run(ParsedInfoReply info)
    {
        // The first field also covers the certificate for applications, but earlier releases do not have it.
        var seconds = info.Integer("certificate_expires_in_seconds")
            ?? Kinds.Where(kind => info[$"tls_{kind}_cert_serial"] != "none").Min(kind => info.Integer($"tls_{kind}_cert_expires_in_seconds"));
        return Run(new CredentialOutlook(info["certificate_expires_soon"] == "1" || seconds == 0, seconds ?? 0, info["credential_reload_failed"] == "1"));
    }

    /// <summary>Finds problems with the certificates and secret files of a sentinel or a router.</summary>
    public static IEnumerable<HealthFinding> Run(CredentialOutlook certificates, string process) =>
        Run(certificates).Select(finding => finding with { Subject = finding.Subject is { } detail ? $"{process} ({detail})" : process });

    private static IEnumerable<HealthFinding> Run(CredentialOutlook certificates)
    {
        var hours = certificates.SecondsLeft / 3600;
        if (certificates is { ExpiresSoon: true, SecondsLeft: <= 0 })
        {
            yield return new("certificate_expired", ProblemSeverity.Degraded, "A certificate has expired, so new connections fail", Renew);
        }
        else if (certificates.ExpiresSoon)
        {
            yield return new("certificate_expiring", ProblemSeverity.Warning, "A certificate expires soon",
                Renew)
            { Subject = hours < 48 ? $"within {hours + 1} h" : $"in {hours / 24} days" };
        }

        if (certificates.HasReloadFailed)
        {
            yield return new("reload_failed", ProblemSeverity.Warning, "Changed certificate or secret files cannot be used",
                "The process keeps the old ones. Correct the files before it restarts; its log has the reason.");
        }
    }

    public static IEnumerable<HealthFinding> FindOpenRotation(HealthCheckInput facts)
    {
        if (facts.IsRotatingToken)
        {
            yield return new("rotation_open", ProblemSeverity.Warning, "The token's rotation is not finished, so the old token still has full access",
                "Give the new ca.crt to all clients that trust the cluster's authority. Then run the command on any machine.")
            {
                Commands = ["akkakv rotate token --data-dir DIR --finish"],
            };
        }
    }
}
