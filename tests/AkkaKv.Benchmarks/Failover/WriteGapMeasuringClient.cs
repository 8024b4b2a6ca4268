using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace AkkaKv.Benchmarks.Failover;

/// <summary>
/// A client that writes one key after another through the router, each as soon as the last one is answered, and notes the longest time
/// from one acknowledged write to the next.
/// </summary>
internal sealed class WriteGapMeasuringClient : IDisposable
{
    private readonly Thread _thread;
    private readonly int _port;
    private readonly string _prefix;
    private readonly string? _password;
    private readonly Lock _gate = new();
    private volatile bool _stopping;
    private long _acknowledgedAt = Stopwatch.GetTimestamp();
    private TimeSpan _longestGap;
    private long _written;
    private long _refused;
    private volatile string? _firstError;

    /// <param name="port">The router's port.</param>
    /// <param name="prefix">The prefix of all keys that the client writes.</param>
    /// <param name="password">The password of the user <c>default</c>; null if it has none.</param>
    public WriteGapMeasuringClient(int port, string prefix = "key", string? password = null)
    {
        (_port, _prefix, _password) = (port, prefix, password);
        _thread = new Thread(Write) { IsBackground = true, Name = "writer" };
        _thread.Start();
    }

    /// <summary>Writes that were acknowledged.</summary>
    public long Written => Interlocked.Read(ref _written);

    /// <summary>Writes that were answered with an error, or whose connection broke.</summary>
    public long Refused => Interlocked.Read(ref _refused);

    /// <summary>The first error, and how many writes had been acknowledged before it; null if there was none.</summary>
    public string? FirstError => _firstError;

    /// <summary>Returns the longest gap between acknowledged writes since the last call, including the current gap.</summary>
    public TimeSpan TakeLongestGap()
    {
        lock (_gate)
        {
            var open = Stopwatch.GetElapsedTime(_acknowledgedAt);
            var longest = open > _longestGap ? open : _longestGap;
            _longestGap = TimeSpan.Zero;
            return longest;
        }
    }

    public void Dispose()
    {
        _stopping = true;
        _thread.Join();
    }

    private void Write()
    {
        while (!_stopping)
        {
            try
            {
                using var client = new TcpClient { NoDelay = true, ReceiveTimeout = 10_000 };
                client.Connect(IPAddress.Loopback, _port);
                WriteOn(client.GetStream());
            }
            catch (Exception e) when (e is SocketException or IOException)
            {
                CountError(e.Message);
                Thread.Sleep(1);
            }
        }
    }

    private void CountError(string error)
    {
        _firstError ??= $"after {Written} writes: {error}";
        Interlocked.Increment(ref _refused);
    }

    private void WriteOn(NetworkStream stream)
    {
        var reply = new byte[512];
        if (_password is not null)
        {
            stream.Write(Encoding.ASCII.GetBytes($"AUTH {_password}\r\n"));
            stream.ReadExactly(reply, 0, "+OK\r\n".Length);
        }

        while (!_stopping)
        {
            stream.Write(Encoding.ASCII.GetBytes($"SET {_prefix}:{Written % 10_000} {Written}\r\n"));
            var length = 0;
            do
            {
                var count = stream.Read(reply, length, reply.Length - length);
                if (count == 0)
                {
                    throw new IOException("The router closed the connection.");
                }

                length += count;
            }
            while (reply[length - 1] != '\n');
            if (reply[0] != '+')
            {
                CountError(Encoding.UTF8.GetString(reply, 0, length).TrimEnd());
                continue;
            }
            Interlocked.Increment(ref _written);
            lock (_gate)
            {
                var now = Stopwatch.GetTimestamp();
                var gap = Stopwatch.GetElapsedTime(_acknowledgedAt, now);
                _acknowledgedAt = now;
                if (gap > _longestGap)
                {
                    _longestGap = gap;
                }
            }
        }
    }
}
