using System.Net;
using System.Net.Sockets;

namespace AkkaKv.Benchmarks.Replication;

/// <summary>
/// Attaches to a master as a replica and discards the snapshot. The master sees a full resynchronisation whose replica does not compete for its processors.
/// </summary>
internal static class SnapshotDiscardingReplica
{
    private const int EndMarkLength = 40;

    /// <summary>Requests a full resynchronisation from a master, and returns once the whole snapshot has been received.</summary>
    public static void ReadAll(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.ReceiveTimeout = 60_000;
        socket.Connect(IPAddress.Loopback, port);
        var buffer = new byte[1024 * 1024];

        // Wait for the reply to REPLCONF first, because Redis refuses PSYNC from a client that has pending replies.
        socket.Send("REPLCONF capa eof capa psync2\r\n"u8);
        socket.Receive(buffer);
        socket.Send("PSYNC ? -1\r\n"u8);

        var filled = 0;
        byte[]? endMark = null;
        while (true)
        {
            var count = socket.Receive(buffer.AsSpan(filled));
            if (count == 0)
            {
                throw new InvalidOperationException("The master closed the connection before the end of its snapshot.");
            }

            var received = buffer.AsSpan(0, filled += count);
            if (endMark is null)
            {
                var mark = received.IndexOf("$EOF:"u8) + 5;
                if (mark < 5 || received.Length < mark + EndMarkLength)
                {
                    continue;
                }

                endMark = received.Slice(mark, EndMarkLength).ToArray();
                received = received[(mark + EndMarkLength)..];
            }

            if (received.IndexOf(endMark) >= 0)
            {
                return;
            }

            // The snapshot's end mark may be split across two reads.
            var rest = received[^Math.Min(EndMarkLength - 1, received.Length)..];
            rest.CopyTo(buffer);
            filled = rest.Length;
        }
    }
}
