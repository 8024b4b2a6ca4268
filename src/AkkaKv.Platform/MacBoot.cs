using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;

namespace AkkaKv.Platform;

/// <summary>Finds <see cref="IDisk.BootId"/> and <see cref="IDisk.GetMountId"/> on macOS.</summary>
[SupportedOSPlatform("macos")]
internal static partial class MacBoot
{
    /// <summary>A directory on the writable startup volume, which also has the home directories.</summary>
    private const string OnStartupVolume = "/private/var";

    public static string ReadId()
    {
        Span<byte> uuid = stackalloc byte[64];
        var length = (nuint)uuid.Length;
        return ReadKernelValue("kern.bootsessionuuid", uuid, ref length, 0, 0) == 0 ? Encoding.ASCII.GetString(uuid[..(int)length]).TrimEnd('\0') : "";
    }

    /// <summary>macOS has no id for a mount. But it cannot unmount its startup volume, so for that one the boot id is proof enough.</summary>
    public static string ReadMountId(string directory) => DeviceOf(directory) is { } device && device == DeviceOf(OnStartupVolume) ? "system" : "";

    /// <summary>Uses getattrlist, because the layout and the symbol of stat differ between processors.</summary>
    private static int? DeviceOf(string path)
    {
        // struct attrlist: the number of masks, then the five masks. The reply is its length, then the attributes.
        const int MaskCount = 5;
        const int DeviceAttribute = 0x2;
        Span<int> reply = stackalloc int[2];
        return ReadAttributes(path, [MaskCount, DeviceAttribute, 0, 0, 0, 0], reply, 2 * sizeof(int), 0) == 0 ? reply[1] : null;
    }

    [LibraryImport("libc", EntryPoint = "sysctlbyname", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ReadKernelValue(string name, Span<byte> value, ref nuint length, nint newValue, nuint newLength);

    [LibraryImport("libc", EntryPoint = "getattrlist", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ReadAttributes(string path, ReadOnlySpan<int> wanted, Span<int> reply, nuint replyBytes, nuint options);
}
