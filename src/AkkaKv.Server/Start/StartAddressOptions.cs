using System.CommandLine;
using System.Net;
using System.Text;
using AkkaKv.Network;
using AkkaKv.Server.Administration;

namespace AkkaKv.Server.Start;

/// <summary>The options of <c>akkakv start</c> that name hosts and ports. A wrong value is an <see cref="AdminException"/>.</summary>
internal sealed class StartAddressOptions
{
    private const string Loopback = "127.0.0.1";

    private static readonly string[] ListeningSections = ["router", "gateway", "sentinel", "cluster", "http"];
    private static readonly string[] AnnouncingSections = ["gateway", "sentinel", "cluster"];

    private readonly Option<string?> _advertise = Host(
        "--advertise",
        $"The address or name at which others reach this machine; give it again if it changes. The default is that of --listen, or {Loopback}.");

    private readonly Option<string?> _listen = Host(
        "--listen", "The address to listen on, if it is not the advertised one, as behind NAT. 0.0.0.0 or :: is all addresses.");

    private readonly Option<int?> _port = new("--port") { Description = "The port for applications. The default is 6379.", HelpName = "port" };
    private readonly Option<string?> _join = Host(
        "--join", "Any machine of the cluster to join, or to find again after all have moved. Without it, a first start founds a cluster.");

    /// <summary>
    /// The one spelling of a host that all machines use. They compare addresses as text, and Akka.NET writes names in lower case and IPv6 addresses in their
    /// shortest form.
    /// </summary>
    public static string Normalize(string host)
    {
        if (!IPAddress.TryParse(host, out IPAddress? address))
        {
            return host.ToLowerInvariant();
        }

        return (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString();
    }

    /// <summary>Adds the options to the command.</summary>
    public void AddTo(Command command) => Array.ForEach<Option>([_advertise, _listen, _port, _join], command.Add);

    /// <summary>Adds the options to a command that only founds clusters.</summary>
    public void AddWithoutJoinTo(Command command) => Array.ForEach<Option>([_advertise, _listen, _port], command.Add);

    /// <summary>The values of <c>--set</c> with which a machine listens at one address, and is known by another.</summary>
    public static IEnumerable<string> ToSets(string listen, string advertise) =>
        ListeningSections.Select(section => $"akkakv.{section}.host={listen}").Concat(Announce(advertise));

    /// <summary>The values of <c>--set</c> that give a machine the name by which the others know it.</summary>
    public static IEnumerable<string> Announce(string name) => AnnouncingSections.Select(section => $"akkakv.{section}.announce-host={name}");

    /// <summary>The value of <c>--advertise</c>, or null.</summary>
    public string? ReadAdvertise(ParseResult parsed) => ReadMachine(parsed, _advertise);

    /// <summary>The value of <c>--join</c>, or null.</summary>
    public string? ReadJoin(ParseResult parsed) => ReadMachine(parsed, _join);

    /// <summary>The value of <c>--listen</c>, or null.</summary>
    public string? ReadListen(ParseResult parsed) => ReadHost(parsed, _listen, "one address, or 0.0.0.0 or :: for all");

    /// <summary>The address that a first start advertises.</summary>
    public string ChooseAdvertise(ParseResult parsed) =>
        ReadAdvertise(parsed) ?? (ReadListen(parsed) is { } listen && !new ListenAddress(listen).IsWildcard ? listen : Loopback);

    /// <summary>The values of <c>--set</c> that have the effect of <c>--listen</c> and <c>--port</c> on a machine with this advertised address.</summary>
    public string[] ToSets(ParseResult parsed, string advertise)
    {
        List<string> sets = [];
        if (ReadListen(parsed) is { } listen)
        {
            sets.AddRange(ToSets(listen, advertise));
        }

        if (parsed.GetValue(_port) is { } port)
        {
            if (port is < 1 or > IPEndPoint.MaxPort)
            {
                throw new AdminException($"--port: expected a port from 1 to {IPEndPoint.MaxPort}, found {port}.");
            }

            sets.Add($"akkakv.router.port={port}");
        }

        return [.. sets];
    }

    private static Option<string?> Host(string name, string description) => new(name) { Description = description, HelpName = "host" };

    private static string? ReadMachine(ParseResult parsed, Option<string?> option)
    {
        const string Expected = "the address or name of one machine";
        string? host = ReadHost(parsed, option, Expected);
        return host is not null && new ListenAddress(host).IsWildcard
            ? throw new AdminException($"{option.Name}: expected {Expected}, found '{host}'. To listen on all addresses, use --listen.")
            : host;
    }

    private static string? ReadHost(ParseResult parsed, Option<string?> option, string expected)
    {
        if (parsed.GetValue(option) is not { } host)
        {
            return null;
        }

        // IPAddress would accept [::1]:6379, and drop the port.
        if (!Ascii.IsValid(host) || Uri.CheckHostName(host) == UriHostNameType.Unknown || host.Contains("]:", StringComparison.Ordinal))
        {
            throw new AdminException($"{option.Name}: expected {expected}, without a port, found '{host}'.");
        }

        if (host.Contains('%') || (IPAddress.TryParse(host, out IPAddress? address) && address.IsIPv6LinkLocal))
        {
            throw new AdminException($"{option.Name}: {host} is a link-local address, which means something else on each machine. Give another one.");
        }

        return Normalize(host);
    }
}
