using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace AkkaKv.Benchmarks.SideBySide;

/// <summary>A blocking client connection that knows just enough of RESP to set a server up and to ask for its INFO.</summary>
internal sealed class RespConnection : IDisposable
{
    private static readonly TimeSpan ReplyLimit = TimeSpan.FromSeconds(60);

    private readonly TcpClient _client = new();
    private readonly BufferedStream _stream;
    private readonly RespRequest _request = new();

    public RespConnection(int port)
        : this(new IPEndPoint(IPAddress.Loopback, port))
    {
    }

    public RespConnection(IPEndPoint address)
    {
        _client.ReceiveTimeout = _client.SendTimeout = (int)ReplyLimit.TotalMilliseconds;
        _client.NoDelay = true;
        _client.Connect(address);
        _stream = new BufferedStream(_client.GetStream(), 64 * 1024);
    }

    public void Dispose() => _client.Dispose();

    /// <summary>
    /// Sends a command given as space-separated words, and returns its reply, which must be a line or a bulk string. It is not sent inline, because Garnet does
    /// not answer inline commands.
    /// </summary>
    /// <exception cref="InvalidOperationException">The server answers an error.</exception>
    public string Call(string command) => Call(command.Split(' '));

    /// <summary>Sends a command whose arguments may contain spaces, and returns its reply.</summary>
    public string Call(params string[] words)
    {
        _stream.Write(Encoding.ASCII.GetBytes($"*{words.Length}\r\n{string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"))}"));
        _stream.Flush();
        return ReadReply();
    }

    /// <summary>Whether the server knows a command, asked by calling it without arguments.</summary>
    public bool Serves(string command)
    {
        try
        {
            Call(command);
            return true;
        }
        catch (InvalidOperationException refusal)
        {
            return !refusal.Message.Contains("unknown command", StringComparison.OrdinalIgnoreCase)
                && !refusal.Message.Contains("disabled", StringComparison.Ordinal);
        }
    }

    /// <summary>A field of INFO as a number, or null if the server does not show it.</summary>
    public long? InfoNumber(string section, string field) => InfoText(section, field) is { } text ? long.Parse(text, CultureInfo.InvariantCulture) : null;

    /// <summary>A field of INFO, or null if the server does not show it.</summary>
    public string? InfoText(string section, string field) =>
        Call($"INFO {section}").Split("\r\n").FirstOrDefault(line => line.StartsWith(field + ":", StringComparison.Ordinal))?[(field.Length + 1)..];

    /// <summary>
    /// Sets keys with numbers below <paramref name="count"/>, named as redis-benchmark names them, to values of
    /// <see cref="PrefilledBenchmarkStore.ValueLength"/> bytes.
    /// </summary>
    public void FillNumbered(int count)
    {
        var value = new byte[PrefilledBenchmarkStore.ValueLength];
        value.AsSpan().Fill((byte)'x');
        SendMany(count, (request, i) => request.Add("SET"u8).Add($"key:{i:D12}").Add(value));
    }

    /// <summary>Sets all keys of a data set.</summary>
    public void Fill(PrefilledBenchmarkStore data) =>
        SendMany(data.KeyCount, (request, i) => request.Add("SET"u8).Add(data.Key(i)).Add(data.Value));

    /// <summary>Sends numbered requests, many at a time, and awaits their replies.</summary>
    /// <param name="count">The number of requests to send.</param>
    /// <param name="write">Adds the arguments of the request with the given number.</param>
    /// <param name="read">Gets the number of each request and its reply. The elements of an array have blanks between them.</param>
    public void SendMany(int count, Action<RespRequest, int> write, Action<int, string>? read = null)
    {
        // Keep batches small enough that neither client nor server blocks on full socket buffers.
        const int batchBytesMax = 128 * 1024;
        var sent = 0;
        while (sent < count)
        {
            var (first, bytes) = (sent, 0);
            while (sent < count && bytes < batchBytesMax)
            {
                write(_request, sent++);
                bytes += _request.WriteTo(_stream);
            }

            _stream.Flush();
            for (var i = first; i < sent; i++)
            {
                var reply = ReadReply();
                read?.Invoke(i, reply);
            }
        }
    }

    private string ReadReply()
    {
        var line = ReadLine();
        if (line.StartsWith('-'))
        {
            throw new InvalidOperationException($"The server answered {line}");
        }

        if (line.StartsWith('*') && line != "*-1")
        {
            return string.Join(' ', Enumerable.Range(0, int.Parse(line.AsSpan(1), CultureInfo.InvariantCulture)).Select(_ => ReadReply()));
        }

        if (!line.StartsWith('$') || line == "$-1")
        {
            return line;
        }

        var content = new byte[int.Parse(line.AsSpan(1), CultureInfo.InvariantCulture) + 2];
        _stream.ReadExactly(content);
        return Encoding.UTF8.GetString(content.AsSpan(0, content.Length - 2));
    }

    private string ReadLine()
    {
        var line = new StringBuilder();
        for (var next = _stream.ReadByte(); next != '\n'; next = _stream.ReadByte())
        {
            if (next < 0)
            {
                throw new IOException("The server closed the connection.");
            }

            if (next != '\r')
            {
                line.Append((char)next);
            }
        }

        return line.ToString();
    }
}
