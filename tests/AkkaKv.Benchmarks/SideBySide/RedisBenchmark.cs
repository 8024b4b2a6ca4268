using System.Diagnostics;
using System.Globalization;

namespace AkkaKv.Benchmarks.SideBySide;

/// <summary>Runs redis-benchmark against a server, bounded in requests and in time.</summary>
internal static class RedisBenchmark
{
    private static readonly TimeSpan RunLimit = TimeSpan.FromMinutes(2);

    /// <summary>Whether the programs that a comparison needs are installed; prints a message if not.</summary>
    public static bool CanCompare(params string[] programs)
    {
        var missing = programs.Where(program => !IsInstalled(program)).ToArray();
        if (missing.Length > 0)
        {
            Console.WriteLine($"Nothing compared: {string.Join(" and ", missing)} not installed.");
        }

        return missing.Length == 0;
    }

    public static bool IsInstalled(string program) => ComparedServerExecutables.Find(program) is not null;

    /// <summary>Replaces the server's data with the test's keys, and then measures the test's requests per second.</summary>
    public static double RateOnFreshKeys(ServerProcess server, RedisBenchmarkCase test, int pipeline, int requests)
    {
        using var connection = new RespConnection(server.Port);
        connection.Call("FLUSHALL");
        connection.FillNumbered(RedisBenchmarkCase.KeySpace);
        return Rate(server.Port, test, pipeline, requests);
    }

    /// <summary>Measures one test's requests per second on the server's existing data.</summary>
    public static double Rate(int port, RedisBenchmarkCase test, int pipeline, int requests) => Number(Execute(port, test, pipeline, requests)[1]);

    /// <summary>Starts setting random keys, with 16 requests in flight on each of 50 connections, until the caller kills the process.</summary>
    public static Process StartSets(ServerProcess server)
    {
        var process = Start(server.Port, RedisBenchmarkCase.Of("SET"), pipeline: 16, requests: int.MaxValue);
        process.OutputDataReceived += (_, _) => { };
        process.BeginOutputReadLine();
        return process;
    }

    private static Process Start(int port, RedisBenchmarkCase test, int pipeline, int requests) =>
        Process.Start(new ProcessStartInfo(
            "redis-benchmark",
            [
                "-h", "127.0.0.1", "-p", $"{port}", "-c", $"{RedisBenchmarkCase.Clients}", "-d", $"{PrefilledBenchmarkStore.ValueLength}", "-r",
                $"{RedisBenchmarkCase.KeySpace}", "-P",
                $"{pipeline}",
                "-n", $"{requests}", "--csv", .. test.Arguments,
            ])
        { RedirectStandardOutput = true, RedirectStandardError = true })!;

    /// <summary>Returns the fields test, rps, avg_latency_ms, min_latency_ms, p50_latency_ms, p95_latency_ms, p99_latency_ms and max_latency_ms.</summary>
    private static string[] Execute(int port, RedisBenchmarkCase test, int pipeline, int requests)
    {
        using var process = Start(port, test, pipeline, requests);
        var errors = process.StandardError.ReadToEndAsync();
        var output = process.StandardOutput.ReadToEndAsync();
        if (!process.WaitForExit(RunLimit))
        {
            process.Kill();
            throw new TimeoutException($"redis-benchmark {test.Name} -P {pipeline} against port {port} took longer than {RunLimit}.");
        }

        var fields = output.Result.Trim().Split('\n')[^1].Split(',').Select(field => field.Trim('"')).ToArray();
        return process.ExitCode == 0 && fields.Length == 8 && double.TryParse(fields[1], CultureInfo.InvariantCulture, out _)
            ? fields
            : throw new InvalidOperationException($"redis-benchmark {test.Name} against port {port} gave no result:\n{output.Result}{errors.Result}");
    }

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);
}
