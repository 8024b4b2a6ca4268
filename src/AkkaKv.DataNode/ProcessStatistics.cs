using System.Security.Cryptography.X509Certificates;
using AkkaKv.Engine.Host;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.DataNode;

/// <summary>The INFO statistics of a data node's process and sockets.</summary>
internal sealed class ProcessStatistics(NodeSettings settings, MachineServices machine, TrafficCounters traffic, TlsContext tls)
{
    /// <summary>
    /// How long the measured resource usage of the process is cached. The command engine asks for it ten times a second, and each measurement costs system
    /// calls.
    /// </summary>
    private const long UsageAgeMaxMs = 1_000;

    private ProcessUsage _usage;
    private long _usageDueAt = long.MinValue;

    /// <summary>The server facts for INFO that stay constant while the node runs.</summary>
    public ServerProcessInfo Facts { get; } = new()
    {
        RunId = machine.Random.NextHex(40),
        ProcessId = machine.Process.Identity.Id,
        Port = settings.Gateway.ReachablePort,
        ConfigurationFile = settings.ConfigFile ?? "",
        StartedAtMs = machine.Clock.UnixMs(),
        OperatingSystem = machine.Process.Identity.OperatingSystem,
        Executable = machine.Process.Identity.Executable,
        SystemMemory = machine.Process.Identity.MachineMemoryBytes,
        BuildId = typeof(ProcessStatistics).Module.ModuleVersionId.ToString("n")[..16],
        MultiplexingApi = OperatingSystem.IsLinux() ? "epoll" : "socket-async-event-args",
        ProductVersion = Product.Version,
    };

    /// <summary>The resource usage of the process and its sockets so far.</summary>
    public ProcessCounters GetCounters()
    {
        var now = machine.Clock.MonotonicMs;
        if (now >= _usageDueAt)
        {
            (_usage, _usageDueAt) = (machine.Process.MeasureUsage(), now + UsageAgeMaxMs);
        }

        var (collections, pauses) = machine.Process.Collections;
        return new ProcessCounters(
            traffic.Received, traffic.Sent, _usage.ResidentBytes, _usage.ManagedBytes, _usage.UserTime.TotalSeconds, _usage.SystemTime.TotalSeconds,
            collections, pauses, traffic.Receives, traffic.Sends)
        {
            ManagedHeldBytes = _usage.ManagedHeldBytes,
            RetainedBytes = _usage.RetainedBytes,
        };
    }

    /// <summary>Describes the TLS certificates in use, for INFO.</summary>
    public TlsCertificatesInfo GetCertificates()
    {
        var (server, client, authority) = tls.Certificates;
        return new TlsCertificatesInfo(Describe(server), Describe(client), Describe(authority));
    }

    /// <summary>Describes a certificate. The serial number is written as by OpenSSL, without the zero byte that keeps it positive.</summary>
    private static CertificateInfo? Describe(X509Certificate2? certificate) => certificate is null ? null : new(
        certificate.SerialNumber is ['0', '0', _, ..] padded ? padded[2..] : certificate.SerialNumber,
        new DateTimeOffset(certificate.NotAfter.ToUniversalTime()).ToUnixTimeSeconds());
}
