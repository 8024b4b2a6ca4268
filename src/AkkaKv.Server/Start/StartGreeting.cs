using System.Net.Sockets;
using AkkaKv.Cluster.Machines;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Server.Operations;
using AkkaKv.Server.Page;
using AkkaKv.Settings;

namespace AkkaKv.Server.Start;

/// <summary>Runs beside a node until it is part of its cluster, gives a new cluster its placement rules, and tells the user what to do next.</summary>
internal sealed class StartGreeting(StartDirectory directory, NodeSettings settings)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ExplainAfter = TimeSpan.FromSeconds(20);

    private volatile bool _hasPage;

    private string Host => settings.Cluster.PresentHost;

    private bool HasTls => settings.Tls.HasApplicationCertificate;

    /// <summary>The stored roster; null until the machine is admitted.</summary>
    public Roster? ReadRoster() => new RosterFile(SystemDisk.Instance, settings.StateDirectory).Read()?.Roster;

    /// <summary>Notes whether the process has got the page's loopback port. The node tries that before it opens its port for clients.</summary>
    public void OnLoopbackPort(bool isOpen) => _hasPage = isOpen;

    /// <summary>Ends when the greeting is printed, or the token is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancel)
    {
        var (waited, roster) = (TimeSpan.Zero, ReadRoster());
        for (; roster is null; roster = ReadRoster())
        {
            await Task.Delay(PollInterval, cancel).ConfigureAwait(false);
            if ((waited += PollInterval) == ExplainAfter)
            {
                Console.WriteLine("This machine is not admitted yet. A majority of the voters must run, "
                    + $"and all machines must reach each other's port {settings.Cluster.Port}.");
            }
        }

        if (File.Exists(directory.FoundingMark))
        {
            await AddFirstRulesAsync(cancel).ConfigureAwait(false);
        }

        // The router shares the advertised address, unless it was given one of its own.
        string routerHost = settings.Router.Host == settings.Cluster.Host ? Host : settings.Router.ReachableHost;
        var router = new HostPort(routerHost, HasTls ? settings.Router.TlsPort : settings.Router.Port);
        while (router.Port != 0 && ClientPort.Of(settings, listening: null) is { } port
            && !await IsOpenAsync(port.Local with { Port = router.Port }, cancel).ConfigureAwait(false))
        {
            await Task.Delay(PollInterval, cancel).ConfigureAwait(false);
        }

        var (tls, tlsOptions) = !HasTls ? ("", "")
            : Path.GetFullPath(settings.Tls.ApplicationCertFile) == directory.ApplicationCertificate
                ? ($", with TLS. They must trust {directory.Authority}", " --tls")
                : (", with TLS", " --tls-cert-file CERTIFICATE --tls-key-file KEY");
        Console.WriteLine($"""
            AkkaKv takes clients at {router}{tls}. The password is in {directory.Password}.
            {DescribePage()}{Describe(roster.Machines.Count)}
            To add a machine, copy {directory.Token} to it, and run there:
              akkakv start --data-dir DIR --advertise ITS_ADDRESS --join {Host} --token-file join-token{tlsOptions}{DescribeLoopback()}
            """);
    }

    private static async Task<bool> IsOpenAsync(HostPort address, CancellationToken cancel)
    {
        try
        {
            using var probe = new TcpClient();
            await probe.ConnectAsync(address.Host, address.Port, cancel).ConfigureAwait(false);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static string Describe(int machines) => machines switch
    {
        1 => "This is the cluster's only machine, so there is no redundancy yet. Three survive the loss of any one.",
        2 => "The cluster has two machines, so there is no redundancy yet. Three survive the loss of any one.",
        _ => $"The cluster has {machines} machines. akkakv status shows whether it would survive the loss of any one.",
    };

    private async Task AddFirstRulesAsync(CancellationToken cancel)
    {
        IReadOnlyList<string> prefixes = FirstPlacementRules.OfNewCluster(settings);
        while (prefixes.Count > 0 && !await FirstPlacementRules.TryAddAsync(settings, prefixes).ConfigureAwait(false))
        {
            await Task.Delay(PollInterval, cancel).ConfigureAwait(false);
        }

        File.Delete(directory.FoundingMark);
    }

    private string DescribeLoopback() =>
        Host == OperationsPort.LoopbackHost ? $"\nOther computers cannot reach {Host}. For them, first start this machine again with --advertise." : "";

    /// <summary>A line about the page's loopback port; empty if none is configured.</summary>
    private string DescribePage() => settings.Http.LoopbackPort switch
    {
        0 => "",
        var port when _hasPage => $"Its page is at http://{OperationsPort.LoopbackHost}:{port}/, for a browser on this machine.\n",
        var port => $"Its page is off, because port {port} of {OperationsPort.LoopbackHost} is not free. akkakv.http.loopback-port chooses another.\n",
    };
}
