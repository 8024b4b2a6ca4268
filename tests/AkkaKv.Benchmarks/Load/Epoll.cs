using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace AkkaKv.Benchmarks.Load;

/// <summary>
/// Wraps Linux's level-triggered epoll and non-blocking socket calls for the load generator. With .NET's sockets, each request would cost the generator as much
/// as it costs the server under test.
/// </summary>
internal sealed unsafe partial class Epoll : IDisposable
{
    private const int EventsMax = 256;
    private const int Readable = 1;
    private const int Writable = 4;
    private const int AddOperation = 1;
    private const int ModifyOperation = 3;
    private const int CloseOnExec = 0x80000;
    private const int DoNotWait = 0x40;
    private const int WouldBlock = 11;

    /// <summary>The size of struct epoll_event in ints; it is packed on x64 only. Its last two ints hold the socket's tag.</summary>
    private static readonly int Stride = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 3 : 4;

    private readonly int _handle = Create(CloseOnExec);
    private readonly int[] _events = new int[EventsMax * Stride];

    /// <summary>Returns the number of bytes sent, or -1 if the connection is broken.</summary>
    public static int Send(Socket socket, ReadOnlySpan<byte> bytes) => Transferred(Send((int)socket.Handle, bytes, bytes.Length, DoNotWait));

    /// <summary>Returns the number of bytes received, or -1 if the connection is closed or broken.</summary>
    public static int Receive(Socket socket, Span<byte> bytes) => Transferred(Receive((int)socket.Handle, bytes, bytes.Length, DoNotWait));

    /// <summary>Watches a socket for input until it is closed.</summary>
    public void Add(Socket socket, int tag) => Control(AddOperation, socket, tag, Readable);

    /// <summary>Starts or stops watching for room in the socket's send buffer.</summary>
    public void WatchOutput(Socket socket, int tag, bool isWatched) => Control(ModifyOperation, socket, tag, isWatched ? Readable | Writable : Readable);

    /// <summary>Returns the number of ready sockets, which is zero after the timeout or a signal.</summary>
    public int Wait(int timeoutMs) => Math.Max(0, Wait(_handle, _events, EventsMax, timeoutMs));

    /// <summary>Returns the caller's tag (the number given when the socket was registered) for the ready socket at an index of the last epoll result.</summary>
    public int TagAt(int index) => _events[((index + 1) * Stride) - 2];

    public void Dispose() => _ = Close(_handle);

    private static int Transferred(nint result) => result > 0 ? (int)result : result < 0 && Marshal.GetLastPInvokeError() == WouldBlock ? 0 : -1;

    private void Control(int operation, Socket socket, int tag, int events)
    {
        var entry = stackalloc int[] { events, 0, 0, 0 };
        entry[Stride - 2] = tag;
        if (Control(_handle, operation, (int)socket.Handle, entry) != 0)
        {
            throw new InvalidOperationException($"epoll_ctl failed: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    [LibraryImport("libc", EntryPoint = "epoll_create1")]
    private static partial int Create(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl", SetLastError = true)]
    private static partial int Control(int handle, int operation, int socket, int* entry);

    [LibraryImport("libc", EntryPoint = "epoll_wait")]
    private static partial int Wait(int handle, Span<int> events, int count, int timeoutMs);

    [LibraryImport("libc", EntryPoint = "send", SetLastError = true)]
    private static partial nint Send(int socket, ReadOnlySpan<byte> bytes, nint length, int flags);

    [LibraryImport("libc", EntryPoint = "recv", SetLastError = true)]
    private static partial nint Receive(int socket, Span<byte> bytes, nint length, int flags);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int handle);
}
