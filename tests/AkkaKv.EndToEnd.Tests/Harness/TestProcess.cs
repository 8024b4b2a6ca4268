using System.Collections.Concurrent;
using System.Diagnostics;

namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>A real process with its output collected. It is killed when the test ends, whatever happens.</summary>
public sealed class TestProcess : IDisposable
{
    /// <summary>The directory that keeps each process's output, for debugging rare failures; usually null.</summary>
    private static readonly string? KeptOutput = Environment.GetEnvironmentVariable("TEST_OUTPUT_DIRECTORY");

    private readonly Process _process;
    private readonly ConcurrentQueue<string> _output = new();
    private readonly Task _reading;

    private TestProcess(ProcessStartInfo info)
    {
        info.RedirectStandardOutput = info.RedirectStandardError = info.RedirectStandardInput = true;
        _process = Process.Start(info) ?? throw new InvalidOperationException($"{info.FileName} did not start");
        _reading = Task.WhenAll(CollectAsync(_process.StandardOutput), CollectAsync(_process.StandardError));
        if (KeptOutput is not null)
        {
            _ = KeepOutputAsync(Path.Combine(KeptOutput, $"{_process.Id}.log"), $"{info.FileName} {string.Join(' ', info.ArgumentList)}");
        }
    }

    /// <summary>
    /// The path of the <c>akkakv</c> executable under test: the one built with these tests, unless the TESTED_PROGRAM environment variable names another. A
    /// build from <c>dotnet publish</c> starts in half the time.
    /// </summary>
    public static string Program { get; } =
        Environment.GetEnvironmentVariable("TESTED_PROGRAM") ?? Path.Combine(AppContext.BaseDirectory, OperatingSystem.IsWindows() ? "akkakv.exe" : "akkakv");

    /// <summary>The operating system's id of the process.</summary>
    public int Id => _process.Id;

    /// <summary>Whether the process has exited.</summary>
    public bool HasEnded => _process.HasExited;

    /// <summary>The exit code of the process.</summary>
    public int ExitCode => _process.ExitCode;

    /// <summary>Everything that the process has written so far to standard output and standard error.</summary>
    public string Output => string.Join('\n', _output);

    /// <summary>The standard input of the process.</summary>
    public StreamWriter Input => _process.StandardInput;

    /// <summary>Starts any program as a test process and collects its output.</summary>
    public static TestProcess Start(string program, params string[] arguments)
    {
        var info = new ProcessStartInfo(program);
        foreach (string argument in arguments)
        {
            info.ArgumentList.Add(argument);
        }

        return new TestProcess(info);
    }

    /// <summary>Starts <see cref="Program"/>.</summary>
    public static TestProcess AkkaKv(params string[] arguments) => AkkaKv(new Dictionary<string, string>(), arguments);

    /// <summary>Starts <c>akkakv</c> with variables added to its environment.</summary>
    public static TestProcess AkkaKv(IReadOnlyDictionary<string, string> environment, params string[] arguments)
    {
        var info = new ProcessStartInfo(Program);
        foreach (string argument in arguments)
        {
            info.ArgumentList.Add(argument);
        }

        foreach ((string variable, string value) in environment)
        {
            info.Environment[variable] = value;
        }

        return new TestProcess(info);
    }

    /// <summary>Runs a program to its end and returns everything it wrote.</summary>
    public static async Task<(int ExitCode, string Output)> RunAsync(string program, params string[] arguments)
    {
        using TestProcess process = Start(program, arguments);
        process.Input.Close();
        int code = await process.EndAsync();
        return (code, process.Output);
    }

    /// <summary>Kills the process with SIGKILL, so that it cannot clean up.</summary>
    public void Kill() => _process.Kill();

    /// <summary>Sends a signal by its name (TERM, INT, STOP, CONT, …).</summary>
    public void Signal(string name) => Signal(Id, name);

    /// <summary>Sends a signal to any process that the test has started, directly or not.</summary>
    public static void Signal(int processId, string name)
    {
        using Process kill = Process.Start("kill", [$"-{name}", $"{processId}"]);
        kill.WaitForExit();
    }

    /// <summary>Copies the log files out of a directory that is about to be deleted, if the test run is configured to keep process output.</summary>
    public static void KeepLogs(string directory)
    {
        if (KeptOutput is null)
        {
            return;
        }

        foreach (string log in Directory.GetFiles(directory, "*.log"))
        {
            File.Copy(log, Path.Combine(KeptOutput, $"{Path.GetFileName(directory)}-{Path.GetFileName(log)}"), overwrite: true);
        }
    }

    /// <summary>Waits for the process to exit and returns its exit code.</summary>
    public async Task<int> EndAsync(TimeSpan? deadline = null)
    {
        try
        {
            await Task.WhenAll(_process.WaitForExitAsync(), _reading).WaitAsync(deadline ?? Eventually.DefaultDeadline);
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"process {Id} has not ended; it wrote:\n{Output}");
        }
        return _process.ExitCode;
    }

    /// <summary>Waits until the process has written a line that contains the text, and returns the line.</summary>
    public async Task<string> LineAsync(string text, TimeSpan? deadline = null)
    {
        try
        {
            return await Eventually.ResultAsync($"a line with '{text}' from process {Id}", () => Task.FromResult(FindLine(text)), deadline);
        }
        catch (TimeoutException e)
        {
            throw new TimeoutException($"{e.Message}; it last wrote:\n{string.Join('\n', _output.TakeLast(20))}", e);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
            _process.WaitForExit();
        }
        _process.Dispose();
    }

    private async Task KeepOutputAsync(string path, string command)
    {
        await _reading;
        await File.WriteAllTextAsync(path, $"{command}\n{Output}\nended at {DateTime.UtcNow:HH:mm:ss.fff}\n");
    }

    private string? FindLine(string text)
    {
        string? line = _output.FirstOrDefault(line => line.Contains(text, StringComparison.Ordinal));
        if (line is null && _process.HasExited && _reading.IsCompleted)
        {
            Assert.Fail($"process {Id} ended with {_process.ExitCode} and without '{text}'; it wrote:\n{Output}");
        }

        return line;
    }

    private async Task CollectAsync(StreamReader lines)
    {
        while (await lines.ReadLineAsync() is { } line)
        {
            _output.Enqueue(line);
        }
    }
}
