using System.Globalization;
using System.Runtime.InteropServices;

namespace AkkaKv.Proof.Soak.Topology;

/// <summary>
/// Gives one process an adjustable wall clock, using libfaketime if it is installed. The monotonic clock is unaffected, as it is when a real clock is set.
/// </summary>
/// <param name="file">Holds the clock skew; the process rereads it every second.</param>
internal sealed class FakeClock(string file)
{
    private static readonly string? Library = new[] { "x86_64-linux-gnu", "aarch64-linux-gnu" }
        .Select(folder => $"/usr/lib/{folder}/faketime/libfaketime.so.1").FirstOrDefault(File.Exists);

    /// <summary>Whether libfaketime is available, so that a process's time of day can be changed.</summary>
    public static bool IsPossible => Library is not null && RuntimeInformation.IsOSPlatform(OSPlatform.Linux);

    /// <summary>The environment variables that make a process use this fake clock.</summary>
    public IEnumerable<(string Name, string Value)> Environment =>
        [("LD_PRELOAD", Library!), ("FAKETIME_TIMESTAMP_FILE", file), ("FAKETIME_CACHE_DURATION", "1"), ("FAKETIME_DONT_FAKE_MONOTONIC", "1")];

    /// <summary>Sets the process's clock skew, in seconds.</summary>
    public void Skew(double seconds) => File.WriteAllText(file, seconds.ToString("+0.0;-0.0", CultureInfo.InvariantCulture));
}
