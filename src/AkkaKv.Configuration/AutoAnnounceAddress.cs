using System.Net;
using System.Net.Sockets;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Configuration;

/// <summary>
/// Resolves <c>announce-host = auto</c> to the local address from which this machine reaches the cluster's first seed. Containers with identical settings thus
/// each announce their own address.
/// </summary>
internal static class AutoAnnounceAddress
{
    private const string Auto = "auto";

    private static readonly string[] Paths =
        ["akkakv.gateway.announce-host", "akkakv.sentinel.announce-host", "akkakv.cluster.announce-host", "akkakv.replication.announce-host"];

    /// <summary>Replaces the value <c>auto</c> in each <c>announce-host</c> setting with this machine's address.</summary>
    public static void Fill(SettingsLayer effective)
    {
        string? address = null;
        foreach (string path in Paths)
        {
            if (effective.Settings.TryGetValue(path, out (SettingEntry Entry, SettingSource Source) setting) && setting.Entry.Text == Auto)
            {
                effective.Set(path, new SettingEntry(address ??= Find(effective)), setting.Source);
            }
        }
    }

    private static string Find(SettingsLayer effective)
    {
        IReadOnlyList<string> seeds = effective.Settings.TryGetValue("akkakv.cluster.seeds", out (SettingEntry Entry, SettingSource Source) setting)
            ? setting.Entry.Items ?? []
            : [];
        foreach (string text in seeds)
        {
            if (HostPort.TryParse(text, out HostPort seed) && LocalAddressFor(seed) is { } address)
            {
                return address;
            }
        }

        return AddressesOf(Dns.GetHostName()).FirstOrDefault(own => !IPAddress.IsLoopback(own))?.ToString() ?? IPAddress.Loopback.ToString();
    }

    private static IPAddress[] AddressesOf(string host)
    {
        try
        {
            return Dns.GetHostAddresses(host);
        }
        catch (SocketException)
        {
            // The seed's name does not resolve, or not yet. Try another seed.
            return [];
        }
    }

    /// <summary>
    /// Returns the local IP address from which this machine reaches a seed node. It connects a UDP socket, which sends nothing but makes the operating system
    /// choose a route.
    /// </summary>
    private static string? LocalAddressFor(HostPort seed)
    {
        foreach (IPAddress address in AddressesOf(seed.Host))
        {
            try
            {
                using var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
                socket.Connect(address, seed.Port);
                if (socket.LocalEndPoint is IPEndPoint own)
                {
                    return own.Address.ToString();
                }
            }
            catch (SocketException)
            {
                // This machine has no network route to this address of the seed node.
            }
        }

        return null;
    }
}
