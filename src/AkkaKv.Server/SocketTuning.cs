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

    /// <summary>Applies the socket settings. Must run before the first socket is created.</summary>
    public static void Apply()
    {
        int threads = Math.Clamp(Environment.ProcessorCount / ProcessorsPerThread, 1, ThreadCountMax);
        SetDefault("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS", "1");
        SetDefault("DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT", threads.ToString(CultureInfo.InvariantCulture));
    }

    private static void SetDefault(string name, string value)
    {
        if (string.IsNullOrEmpty(Environment.GetEnvironmentVariable(name)))
        {
            Environment.SetEnvironmentVariable(name, value);
        }
    }
}
