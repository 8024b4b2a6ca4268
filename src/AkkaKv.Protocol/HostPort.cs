using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace AkkaKv.Protocol;

/// <summary>A host name or address with a TCP port: <c>10.0.0.5:6379</c>, <c>db1:6379</c>, <c>[::1]:6379</c>.</summary>
/// <param name="Host">The host name or IP address, without brackets.</param>
/// <param name="Port">The TCP port, 1 to 65535, or one of the <see cref="CopyPorts"/>.</param>
public readonly record struct HostPort(string Host, int Port)
{
    /// <summary>Reads <c>host:port</c>. Redis writes the two with a space between them in REPLICAOF, which is accepted too.</summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out HostPort value)
    {
        value = default;
        text = text.Trim();
        int separator = text.LastIndexOf(' ');
        if (separator < 0)
        {
            separator = text.LastIndexOf(':');
        }

        if (separator <= 0 || !TryParsePort(text.AsSpan(separator + 1), out int port))
        {
            return false;
        }

        string host = text[..separator].Trim();
        if (host.StartsWith('[') && host.EndsWith(']'))
        {
            host = host[1..^1];
        }
        else if (host.Contains(':') && text[separator] == ':')
        {
            return false; // an IPv6 address without brackets: which colon separates the port is a guess
        }

        if (host.Length == 0 || host.Contains(' '))
        {
            return false;
        }

        value = new HostPort(host, port);
        return true;
    }

    /// <summary>Parses REPLICAOF's target, "host port" or host:port. It also accepts an invalid host and port 0, for which connecting simply fails.</summary>
    public static bool TryParseMaster(string text, out HostPort value)
    {
        var separator = Math.Max(text.LastIndexOf(' '), text.LastIndexOf(':'));
        value = default;
        if (separator < 0 || !int.TryParse(text.AsSpan(separator + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            || !(port == 0 || CopyPorts.IsValid(port)))
        {
            return false;
        }

        value = new HostPort(text[..separator], port);
        return text[separator] == ' ' || !value.Host.Contains(':');
    }

    /// <summary>The address of another shard copy of the same machine.</summary>
    public HostPort WithCopy(int copy) => this with { Port = CopyPorts.Of(CopyPorts.MachinePortOf(Port), copy) };

    /// <summary>Formats the address as host:port, which <see cref="TryParse"/> reads.</summary>
    public override string ToString() => Host.Contains(':') ? $"[{Host}]:{Port}" : $"{Host}:{Port}";

    private static bool TryParsePort(ReadOnlySpan<char> text, out int port) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out port) && CopyPorts.IsValid(port);
}
