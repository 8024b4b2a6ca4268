using System.Diagnostics;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Replication;

/// <summary>Pings a server about a thousand times a second on a thread of its own and remembers the longest wait for an answer.</summary>
internal sealed class PingLatencySampler : IDisposable
{
    private readonly RespConnection _connection;
    private readonly string _command;
    private readonly Thread _thread;
    private volatile bool _isOver;
    private double _longestMs;

    /// <param name="port">The port of the server to ping.</param>
    /// <param name="command">The command to send instead of PING.</param>
    public PingLatencySampler(int port, string command = "PING")
    {
        _command = command;
        _connection = new RespConnection(port);
        _connection.Call(_command);
        _thread = new Thread(Ping);
        _thread.Start();
    }

    /// <summary>Stops pinging, and returns the longest wait for a reply in milliseconds.</summary>
    public double End()
    {
        _isOver = true;
        _thread.Join();
        return _longestMs;
    }

    public void Dispose()
    {
        End();
        _connection.Dispose();
    }

    private void Ping()
    {
        while (!_isOver)
        {
            var start = Stopwatch.GetTimestamp();
            _connection.Call(_command);
            _longestMs = Math.Max(_longestMs, Stopwatch.GetElapsedTime(start).TotalMilliseconds);
            Thread.Sleep(1);
        }
    }
}
