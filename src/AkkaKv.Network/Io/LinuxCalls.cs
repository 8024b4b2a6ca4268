using System.Runtime.InteropServices;

namespace AkkaKv.Network.Io;

/// <summary>The system calls of <see cref="EpollLoop"/> and <see cref="EpollIo"/>, with the constants and layouts of 64-bit Linux.</summary>
internal static unsafe partial class LinuxCalls
{
    public const int Interrupted = 4;
    public const int WouldBlock = 11;

    /// <summary>The socket call flags that prevent blocking and SIGPIPE (MSG_DONTWAIT, MSG_NOSIGNAL).</summary>
    public const int DontWaitNoSignal = 0x40 | 0x4000;

    public const int ControlAdd = 1;
    public const int ControlModify = 3;
    public const int UnixFamily = 1;
    public const int StreamSocket = 1;
    public const int CloseOnExec = 0x80000;

    public const uint CanRead = 0x1;
    public const uint CanWrite = 0x4;
    public const uint HasFailed = 0x8;
    public const uint HasHungUp = 0x10;
    public const uint PeerHasShutDown = 0x2000;
    public const uint EdgeTriggered = 1u << 31;

    /// <summary>Whether this system has the 64-bit Linux struct layouts that the epoll calls assume.</summary>
    public static bool AreSupported { get; } =
        OperatingSystem.IsLinux() && RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.Arm64;

    /// <summary>The size of an epoll event: four bytes of flags, then eight of user data, aligned except on x64.</summary>
    public static int EventSize { get; } = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 12 : 16;

    /// <summary>The offset of the user data in an epoll event struct.</summary>
    public static int EventDataAt => EventSize - sizeof(ulong);

    [LibraryImport("libc", EntryPoint = "epoll_create1")]
    public static partial int CreateEpoll(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl")]
    public static partial int ControlEpoll(int epoll, int operation, int descriptor, byte* change);

    [LibraryImport("libc", EntryPoint = "epoll_wait")]
    public static partial int WaitEpoll(int epoll, byte* events, int eventsMax, int timeoutMs);

    [LibraryImport("libc", EntryPoint = "eventfd")]
    public static partial int CreateEvent(uint count, int flags);

    [LibraryImport("libc", EntryPoint = "eventfd_write")]
    public static partial int WriteEvent(int descriptor, ulong increment);

    [LibraryImport("libc", EntryPoint = "socketpair")]
    public static partial int CreateSocketPair(int family, int type, int protocol, int* descriptors);

    [LibraryImport("libc", EntryPoint = "recv")]
    public static partial nint Receive(int socket, byte* buffer, nuint length, int flags);

    [LibraryImport("libc", EntryPoint = "send")]
    public static partial nint Send(int socket, byte* buffer, nuint length, int flags);

    [LibraryImport("libc", EntryPoint = "sendmsg")]
    public static partial nint Send(int socket, LinuxMsgHdr* message, int flags);

    /// <summary>A pointer and length of one buffer segment (struct iovec).</summary>
    public struct IoVector
    {
        public byte* Start;
        public nuint Length;
    }

    /// <summary>Buffer segments to send in one system call (struct msghdr).</summary>
    public struct LinuxMsgHdr
    {
        public void* Name;
        public nuint NameLength;
        public IoVector* Segments;
        public nuint SegmentCount;
        public void* Control;
        public nuint ControlLength;
        public nint Flags;
    }
}
