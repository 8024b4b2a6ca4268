using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;
using System.Text;

namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>
/// A private syslog socket for one test. The programs that it starts get their own /dev, and find it at /dev/log. Needs permission to create a mount namespace.
/// </summary>
public sealed class PrivateSyslogSocket : IDisposable
{
    /// <summary>$0 is the directory of the new /dev, and the remaining arguments are the command.</summary>
    private const string Start = """
        set -e
        for device in null zero full random urandom; do
            touch "$0/$device"
            mount --bind "/dev/$device" "$0/$device"
        done
        mount --rbind "$0" /dev
        exec "$@"
        """;

    private readonly DirectoryInfo _devices = Directory.CreateTempSubdirectory("akkakv-dev-");
    private readonly Socket _socket = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
    private readonly ConcurrentQueue<string> _lines = new();

    /// <summary>Creates a private /dev directory for the test's programs.</summary>
    /// <param name="listens">Whether /dev/log exists and has a listener.</param>
    public PrivateSyslogSocket(bool listens = true)
    {
        if (!listens)
        {
            return;
        }

        _socket.Bind(new UnixDomainSocketEndPoint(Path.Combine(_devices.FullName, "log")));
        _ = CollectAsync();
    }

    /// <summary>Whether the current user may create a mount namespace, to give a program a private /dev. Checked only once.</summary>
    public static bool IsPossible { get; } = Try();

    /// <summary>Starts a program whose /dev/log is the test's private syslog socket.</summary>
    public TestProcess Run(string program, params string[] arguments) =>
        TestProcess.Start("unshare", [.. Namespace, "sh", "-c", Start, _devices.FullName, program, .. arguments]);

    /// <summary>Waits for a line with the text, and returns it as the program has sent it.</summary>
    public Task<string> LineAsync(string text) =>
        Eventually.ResultAsync(
            $"a line with '{text}' in the system's log", () => Task.FromResult(_lines.FirstOrDefault(line => line.Contains(text, StringComparison.Ordinal))));

    /// <inheritdoc/>
    public void Dispose()
    {
        _socket.Dispose();
        _devices.Delete(recursive: true);
    }

    private static string[] Namespace => Environment.UserName == "root" ? ["--mount"] : ["--map-root-user", "--mount"];

    private static bool Try()
    {
        if (!OperatingSystem.IsLinux())
        {
            return false;
        }

        try
        {
            using var log = new PrivateSyslogSocket(listens: false);
            using Process process = Process.Start(
                new ProcessStartInfo("unshare", [.. Namespace, "sh", "-c", Start, log._devices.FullName, "true"]) { RedirectStandardError = true })!;
            process.WaitForExit();
            return process.ExitCode == 0;
        }
        catch (System.ComponentModel.Win32Exception)
        {
            return false;
        }
    }

    private async Task CollectAsync()
    {
        var line = new byte[64 * 1024];
        try
        {
            while (true)
            {
                _lines.Enqueue(Encoding.UTF8.GetString(line, 0, await _socket.ReceiveAsync(line)));
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The socket was closed because the test has ended.
        }
    }
}

/// <summary>A test that needs a <see cref="PrivateSyslogSocket"/>; skipped where there can be none.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class SystemLogFactAttribute : FactAttribute
{
    /// <summary>Skips the test if the current user cannot give a child process a private /dev directory.</summary>
    public SystemLogFactAttribute()
    {
        if (!PrivateSyslogSocket.IsPossible)
        {
            Skip = "this user may not give a program a /dev/log of its own (unshare --mount)";
        }
    }
}
