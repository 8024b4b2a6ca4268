using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using AkkaKv.Benchmarks.Latency;

namespace AkkaKv.Benchmarks.Load;

/// <summary>The measurements of one <see cref="LoadGenerator"/> run.</summary>
/// <param name="Requests">Requests that were answered.</param>
/// <param name="Seconds">The time from the first request to the last reply.</param>
/// <param name="GeneratorLoad">The fraction of one CPU core that the load generator used.</param>
/// <param name="Latencies">The time from the start of each batch to its last reply.</param>
internal sealed record LoadResult(long Requests, double Seconds, double GeneratorLoad, LatencyHistogram Latencies)
{
    public double Rate => Requests / Seconds;
}

/// <summary>
/// Generates load like redis-benchmark: one thread drives many connections, and each connection sends a batch, awaits all its replies, and sends the next.
/// </summary>
internal sealed class LoadGenerator : IDisposable
{
    private const int FillPipeline = 1000;

    private static readonly TimeSpan ReplyLimit = TimeSpan.FromSeconds(30);

    private readonly Epoll _epoll = new();
    private readonly byte[] _input = new byte[256 * 1024];
    private readonly LoadClientConnection[] _clients;
    private long _nextRequest;

    public LoadGenerator(int port, int connections)
        : this([new IPEndPoint(IPAddress.Loopback, port)], connections)
    {
    }

    /// <summary>Spreads the connections evenly over several addresses.</summary>
    public LoadGenerator(IPEndPoint[] addresses, int connections)
    {
        _clients = [.. Enumerable.Range(0, connections).Select(tag => new LoadClientConnection(tag))];
        foreach (var client in _clients)
        {
            client.Socket.Connect(addresses[client.Tag % addresses.Length]);
            _epoll.Add(client.Socket, client.Tag);
        }
    }

    /// <summary>Whether the load generator supports this system; prints a message if not.</summary>
    public static bool CanRun()
    {
        if (!OperatingSystem.IsLinux())
        {
            Console.WriteLine("Nothing measured: the load generator needs Linux.");
        }

        return OperatingSystem.IsLinux();
    }

    /// <summary>Sends <paramref name="count"/> requests built from one template, numbered consecutively from <paramref name="first"/>.</summary>
    public static void Fill(int port, string request, long count, long first = 0)
    {
        using var generator = new LoadGenerator(port, 1) { _nextRequest = first };
        var pipeline = Math.Clamp(64 * 1024 / request.Length, 1, FillPipeline);
        if (count >= pipeline)
        {
            generator.Run(new RequestBatch(request, pipeline, keys: 0), TimeSpan.MaxValue, count);
        }

        if (count % pipeline > 0)
        {
            generator.Run(new RequestBatch(request, (int)(count % pipeline), keys: 0), TimeSpan.Zero);
        }
    }

    /// <summary>Sends at least one batch, continues until the time or request limit is reached, and awaits all replies.</summary>
    /// <exception cref="InvalidOperationException">The server refuses a request or closes a connection.</exception>
    /// <exception cref="TimeoutException">The server stops answering.</exception>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public LoadResult Run(RequestBatch batch, TimeSpan time, long requestsMax = long.MaxValue)
    {
        var latencies = new LatencyHistogram();
        var batchesLeft = Math.Max(1, requestsMax / batch.Pipeline);
        var (processorBefore, began) = (ThreadCpuClock.Nanoseconds(), Stopwatch.GetTimestamp());
        var (inFlight, now) = (0, began);
        for (; inFlight < _clients.Length && batchesLeft-- > 0; inFlight++)
        {
            Begin(_clients[inFlight], batch, Stopwatch.GetTimestamp());
        }

        while (inFlight > 0)
        {
            var ready = _epoll.Wait(timeoutMs: 1000);
            if (ready == 0 && Stopwatch.GetElapsedTime(now) > ReplyLimit)
            {
                throw new TimeoutException($"The server has not answered for {ReplyLimit.TotalSeconds} s.");
            }

            for (var i = 0; i < ready; i++)
            {
                var client = _clients[_epoll.TagAt(i)];
                if (client.HasUnsent)
                {
                    Send(client, batch);
                }

                var replies = client.Replies.Count(_input.AsSpan(0, Checked(Epoll.Receive(client.Socket, _input))));
                if (replies == 0 || (client.RepliesLeft -= replies) > 0)
                {
                    continue;
                }

                now = Stopwatch.GetTimestamp();
                latencies.Add((long)Stopwatch.GetElapsedTime(client.Began, now).TotalNanoseconds);
                if (batchesLeft-- > 0 && Stopwatch.GetElapsedTime(began, now) < time)
                {
                    Begin(client, batch, now);
                }
                else
                {
                    inFlight--;
                }
            }
        }

        var seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        return new LoadResult(latencies.Count * batch.Pipeline, seconds, (ThreadCpuClock.Nanoseconds() - processorBefore) / 1e9 / seconds, latencies);
    }

    /// <summary>Numbers the next requests from 0 again.</summary>
    public void Rewind() => _nextRequest = 0;

    public void Dispose()
    {
        foreach (var client in _clients)
        {
            client.Socket.Dispose();
        }

        _epoll.Dispose();
    }

    private static int Checked(int transferred) => transferred >= 0 ? transferred : throw new InvalidOperationException("The server closed a connection.");

    private void Begin(LoadClientConnection client, RequestBatch batch, long now)
    {
        (client.FirstRequest, client.SentBytes, client.RepliesLeft, client.Began) = (_nextRequest, 0, batch.Replies, now);
        _nextRequest += batch.Pipeline;
        Send(client, batch);
    }

    private void Send(LoadClientConnection client, RequestBatch batch)
    {
        var bytes = batch.From(client.FirstRequest);
        client.SentBytes += Checked(Epoll.Send(client.Socket, bytes[client.SentBytes..]));
        var hasUnsent = client.SentBytes < bytes.Length;
        if (hasUnsent != client.HasUnsent)
        {
            _epoll.WatchOutput(client.Socket, client.Tag, hasUnsent);
        }

        client.HasUnsent = hasUnsent;
    }

    private sealed class LoadClientConnection(int tag)
    {
        public int Tag => tag;

        public Socket Socket { get; } = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };

        public ReplyCounter Replies { get; } = new();

        public long FirstRequest { get; set; }

        public long Began { get; set; }

        public int SentBytes { get; set; }

        public bool HasUnsent { get; set; }

        public int RepliesLeft { get; set; }
    }
}
