using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security;
using System.ServiceProcess;
using System.Text;
using AkkaKv.Server.CommandLine;

namespace AkkaKv.Server;

/// <summary>Runs any command as a Windows service. A request to stop the service, and the system's shutdown, act as SIGTERM does.</summary>
/// <remarks>The subclass of <see cref="ServiceBase"/> is nested, so that only a service loads its assembly.</remarks>
[SupportedOSPlatform("windows")]
internal static partial class WindowsService
{
    /// <summary>Whether the service control manager has started this process. That is false for the children of <c>akkakv local</c>.</summary>
    public static bool IsCurrentProcess()
    {
        const int ThisProcess = -1;
        const int ProcessBasicInformation = 0;
        const int ParentIdField = 5;
        Span<nint> fields = stackalloc nint[ParentIdField + 1];
        if (QueryProcess(ThisProcess, ProcessBasicInformation, fields, fields.Length * nint.Size, 0) != 0)
        {
            return false;
        }

        try
        {
            using var parent = Process.GetProcessById((int)fields[ParentIdField]);
            return parent.ProcessName.Equals("services", StringComparison.OrdinalIgnoreCase);
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException or Win32Exception)
        {
            // The parent has ended, so it was not the service control manager.
            return false;
        }
    }

    /// <summary>Runs the command until it ends, and returns its exit code.</summary>
    public static int Run(Func<Task<int>> command)
    {
        // A service starts in System32, which is no place for data with a relative path.
        Environment.CurrentDirectory = AppContext.BaseDirectory;
        Console.SetError(new EventLogWriter());
        using var service = new Service(command);
        ServiceBase.Run(service);
        return service.ExitCode;
    }

    [LibraryImport("ntdll.dll", EntryPoint = "NtQueryInformationProcess")]
    private static partial int QueryProcess(nint process, int kind, Span<nint> information, int length, nint returnedLength);

    private sealed class Service : ServiceBase
    {
        private const int ProgressIntervalMs = 2000;

        private readonly Func<Task<int>> _command;
        private Task<int> _run = Task.FromResult(ExitCodes.Ok);
        private volatile bool _isStopping;

        // Windows ignores the name of a service that has its process to itself, so the user may choose any.
        public Service(Func<Task<int>> command) => (_command, ServiceName, CanShutdown, AutoLog) = (command, EventLogWriter.Source, true, false);

        protected override void OnStart(string[] args)
        {
            _run = Task.Run(RunCommandAsync);
            _ = _run.ContinueWith(run => OnEnded(run.Result), TaskScheduler.Default);
        }

        // A node that cannot save its data refuses to stop, and its log says why. The service then stays in the state "stopping".
        protected override void OnStop() => StopCommand(() => RequestAdditionalTime(5 * ProgressIntervalMs));

        protected override void OnShutdown() => StopCommand(whileWaiting: null);

        private void StopCommand(Action? whileWaiting)
        {
            _isStopping = true;
            StopSignals.RequestStop();
            while (!_run.Wait(ProgressIntervalMs))
            {
                whileWaiting?.Invoke();
            }

            ExitCode = _run.Result;
        }

        private async Task<int> RunCommandAsync()
        {
            try
            {
                return await _command().ConfigureAwait(false);
            }
            catch (Exception e)
            {
                Console.Error.WriteLine(e);
                return ExitCodes.Failed;
            }
        }

        private void OnEnded(int exitCode)
        {
            if (_isStopping)
            {
                return;
            }

            // By default Windows applies a service's recovery actions only if its process ends without having reported a stop.
            if (exitCode != ExitCodes.Ok)
            {
                Environment.Exit(exitCode);
            }

            Stop();
        }
    }

    /// <summary>A service has no terminal, so each line of standard error, such as a wrong setting, becomes an entry in the event log Application.</summary>
    private sealed class EventLogWriter : TextWriter
    {
        public const string Source = "AkkaKv";

        private const int EntryLengthMax = 30_000;

        private readonly StringBuilder _line = new();

        public override Encoding Encoding => Encoding.Unicode;

        public override void Write(char value)
        {
            if (value is not ('\r' or '\n') && _line.Append(value).Length < EntryLengthMax)
            {
                return;
            }

            if (_line.Length > 0)
            {
                TryWriteEntry(_line.ToString());
                _line.Clear();
            }
        }

        private static void TryWriteEntry(string text)
        {
            try
            {
                EventLog.WriteEntry(Source, text, EventLogEntryType.Error);
            }
            catch (Exception e) when (e is SecurityException or UnauthorizedAccessException or InvalidOperationException or Win32Exception or ArgumentException)
            {
                // Only an administrator's account can register the source. There is no other place to report that.
            }
        }
    }
}
