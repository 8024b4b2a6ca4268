using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using AkkaKv.Server.CommandLine;
using AkkaKv.Server.Local;

namespace AkkaKv.Server;

/// <summary>
/// Implements <c>daemonize yes</c>. A .NET process cannot fork, so the server is started again as a session leader without a terminal, and this process exits
/// when that one is ready.
/// </summary>
internal static partial class Daemon
{
    private const string Variable = "AKKAKVDAEMON";
    private const int ReadWrite = 2; // O_RDWR

    /// <summary>The longest wait for the daemon to be ready. After that it goes on loading in the background.</summary>
    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(10);

    /// <summary>Whether the current process is the daemon that runs in the background.</summary>
    public static bool IsCurrentProcess { get; } = Environment.GetEnvironmentVariable(Variable) is not null;

    /// <summary>Starts the server in the background.</summary>
    /// <param name="arguments">All arguments of this process.</param>
    /// <param name="input">The bytes that were read from standard input.</param>
    /// <param name="directory">This process's original working directory, from which relative paths are resolved.</param>
    public static int Start(IEnumerable<string> arguments, byte[] input, string directory)
    {
        ProcessStartInfo info = SelfLaunchCommandBuilder.StartInfo(arguments);
        info.WorkingDirectory = directory;
        info.Environment[Variable] = "1";
        // Redirect all streams. Otherwise .NET would keep copies of our terminal or pipes open in the daemon, and block a caller that waits for them to close.
        info.RedirectStandardInput = info.RedirectStandardOutput = info.RedirectStandardError = true;
        string path = Path.Combine(Path.GetTempPath(), $"akkakv-{Environment.ProcessId}.ready");
        File.Delete(path);
        using var readiness = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        try
        {
            readiness.Bind(new UnixDomainSocketEndPoint(path));
            info.Environment[SystemdNotifier.Variable] = path;
            using var server = new Process { StartInfo = info };
            server.OutputDataReceived += (_, line) => Say(Console.Out, line.Data);
            server.ErrorDataReceived += (_, line) => Say(Console.Error, line.Data);
            server.Start();
            server.BeginOutputReadLine();
            server.BeginErrorReadLine();
            server.StandardInput.BaseStream.Write(input);
            server.StandardInput.Close();
            readiness.ReceiveTimeout = 50;
            var said = new byte[256];
            for (var waiting = Stopwatch.StartNew(); waiting.Elapsed < StartMax && !server.HasExited;)
            {
                try
                {
                    if (Encoding.UTF8.GetString(said, 0, readiness.Receive(said)).Contains("READY=1", StringComparison.Ordinal))
                    {
                        return ExitCodes.Ok;
                    }
                }
                catch (SocketException)
                {
                    // The receive timed out because the daemon has not reported readiness yet; keep waiting.
                }
            }
            return server.HasExited ? server.ExitCode : ExitCodes.Ok;
        }
        finally
        {
            File.Delete(path);
        }
    }

    /// <summary>Detaches from the terminal and the session of the parent process.</summary>
    public static void Detach()
    {
        if (!IsCurrentProcess || OperatingSystem.IsWindows())
        {
            return;
        }

        // Clear the environment variable that marks this process as the daemon, so that its child processes do not inherit it.
        Environment.SetEnvironmentVariable(Variable, null);
        _ = SetSession();
        int nowhere = Open("/dev/null", ReadWrite);
        for (int stream = 0; stream <= 2 && nowhere >= 0; stream++)
        {
            _ = Duplicate(nowhere, stream);
        }
    }

    private static void Say(TextWriter output, string? line)
    {
        if (line is not null)
        {
            output.WriteLine(line);
        }
    }

    [LibraryImport("libc", EntryPoint = "setsid")]
    private static partial int SetSession();

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "dup2")]
    private static partial int Duplicate(int from, int to);
}
