using System.Globalization;

namespace AkkaKv.Server;

/// <summary>
/// Configures .NET's sockets to run completions inline, on few threads. The runtime reads both from the environment when the first socket is used, so they must
/// be set before that. Values that the user has set are kept.
/// </summary>
internal static class SocketTuning
{
    /// <summary>The number of processors per socket thread. Commands run on the socket threads, but on only one of them at a time.</summary>
    private const int ProcessorsPerThread = 2;

    private const int ThreadCountMax = 8;
    private const string ThreadCountVariable = "DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT";

    /// <summary>Sets the number of socket threads.</summary>
    public static void LimitThreads()
    {
        int threads = Math.Clamp(Environment.ProcessorCount / ProcessorsPerThread, 1, ThreadCountMax);
        SetDefault(ThreadCountVariable, threads.ToString(CultureInfo.InvariantCulture));
    }

    /// <summary>Applies <c>io-threads</c>. Redis's default of 1 leaves the choice to <see cref="LimitThreads"/>.</summary>
    public static void UseThreads(int ioThreads)
    {
        if (ioThreads > 1)
        {
            Environment.SetEnvironmentVariable(ThreadCountVariable, ioThreads.ToString(CultureInfo.InvariantCulture));
        }
    }

    /// <summary>
    /// Runs completions on the socket threads. This is for nodes only: the tools use libraries that block after an await, and would block the thread that must
    /// deliver their data.
    /// </summary>
    public static void CompleteInline() => SetDefault("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS", "1");

    private static void SetDefault(string name, string value)
    {
        if (string.IsNullOrEmpty(Environment.GetEnvironmentVariable(name)))
        {
            Environment.SetEnvironmentVariable(name, value);
        }
    }
}
