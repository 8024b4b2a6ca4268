namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>Finds the clients in other languages, which run from the source tree.</summary>
public static class ClientSources
{
    /// <summary>The folder of the end-to-end tests' sources; null outside of the source tree.</summary>
    public static string? Folder { get; } = FindFolder();

    private static string? FindFolder()
    {
        for (DirectoryInfo? directory = new(AppContext.BaseDirectory); directory is not null; directory = directory.Parent)
        {
            string folder = Path.Combine(directory.FullName, "AkkaKv.EndToEnd.Tests");
            if (File.Exists(Path.Combine(folder, "clients-at-work", "at_work.py")))
            {
                return folder;
            }
        }

        return null;
    }
}
