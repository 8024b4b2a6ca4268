using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Latency;

/// <summary>
/// Sends GETs of random keys at a fixed rate, whatever the server does. Request n is due at start + n / rate, and its latency counts from then even if it is
/// sent later. So a server stall affects every request that was due during it, as it would for real users. One thread sends and receives without sleeping, so
/// it needs its own processor.
/// </summary>
internal sealed class OpenLoopLoad : IDisposable
{
    private readonly Socket[] _sockets;
    private readonly Queue<long>[] _due;
    private readonly int[] _receivedBytes;
    private readonly ReadableSocketPoller _poll;
    private readonly byte[] _received = new byte[64 * 1024];
    private readonly byte[] _request = Encoding.ASCII.GetBytes($"*2\r\n$3\r\nGET\r\n${PrefilledBenchmarkStore.KeyLength}\r\nkey:{0:D12}\r\n");
    private readonly Random _random = new(1);
    private readonly int _keys;
    private readonly int _keyAt;

    /// <param name="port">The server's port on this machine.</param>
    /// <param name="connections">The number of connections, which send requests in turn.</param>
    /// <param name="keys">
    /// The number of keys on the server. They are numbered from 0, and each has a value of <see cref="PrefilledBenchmarkStore.ValueLength"/> bytes.
    /// </param>
    public OpenLoopLoad(int port, int connections, int keys)
    {
        _keys = keys;
        _keyAt = _request.Length - 2 - 12;
        _sockets = new Socket[connections];
        for (var i = 0; i < connections; i++)
        {
            _sockets[i] = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            _sockets[i].Connect(IPAddress.Loopback, port);
        }

        _due = [.. _sockets.Select(_ => new Queue<long>(1024))];
        _receivedBytes = new int[connections];
        _poll = new ReadableSocketPoller(_sockets);
    }

    /// <summary>Bytes of the reply to every request: the length line, the value, the line end.</summary>
    private static int ReplyLength { get; } = $"${PrefilledBenchmarkStore.ValueLength}\r\n".Length + PrefilledBenchmarkStore.ValueLength + 2;

    public void Dispose()
    {
        foreach (var socket in _sockets)
        {
            socket.Dispose();
        }
    }

    /// <summary>Sends requests for the given duration and returns their latencies.</summary>
    /// <param name="requestsPerSecond">The fixed rate at which requests are sent.</param>
    /// <param name="duration">How long requests are sent; their replies are awaited.</param>
    /// <exception cref="IOException">The server hung up.</exception>
    /// <exception cref="TimeoutException">The server's replies were still incomplete ten seconds after the duration.</exception>
    public LatencyHistogram Run(int requestsPerSecond, TimeSpan duration)
    {
        var histogram = new LatencyHistogram();
        var interval = (double)Stopwatch.Frequency / requestsPerSecond;
        var count = (long)(requestsPerSecond * duration.TotalSeconds);
        var start = Stopwatch.GetTimestamp();
        var giveUpAt = start + (long)((duration.TotalSeconds + 10) * Stopwatch.Frequency);
        long sent = 0;
        while (histogram.Count < count)
        {
            var now = Stopwatch.GetTimestamp();
            if (now > giveUpAt)
            {
                throw new TimeoutException($"{count - histogram.Count} of {count} requests were not answered in time.");
            }

            // Poll for replies after each send, so that a burst of overdue requests does not delay reading them.
            var due = start + (long)(sent * interval);
            if (sent < count && due <= now)
            {
                Send((int)(sent++ % _sockets.Length), due);
            }

            Receive(histogram);
        }

        return histogram;
    }

    private void Send(int number, long due)
    {
        _random.Next(_keys).TryFormat(_request.AsSpan(_keyAt, 12), out _, "D12");
        _due[number].Enqueue(due);
        _sockets[number].Send(_request);
    }

    private void Receive(LatencyHistogram histogram)
    {
        if (!_poll.Refresh())
        {
            return;
        }

        for (var number = 0; number < _sockets.Length; number++)
        {
            if (!_poll.IsReadable(number))
            {
                continue;
            }

            var bytes = _sockets[number].Receive(_received);
            if (bytes == 0)
            {
                throw new IOException("The server closed a connection.");
            }

            var now = Stopwatch.GetTimestamp();
            for (_receivedBytes[number] += bytes; _receivedBytes[number] >= ReplyLength; _receivedBytes[number] -= ReplyLength)
            {
                histogram.Add((long)((now - _due[number].Dequeue()) * (1e9 / Stopwatch.Frequency)));
            }
        }
    }
}
