using System.Diagnostics;
using System.Runtime.InteropServices;

namespace AkkaKv.Platform;

/// <summary>
/// Makes glibc's malloc return freed memory to the operating system. By itself it keeps everything below the highest block in use. Thread-safe.
/// </summary>
/// <remarks>
/// A trim locks each of malloc's arenas in turn. So it runs early, while there is little to return, and never while freed blocks are simply being reused.
/// </remarks>
public static partial class MallocTrimmer
{
    /// <summary>The size from which glibc's malloc at first gives a block its own mapping, which it returns when the block is freed.</summary>
    public const int MapThresholdBytes = 128 * 1024;

    // M_MMAP_THRESHOLD
    private const int MapThresholdOption = -3;
    private const long SurplusBytesMin = 4 * 1024 * 1024;
    private const long DelayMsMin = 100;
    private const long DelayMsMax = 3_000;
    private const int RestPerWork = 20;

    private static readonly Lock Gate = new();
    private static readonly Timer CheckTimer = new(static _ => Check());
    private static long _freedBytes;
    private static long _surplusBytes;
    private static long _cachedBytes;
    private static long _residentBytesMin;
    private static long _delayMs = DelayMsMin;
    private static bool _isScheduled;

    /// <summary>An estimate of the freed bytes that are still resident.</summary>
    public static long RetainedBytes => Volatile.Read(ref _surplusBytes) + Volatile.Read(ref _cachedBytes);

    /// <summary>Records a change in the size of freed blocks that a cache keeps from malloc.</summary>
    public static void NoteCached(long bytes) => Interlocked.Add(ref _cachedBytes, bytes);

    /// <summary>Records an allocation, which probably reuses freed memory.</summary>
    public static void NoteReuse(long bytes)
    {
        lock (Gate)
        {
            _surplusBytes = Math.Max(_surplusBytes - bytes, 0);
        }
    }

    /// <summary>Records that memory goes back to malloc.</summary>
    public static void NoteSurplus(long bytes)
    {
        lock (Gate)
        {
            _surplusBytes += bytes;
            _freedBytes += bytes;
            ScheduleIfDue();
        }
    }

    /// <summary>Keeps malloc from raising its threshold to the size of freed blocks. This affects the whole process, so a library must not call it.</summary>
    public static void FixMapThreshold()
    {
        try
        {
            _ = OperatingSystem.IsLinux() ? SetOption(MapThresholdOption, MapThresholdBytes) : 0;
        }
        catch (EntryPointNotFoundException)
        {
            // The C library is not glibc, so its malloc cannot be tuned.
        }
    }

    /// <summary>Returns all of malloc's free pages now.</summary>
    public static void Trim()
    {
        lock (Gate)
        {
            _surplusBytes = 0;
        }

        try
        {
            _ = OperatingSystem.IsLinux() ? TrimHeap(0) : 0;
        }
        catch (EntryPointNotFoundException)
        {
            // The C library is not glibc. musl returns freed memory by itself.
        }
    }

    private static void ScheduleIfDue()
    {
        if (!_isScheduled && _freedBytes >= SurplusBytesMin)
        {
            (_isScheduled, _freedBytes) = (true, 0);
            CheckTimer.Change(_delayMs, Timeout.Infinite);
        }
    }

    private static void Check()
    {
        var started = Stopwatch.GetTimestamp();
        var resident = ProcessMemory.ResidentBytes;
        _residentBytesMin = Math.Min(_residentBytesMin, resident);

        // If the process grows although as much is freed as allocated, the new blocks do not fit the gaps.
        var tolerated = SurplusBytesMin + (resident / 64);
        if (Volatile.Read(ref _surplusBytes) >= tolerated || resident - _residentBytesMin >= 2 * tolerated)
        {
            Trim();
            _residentBytesMin = ProcessMemory.ResidentBytes;
        }

        lock (Gate)
        {
            _delayMs = Math.Clamp((long)Stopwatch.GetElapsedTime(started).TotalMilliseconds * RestPerWork, DelayMsMin, DelayMsMax);
            _isScheduled = false;
            ScheduleIfDue();
        }
    }

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int TrimHeap(nuint pad);

    [LibraryImport("libc", EntryPoint = "mallopt")]
    private static partial int SetOption(int option, int value);
}
