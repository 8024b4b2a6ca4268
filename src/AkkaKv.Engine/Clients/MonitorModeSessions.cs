using System.Globalization;
using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.Statistics;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Clients;

/// <summary>The sessions in MONITOR mode.</summary>
public sealed class MonitorModeSessions
{
    private readonly List<ClientSession> _sessions = [];

    internal MonitorModeSessions()
    {
    }

    /// <summary>Whether any session is in MONITOR mode.</summary>
    public bool Any => _sessions.Count > 0;

    internal void Add(ClientSession session)
    {
        session.IsMonitor = true;
        _sessions.Add(session);
    }

    internal void Remove(ClientSession session)
    {
        session.IsMonitor = false;
        _sessions.Remove(session);
    }

    /// <summary>Sends one executed command to the MONITOR clients, in Redis's format: <c>1339518083.107412 [0 127.0.0.1:60866] "get" "x"</c>.</summary>
    internal void Show(ClientSession source, CommandRow row, in RequestArguments request, long unixTimeMicroseconds)
    {
        if (row.Has(CommandFlags.Admin) || row == KnownCommands.Routed)
        {
            return;
        }

        var line = new StringBuilder();
        line.Append(CultureInfo.InvariantCulture, $"{unixTimeMicroseconds / 1_000_000}.{unixTimeMicroseconds % 1_000_000:000000}");
        line.Append(CultureInfo.InvariantCulture, $" [{source.DatabaseIndex} {AddressOf(source)}]");
        for (int i = 0; i < request.Count; i++)
        {
            line.Append(' ');
            InlineArgumentQuoting.Append(line, SecretArguments.Contain(row, request, i) ? SecretArguments.Shown : request[i]);
        }

        byte[] text = Encoding.ASCII.GetBytes(line.ToString());
        foreach (ClientSession session in _sessions)
        {
            if (session.IsRouted && source.IsClusterClient)
            {
                continue;
            }

            session.Reply.SimpleString(text);
            session.Host.OutputReady();
        }
    }

    /// <summary>A client's address for MONITOR. Redis shows a Unix socket there without the port 0 that CLIENT LIST adds.</summary>
    private static string AddressOf(ClientSession source) =>
        source.IsUnix ? $"unix:{source.Address[..source.Address.LastIndexOf(':')]}" : source.ShownAddress;
}
