using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace AkkaKv.Benchmarks.Latency;

/// <summary>Asks the system which of several sockets can be read, without waiting and without allocating: one system call.</summary>
internal sealed unsafe partial class ReadableSocketPoller
{
    private const short CanRead = 1;

    private readonly PollDescriptor[] _polls;

    /// <param name="sockets">The sockets to poll. They must outlive the poller.</param>
    public ReadableSocketPoller(IEnumerable<Socket> sockets) =>
        _polls = [.. sockets.Select(socket => new PollDescriptor { Handle = (int)socket.Handle, Wanted = CanRead })];

    /// <summary>Polls the sockets; false if none is readable.</summary>
    public bool Refresh()
    {
        fixed (PollDescriptor* polls = _polls)
        {
            return Ask(polls, (nuint)_polls.Length, 0) > 0;
        }
    }

    /// <summary>Whether the socket with the given index was readable or had failed at the last <see cref="Refresh"/>.</summary>
    public bool IsReadable(int number) => _polls[number].Seen != 0;

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Ask(PollDescriptor* polls, nuint count, int timeoutMs);

    private struct PollDescriptor
    {
        public int Handle;
        public short Wanted;
        public short Seen;
    }
}
