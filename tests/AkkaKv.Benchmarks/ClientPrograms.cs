using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks;

/// <summary>Finds the programs that use real client libraries. They lie with the end-to-end tests, which install the same libraries.</summary>
internal static class ClientPrograms
{
    private static readonly string EndToEndTests = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "../../../../AkkaKv.EndToEnd.Tests"));

    public static string NodeFolder => Path.Combine(EndToEndTests, "node-clients");

    public static string PythonFolder => Path.Combine(EndToEndTests, "clients-at-work");

    /// <summary>Whether BullMQ and Node.js are installed; prints a message if not.</summary>
    public static bool HasBullMq()
    {
        if (Directory.Exists(Path.Combine(NodeFolder, "node_modules", "bullmq")))
        {
            return ComparedServerExecutables.IsAvailable("node");
        }

        Console.WriteLine("BullMQ is left out: run `npm ci` in tests/AkkaKv.EndToEnd.Tests/node-clients.");
        return false;
    }

    /// <summary>The Python that has Celery, which is the one beside the <c>celery</c> command.</summary>
    public static string PythonOfCelery() => Path.Combine(Path.GetDirectoryName(ComparedServerExecutables.Find("celery"))!, "python3");
}
