using System.Runtime.InteropServices;

namespace AkkaKv.Server;

/// <summary>
/// Turns SIGTERM, SIGINT (Ctrl-C), SIGQUIT and SIGHUP into cancelled tokens. The first signal requests a stop; if that is refused, the second one forces it.
/// Any other signal gets the system's default action.
/// </summary>
internal sealed class StopSignals : IDisposable
{
    private static readonly CancellationTokenSource Requested = new();

    private readonly CancellationTokenRegistration _request;
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _forceStop = new();
    private readonly List<PosixSignalRegistration> _registrations = [];
    private volatile bool _wasStopRefused;

    /// <summary>Starts listening for stop signals.</summary>
    /// <param name="ignoreInterrupt">
    /// Whether to ignore SIGINT, as a child of <c>akkakv local</c> does: Ctrl-C reaches every process of the terminal, but the parent must end its children in
    /// order.
    /// </param>
    /// <param name="ignoreHangUp">Whether to ignore SIGHUP, so that a server outlives its terminal, as redis-server does.</param>
    public StopSignals(bool ignoreInterrupt = false, bool ignoreHangUp = false)
    {
        _request = Requested.Token.Register(_stop.Cancel);
        if (!OperatingSystem.IsWindows())
        {
            // By default SIGXFSZ kills a process that reaches its limit on file sizes. If it is ignored, the write fails as on a full disk.
            const PosixSignal FileSizeExceeded = (PosixSignal)25;
            _registrations.Add(PosixSignalRegistration.Create(FileSizeExceeded, context => context.Cancel = true));
        }

        foreach (PosixSignal signal in (PosixSignal[])[PosixSignal.SIGTERM, PosixSignal.SIGINT, PosixSignal.SIGQUIT, PosixSignal.SIGHUP])
        {
            _registrations.Add(PosixSignalRegistration.Create(signal, context =>
            {
                bool ignored = (ignoreInterrupt && context.Signal is PosixSignal.SIGINT) || (ignoreHangUp && context.Signal is PosixSignal.SIGHUP);
                bool insists = _stop.IsCancellationRequested;
                context.Cancel = ignored || !insists || (_wasStopRefused && !_forceStop.IsCancellationRequested);
                if (ignored || !context.Cancel)
                {
                    return;
                }

                if (!insists)
                {
                    IsInterrupt = context.Signal is PosixSignal.SIGINT;
                }

                (insists ? _forceStop : _stop).Cancel();
            }));
        }
    }

    /// <summary>Cancelled by the first signal.</summary>
    public CancellationToken Token => _stop.Token;

    /// <summary>Whether the first signal was SIGINT.</summary>
    public bool IsInterrupt { get; private set; }

    /// <summary>
    /// Cancelled when the process must end even if data is lost: by another signal after <see cref="OnStopRefused"/>, or by <see cref="ForceStop"/>.
    /// </summary>
    public CancellationToken Forced => _forceStop.Token;

    /// <summary>Acts as a first SIGTERM, also on a command that has yet to listen. A Windows service is stopped without a signal.</summary>
    public static void RequestStop() => Requested.Cancel();

    /// <summary>Records that a stop was refused because it would lose data, so the next signal forces it.</summary>
    public void OnStopRefused() => _wasStopRefused = true;

    /// <summary>Forces the process to stop as a second stop signal would. Used when the parent process has ended and so cannot send that signal.</summary>
    public void ForceStop() => _forceStop.Cancel();

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (PosixSignalRegistration registration in _registrations)
        {
            registration.Dispose();
        }

        _request.Dispose();
        _stop.Dispose();
        _forceStop.Dispose();
    }
}
