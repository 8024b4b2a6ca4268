using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security;
using Microsoft.Win32;

namespace AkkaKv.Platform;

/// <summary>Finds <see cref="IDisk.BootId"/> and <see cref="IDisk.GetMountId"/> on Windows.</summary>
[SupportedOSPlatform("windows")]
internal static partial class WindowsBoot
{
    private const string CounterKey = @"HKEY_LOCAL_MACHINE\SYSTEM\CurrentControlSet\Control\Session Manager\Memory Management\PrefetchParameters";
    private const int SystemTimeOfDayInformation = 3;

    /// <summary>
    /// The number and the time of this boot. Neither is enough alone: a loss of power can undo the counter's last step, and a machine without a battery can
    /// start at the same time again.
    /// </summary>
    public static string ReadId()
    {
        try
        {
            // When the clock is set, Windows moves the boot time and adds the same amount to the bias, so their difference stays.
            return QueryTimes(SystemTimeOfDayInformation, out var times, TimeOfDay.Bytes, 0) == 0 && times.BootTime != 0
                ? $"{Registry.GetValue(CounterKey, "BootId", null)}:{times.BootTime - times.BootTimeBias:x}"
                : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SecurityException)
        {
            return "";
        }
    }

    /// <summary>Windows has no id for a mount. But it cannot dismount its own volume, so for that one the boot id is proof enough.</summary>
    public static string ReadMountId(string directory) =>
        WindowsFiles.FindVolume(directory) is { } volume && volume == WindowsFiles.FindVolume(Environment.SystemDirectory) ? "system" : "";

    [LibraryImport("ntdll.dll", EntryPoint = "NtQuerySystemInformation")]
    private static partial int QueryTimes(int kind, out TimeOfDay times, int length, nint returnedLength);

    /// <summary>The fields of <c>SYSTEM_TIMEOFDAY_INFORMATION</c> that are used.</summary>
    [StructLayout(LayoutKind.Explicit, Size = Bytes)]
    private readonly struct TimeOfDay
    {
        public const int Bytes = 48;

        [FieldOffset(0)]
        public readonly long BootTime;

        [FieldOffset(32)]
        public readonly long BootTimeBias;
    }
}
