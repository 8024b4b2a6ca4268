using System.Net.Sockets;
using AkkaKv.Actors.Remoting;
using AkkaKv.Proof.Soak.Stress;
using AkkaKv.Protocol;
using AkkaKv.Server;
using AkkaKv.Settings;

namespace AkkaKv.Proof.Soak.Watching;

/// <summary>Sends INFO directly to a server process, bypassing the fault-injecting proxies.</summary>
internal static class InfoFieldsReader
{
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(700);

    /// <summary>Reads a process's INFO fields; null if the process does not answer in time.</summary>
    public static async Task<IReadOnlyDictionary<string, string>?> AskAsync(int port)
    {
        using var deadline = new CancellationTokenSource(Patience);
        try
        {
            using RespClient client = await RespClient.ConnectAsync(SoakHosts.AddressOf(port), null, deadline.Token);
            RespValue reply = await client.CallAsync(deadline.Token, "INFO");
            if (reply.IsError)
            {
                return null;
            }

            var fields = new Dictionary<string, string>(StringComparer.Ordinal);
            foreach (string line in reply.Text.Split("\r\n"))
            {
                int colon = line.IndexOf(':');
                if (colon > 0)
                {
                    fields[line[..colon]] = line[(colon + 1)..];
                }
            }
            return fields;
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            return null;
        }
    }
}
