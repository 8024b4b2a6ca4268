using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>
/// Makes a Redis without modules look like one with them. Its diskless snapshots become a recorded one, and the ACL rule +lolwut becomes +mod.go.
/// </summary>
internal sealed partial class SnapshotReplacingProxy : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public SnapshotReplacingProxy(int serverPort, byte[] snapshot)
    {
        _listener.Start();
        _ = AcceptAsync(serverPort, Encoding.Latin1.GetString(snapshot));
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Dispose() => _listener.Stop();

    private static async Task ServeAsync(TcpClient client, int serverPort, string snapshot)
    {
        using (client)
        {
            using var server = new TcpClient();
            await server.ConnectAsync(IPAddress.Loopback, serverPort);
            await Task.WhenAny(client.GetStream().CopyToAsync(server.GetStream()), ReplaceAsync(server.GetStream(), client.GetStream(), snapshot));
        }
    }

    private static async Task ReplaceAsync(Stream from, Stream to, string snapshot)
    {
        var (buffer, held) = (new byte[65_536], "");
        while (await from.ReadAsync(buffer) is > 0 and var length)
        {
            held += Encoding.Latin1.GetString(buffer, 0, length);
            if (!held.Contains("$EOF:", StringComparison.Ordinal) || BetweenMarks().IsMatch(held))
            {
                held = held.Replace("+lolwut", "+mod.go", StringComparison.Ordinal);
                await to.WriteAsync(Encoding.Latin1.GetBytes(BetweenMarks().Replace(held, _ => snapshot)));
                held = "";
            }
        }
    }

    [GeneratedRegex(@"(?<=\$EOF:(.{40})\r\n).+(?=\1)", RegexOptions.Singleline)]
    private static partial Regex BetweenMarks();

    private async Task AcceptAsync(int serverPort, string snapshot)
    {
        while (true)
        {
            _ = ServeAsync(await _listener.AcceptTcpClientAsync(), serverPort, snapshot);
        }
    }
}
