using System.Globalization;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Host;

namespace AkkaKv.Commands.Handlers.Information;

/// <summary>Writes the INFO fields that describe the node's listening ports and TLS certificates.</summary>
/// <remarks>A port that the system has chosen is left out. The tls_ca_cert_* fields describe the CA certificate that expires first.</remarks>
internal sealed class PortAndTlsInfoFields(IServerControl server)
{
    /// <summary>
    /// Writes INFO's listener fields. As in Redis, TCP is always listener0, the Unix socket listener1 and TLS listener2, and the addresses are shown as
    /// configured.
    /// </summary>
    public static void WriteListeners(ServerSettings settings, InfoText text)
    {
        string addresses = string.Concat(settings.Get(Setting.Bind).Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(address => $",bind={address}"));
        if (settings.Get(Setting.Port) is not 0 and var port)
        {
            text.Field("listener0", string.Create(CultureInfo.InvariantCulture, $"name=tcp{addresses},port={port}"));
        }

        if (settings.Get(Setting.UnixSocket) is { Length: > 0 } path)
        {
            text.Field("listener1", $"name=unix,bind={path}");
        }

        if (settings.Get(Setting.TlsPort) is not 0 and var tlsPort)
        {
            text.Field("listener2", string.Create(CultureInfo.InvariantCulture, $"name=tls{addresses},port={tlsPort}"));
        }
    }

    /// <summary>
    /// Writes INFO's TLS section, which describes the certificates as Valkey does. A node without certificates omits it, so that its INFO has the same sections
    /// as Redis's.
    /// </summary>
    public void WriteCertificates(CommandContext context, InfoText text)
    {
        TlsCertificatesInfo facts = server.Certificates;
        if (facts == default)
        {
            return;
        }

        text.Section("TLS");
        Write("server", facts.Server);
        Write("client", facts.Client);
        Write("ca", facts.Authority);

        void Write(string kind, CertificateInfo? certificate)
        {
            text.Field($"tls_{kind}_cert_serial", certificate?.Serial ?? "none");
            text.Field($"tls_{kind}_cert_expires_in_seconds", certificate is null ? 0 : Math.Max(0, certificate.ExpiresAtSeconds - (context.NowMs / 1000)));
        }
    }
}
