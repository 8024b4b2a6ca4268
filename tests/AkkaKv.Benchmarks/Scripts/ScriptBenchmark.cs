using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Scripts;

/// <summary>
/// The processor time of Lua's library functions and of applications' scripts. The servers take short turns with the same pipelined requests, so that a change
/// in the machine's speed affects all of them.
/// </summary>
internal static class ScriptBenchmark
{
    /// <summary>A node optimizes a method after twice 1,000 calls. Until then its compiler is idle, which would pass for the end of the warm-up.</summary>
    private const int WarmUpOperationsMin = 2_500;

    public static int Execute(ScriptBenchmarkOptions options)
    {
        var servers = new List<(string Name, ServerProcess Process)>();
        try
        {
            servers.Add(("AkkaKv", ServerProcess.StartAkkaKv(options.AkkaKvProgram)));
            if (options.Before.Length > 0)
            {
                servers.Add(("before", ServerProcess.StartAkkaKv(options.Before)));
            }

            var firstPeer = servers.Count;
            foreach (var peer in options.Peers)
            {
                if (StartPeer(peer) is { } process)
                {
                    servers.Add((ComparedServerExecutables.Describe(process), process));
                }
            }

            var baseline = firstPeer < servers.Count ? firstPeer : 0;
            var applications = ScriptWorkload.Applications().Concat(BullMqRecording.Record());
            PrintTable("µs of processor time for one", applications, servers, baseline, options);
            PrintTable("ns of processor time for one", ScriptWorkload.Functions(), servers, baseline, options, unitsPerMicrosecond: 1000);
            return 0;
        }
        finally
        {
            servers.ForEach(server => server.Process.Dispose());
        }
    }

    private static ServerProcess? StartPeer(string peer)
    {
        var program = peer switch
        {
            "redis" => ComparedServerExecutables.Redis,
            "valkey" => ComparedServerExecutables.Valkey,
            _ => ComparedServerExecutables.Garnet,
        };
        return !ComparedServerExecutables.IsAvailable(program) ? null
            : peer == "garnet" ? ServerProcess.StartGarnet(program)
            : ServerProcess.StartPeer(program);
    }

    private static void PrintTable(
        string title, IEnumerable<ScriptWorkload> workloads, List<(string Name, ServerProcess Process)> servers, int baseline, ScriptBenchmarkOptions options,
        int unitsPerMicrosecond = 1)
    {
        ScriptWorkload[] chosen = [.. workloads.Where(workload => workload.Name.Contains(options.Only, StringComparison.Ordinal))];
        if (chosen.Length == 0)
        {
            return;
        }

        MarkdownTable.Header([title, .. servers.Select(server => server.Name), $"AkkaKv / {servers[baseline].Name}"]);
        foreach (var workload in chosen)
        {
            var times = Measure(workload, [.. servers.Select(server => server.Process)], options);
            var ratio = MedianWithConfidenceInterval.Of(times[0].Zip(times[baseline], (ours, theirs) => ours / theirs));
            var medians = times.Select(rounds => MarkdownTable.Number(MedianWithConfidenceInterval.Of(rounds).Median * unitsPerMicrosecond));
            MarkdownTable.Row([workload.Name, .. medians, $"{ratio}"]);
        }
    }

    /// <summary>For each server, the microseconds of one operation in each round; NaN for a peer that cannot run the scripts.</summary>
    private static double[][] Measure(ScriptWorkload workload, ServerProcess[] servers, ScriptBenchmarkOptions options)
    {
        bool[] runs = [.. servers.Select(server => TryWarmUp(server, workload, options))];
        double[][] times = [.. servers.Select(_ => new double[options.Rounds])];
        for (var round = 0; round < options.Rounds; round++)
        {
            for (var i = 0; i < servers.Length; i++)
            {
                times[i][round] = runs[i] ? RunOnce(servers[i], workload) : double.NaN;
            }
        }

        return times;
    }

    private static bool TryWarmUp(ServerProcess server, ScriptWorkload workload, ScriptBenchmarkOptions options)
    {
        try
        {
            RunOnce(server, workload);
        }
        catch (Exception refusal) when (!server.IsOurs && refusal is InvalidOperationException or IOException or System.Net.Sockets.SocketException)
        {
            Console.Error.WriteLine($"{server.Name} cannot run {workload.Name}: {refusal.Message}");
            return false;
        }

        if (!options.IsQuick && (server.IsOurs || server.Name == ComparedServerExecutables.Garnet))
        {
            for (var done = 0; done < WarmUpOperationsMin; done += workload.Operations)
            {
                RunOnce(server, workload);
            }

            server.WarmUp(() => RunOnce(server, workload));
        }

        return true;
    }

    private static double RunOnce(ServerProcess server, ScriptWorkload workload)
    {
        using var connection = new RespConnection(server.Port);
        connection.Call("FLUSHALL");
        Array.ForEach(workload.Setup, words => connection.Call(words));
        var before = server.ProcessorTime;
        connection.SendMany(workload.Requests.Length, (request, i) => Array.ForEach(workload.Requests[i], argument => request.Add(argument)));
        var spent = server.ProcessorTime - before;
        if (workload.Check is var (command, expected) && connection.Call(command) is var found && found != expected)
        {
            throw new InvalidOperationException($"{command} gave {found} instead of {expected}.");
        }

        return spent.TotalMicroseconds / workload.Operations;
    }
}
