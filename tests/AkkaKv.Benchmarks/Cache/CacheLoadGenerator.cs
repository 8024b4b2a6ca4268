using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Benchmarks.Cache;

/// <summary>Sends the cache benchmark's sequence of requests to a server at a steady rate, and counts hits, misses and refused writes.</summary>
internal sealed class CacheLoadGenerator(int port, int rate, CacheBenchmarkWorkload cache)
{
    private const int AtOnceMax = 500;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    /// <summary>Reads that found a value.</summary>
    public long Hits { get; private set; }

    /// <summary>The number of reads that found no value.</summary>
    public long Misses { get; private set; }

    /// <summary>Writes that were refused for want of memory.</summary>
    public long Refused { get; private set; }

    /// <summary>The number of requests sent so far.</summary>
    public long Sent { get; private set; }

    /// <summary>The longest time that a batch of requests waited for its replies.</summary>
    public TimeSpan Longest { get; private set; }

    /// <summary>Sends requests for the given time. The counters are reset halfway, when the cache is full.</summary>
    public void Run(TimeSpan duration)
    {
        using Socket socket = Connect();
        var requests = new MemoryStream();
        var replies = new byte[1 << 20];
        var started = Stopwatch.GetTimestamp();
        var isFull = false;
        for (var elapsed = TimeSpan.Zero; elapsed < duration; elapsed = Stopwatch.GetElapsedTime(started))
        {
            if (!isFull && elapsed > duration / 2)
            {
                isFull = true;
                Hits = Misses = Refused = 0;
                Longest = TimeSpan.Zero;
            }

            var due = Math.Min(AtOnceMax, (long)(elapsed.TotalSeconds * 2 * rate) - Sent);
            if (due <= 0)
            {
                Thread.Sleep(Pause);
                continue;
            }

            requests.SetLength(0);
            for (var i = 0; i < due; i++)
            {
                cache.Write(requests, Sent + i);
            }

            var before = Stopwatch.GetTimestamp();
            socket.Send(requests.GetBuffer().AsSpan(0, (int)requests.Length));
            Receive(socket, replies, due);
            if (Stopwatch.GetElapsedTime(before) is var took && took > Longest)
            {
                Longest = took;
            }
        }
    }

    /// <summary>
    /// Runs misbehaving peers: a client that requests a lot and never reads, and a replica that stops reading after its snapshot. Each stays for a third of the
    /// time.
    /// </summary>
    public void RunStalledPeers(TimeSpan duration)
    {
        Thread.Sleep(duration / 6);
        using (Socket client = Connect())
        {
            var requests = new MemoryStream();
            for (var number = 1; number < 20_000; number += 2)
            {
                cache.Write(requests, number);
            }

            client.Send(requests.GetBuffer().AsSpan(0, (int)requests.Length));
            Thread.Sleep(duration / 3);
        }

        using Socket replica = Connect();
        replica.Send(Encoding.ASCII.GetBytes("PSYNC ? -1\r\n"));
        replica.ReceiveTimeout = 1000;
        var bytes = new byte[1 << 20];
        var started = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(started) < duration / 12)
        {
            try
            {
                if (replica.Receive(bytes) == 0)
                {
                    return;
                }
            }
            catch (SocketException)
            {
                // The receive timed out, because the server is still producing its snapshot. Keep waiting.
            }
        }

        Thread.Sleep(duration / 4);
    }

    private Socket Connect()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.Connect(IPAddress.Loopback, port);
        return socket;
    }

    private void Receive(Socket socket, byte[] buffer, long count)
    {
        var scanner = new ReplyScanner();
        var answered = Sent + count;
        var unread = 0;
        while (Sent < answered)
        {
            var received = socket.Receive(buffer.AsSpan(unread));
            if (received == 0)
            {
                throw new IOException("The server closed the connection.");
            }

            var end = unread + received;
            var position = 0;
            while (position < end && scanner.Scan(buffer.AsSpan(0, end), ref position) == ParseStatus.Ok)
            {
                Count(scanner);
                Sent++;
            }

            // Keep the unparsed start of a reply for the next read.
            unread = end - position;
            buffer.AsSpan(position, unread).CopyTo(buffer);
        }
    }

    private void Count(ReplyScanner scanner)
    {
        if (CacheBenchmarkWorkload.IsWrite(Sent))
        {
            Refused += scanner.Type == (byte)'-' ? 1 : 0;
        }
        else if (scanner.IsNull)
        {
            Misses++;
        }
        else
        {
            Hits++;
        }
    }
}
