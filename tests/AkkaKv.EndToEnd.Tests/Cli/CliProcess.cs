using System.Diagnostics;
using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Cli;

/// <summary>
/// <c>akkakv cli</c> or a redis-cli. Unlike <see cref="TestProcess"/>, it keeps standard output apart and exact: each byte is one character of a string.
/// </summary>
internal sealed class CliProcess : IDisposable
{
    /// <summary>Stands for <c>akkakv cli</c> where the name of a client is expected.</summary>
    public const string Ours = "akkakv";

    private readonly Process _process;
    private readonly Task<string> _errors;

    public CliProcess(string client, string[] arguments, string? password = null)
    {
        var info = client == Ours ? new ProcessStartInfo(TestProcess.Program, ["cli", .. arguments]) : new ProcessStartInfo(client, arguments);
        info.RedirectStandardInput = info.RedirectStandardOutput = info.RedirectStandardError = true;
        info.StandardInputEncoding = info.StandardOutputEncoding = Encoding.Latin1;
        info.Environment["REDISCLI_AUTH"] = password;
        _process = Process.Start(info)!;
        _errors = _process.StandardError.ReadToEndAsync();
    }

    public static async Task<(int ExitCode, string Output, string Errors)> RunAsync(string client, string[] arguments, string input = "")
    {
        using var process = new CliProcess(client, arguments);
        return await process.EndAsync(input);
    }

    public Task TypeAsync(string line) => _process.StandardInput.WriteAsync(line + '\n');

    public async Task<string> ReadLinesAsync(int count)
    {
        var lines = new List<string?>();
        while (lines.Count < count)
        {
            lines.Add(await _process.StandardOutput.ReadLineAsync().WaitAsync(Eventually.DefaultDeadline) ?? throw new IOException(await _errors));
        }

        return string.Join('\n', lines);
    }

    /// <summary>Sends the rest of the input, and returns the rest of the output when the process has ended.</summary>
    public async Task<(int ExitCode, string Output, string Errors)> EndAsync(string input = "")
    {
        var output = _process.StandardOutput.ReadToEndAsync();
        await _process.StandardInput.WriteAsync(input).WaitAsync(Eventually.DefaultDeadline);
        _process.StandardInput.Close();
        await _process.WaitForExitAsync().WaitAsync(Eventually.DefaultDeadline);
        return (_process.ExitCode, await output, await _errors);
    }

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }
}
