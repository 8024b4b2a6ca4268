using System.Net;
using System.Net.Sockets;
using System.Text;

namespace AkkaKv.EndToEnd.Tests.Cli;

/// <summary>A server that answers <c>SAY bytes</c> with these bytes and any other request with an empty array, so a test can dictate every reply.</summary>
internal sealed class DictatedServer : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public DictatedServer()
    {
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Port => $"{((IPEndPoint)_listener.LocalEndpoint).Port}";

    /// <summary>The line of input that asks for a reply.</summary>
    public static string Say(string reply) => $"SAY \"{string.Concat(reply.Select(letter => $"\\x{(int)letter:x2}"))}\"\n";

    public void Dispose() => _listener.Dispose();

    private static async Task ServeAsync(Socket socket)
    {
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        using var reader = new StreamReader(stream, Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
        while (await reader.ReadLineAsync() is ['*', .. var count])
        {
            var words = new List<string>();
            while (words.Count < int.Parse(count))
            {
                var word = new char[int.Parse((await reader.ReadLineAsync())![1..]) + 2];
                await reader.ReadBlockAsync(word);
                words.Add(new string(word[..^2]));
            }

            await stream.WriteAsync(Encoding.Latin1.GetBytes(words is ["SAY", var reply] ? reply : "*0\r\n"));
        }
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = ServeAsync(await _listener.AcceptSocketAsync());
        }
    }
}
