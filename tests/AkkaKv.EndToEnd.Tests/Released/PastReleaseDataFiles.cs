using System.Runtime.CompilerServices;

namespace AkkaKv.EndToEnd.Tests.Released;

/// <summary>
/// Locates the test fixtures that released versions of AkkaKv have written. They are stored next to this source file, in one folder per commit.
/// </summary>
internal static class PastReleaseDataFiles
{
    /// <summary>The full path of a file or folder that a released version wrote.</summary>
    public static string PathOf(params string[] parts) => Path.Combine([Here(), .. parts]);

    /// <summary>Copies a folder with everything in it.</summary>
    public static void Copy(string from, string to)
    {
        foreach (var file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
        {
            var target = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }
    }

    private static string Here([CallerFilePath] string source = "") => Path.GetDirectoryName(source)!;
}
