using System.Runtime.InteropServices;
using AkkaKv.Platform;

namespace AkkaKv.Server.Backups;

/// <summary>The ways to ask a running copy for its cutover: SIGUSR1, and the line "cutover" on its input.</summary>
internal sealed class CutoverTriggers : IDisposable
{
    private readonly Action _request;
    private readonly PosixSignalRegistration? _signal;
    private volatile bool _hasFired;

    /// <param name="request">Requests the cutover; called on any thread.</param>
    public CutoverTriggers(Action request)
    {
        _request = request;
        _signal = OperatingSystem.IsWindows() ? null : PosixSignalRegistration.Create(UserSignal1, context =>
        {
            context.Cancel = true;
            Fire();
        });
    }

    public bool HasFired => _hasFired;

    /// <summary>SIGUSR1, for which .NET has no constant.</summary>
    private static PosixSignal UserSignal1 => (PosixSignal)(OperatingSystem.IsLinux() ? 10 : 30);

    /// <summary>
    /// Logs how to request the cutover, and reads standard input for the request. A Unix terminal is not read, because that would stop a copy that runs in the
    /// shell's background.
    /// </summary>
    public void ReadInput(ILog log)
    {
        log.Info(_signal is null ? "To cut over, type: cutover" : $"To cut over, run: kill -USR1 {Environment.ProcessId}");
        if (_signal is null || Console.IsInputRedirected)
        {
            new Thread(ReadLines) { IsBackground = true, Name = "cutover" }.Start();
        }
    }

    public void Dispose() => _signal?.Dispose();

    private void ReadLines()
    {
        try
        {
            while (Console.ReadLine() is { } line)
            {
                if (line.Trim().Equals("cutover", StringComparison.OrdinalIgnoreCase))
                {
                    Fire();
                }
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Ignore an unreadable standard input, as under nohup. The operator can still request the copy's cutover with SIGUSR1.
        }
    }

    private void Fire()
    {
        _hasFired = true;
        _request();
    }
}
