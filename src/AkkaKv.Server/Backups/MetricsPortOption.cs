using System.CommandLine;
using System.Net.Sockets;
using System.Text;
using AkkaKv.Backup;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Server.Http;
using AkkaKv.Server.Metrics;

namespace AkkaKv.Server.Backups;

/// <summary>The <c>--metrics</c> option, which opens an HTTP port that reports the lag of a continuous backup or copy job to Prometheus.</summary>
internal sealed class MetricsPortOption
{
    private readonly Option<string?> _address = new("--metrics")
    {
        Description = "Serve the lag for Prometheus at /metrics on this address.",
        HelpName = "host:port",
    };
    private readonly string _prefix;

    public MetricsPortOption(Command command, string prefix)
    {
        _prefix = prefix;
        command.Add(_address);
    }

    /// <summary>Opens the metrics port; null if the option is not given.</summary>
    public HttpPort? Open(BackupJobContext run)
    {
        if (run.Arguments.GetValue(_address) is not { } text)
        {
            return null;
        }

        if (!HostPort.TryParse(text, out var address))
        {
            throw new BackupException(BackupFailureKind.Usage, $"--metrics: expected host:port, found '{text}'");
        }

        var startedAtMs = run.Loop.Machine.Clock.UnixMs();
        try
        {
            return new HttpPort(address.Host, address.Port, call => run.Loop.RunAsync(() => Task.FromResult(
                call.RefuseUnlessRead() ?? (call.Request.Path == "/metrics" ? Describe(run, startedAtMs) : HttpResponse.Text(404, "See /metrics")))));
        }
        catch (Exception e) when (e is SocketException or PortOpenFailedException or FormatException)
        {
            throw new BackupException(BackupFailureKind.Usage, $"--metrics: cannot listen on {address}: {e.Message}");
        }
    }

    private HttpResponse Describe(BackupJobContext run, long startedAtMs)
    {
        var untilMs = run.Progress.CompleteUntilMs;

        // Until the backup or copy job has its first restore point, measure the lag from the job's start, so that a job that never gets one raises the same
        // alert as a job that falls behind.
        var lagMs = Math.Max(0, run.Loop.Machine.Clock.UnixMs() - (untilMs ?? startedAtMs));
        var metrics = JobMetrics.Write(_prefix, lagMs, untilMs, run.DescribeCertificates());
        return new HttpResponse(200, PrometheusText.ContentType, Encoding.UTF8.GetBytes(metrics));
    }
}
