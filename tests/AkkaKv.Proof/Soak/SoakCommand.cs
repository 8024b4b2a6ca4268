using System.CommandLine;
using AkkaKv.Proof.Soak.Faults;
using AkkaKv.Proof.Soak.Stress;

namespace AkkaKv.Proof.Soak;

/// <summary><c>soak</c>: a cluster under load with random faults; the exit code is the verdict.</summary>
internal static class SoakCommand
{
    public const string Name = "soak";

    /// <summary>Defines the <c>soak</c> command and its options.</summary>
    public static Command Create()
    {
        var command = new Command(Name,
            "Run members of akkakv start under load with random faults, check the clients' histories, and end with a verdict: "
                + "0 passed, 1 failed.");
        Option<double> minutes = With(command, "--minutes", "How long faults and load go on.", 10.0);
        Option<int> seed = With(command, "--seed", "Decides which faults come, to whom and when.", Environment.TickCount & 0xFFFFFF);
        Option<int> members = With(command, "--members", "Number of members. Every three are a shard.", 3);
        Option<bool> processes = With(
            command, "--processes", "Separate processes in place of members. Implied by the options for their numbers, links, faults and quorum.", false);
        Option<int> replicas = With(command, "--replicas", "Number of replicas.", 2);
        Option<int> sentinels = With(command, "--sentinels", "Number of sentinels.", 3);
        Option<bool> direct = With(
            command, "--direct", "No proxies between the processes: the addresses of akkakv local, and no faults of links.", !OperatingSystem.IsLinux());
        Option<string> faults = With(command, "--faults", $"Faults to draw from, with commas: {string.Join(", ", RandomFaultPicker.Names)}. Empty: all.", "");
        Option<int> pace = With(command, "--pace", "Mean milliseconds between two operations of one client.", 40);
        Option<int> gap = With(command, "--gap", "The longest time without an acknowledged write through the router that passes, in milliseconds.", 15_000);
        Option<bool> asynchronous = With(
            command, "--asynchronous", "Without a quorum: writes that are lost when the master is replaced are counted and do not fail the run.", false);
        Option<string> report = With(command, "--report", "A file for the report, Markdown or, if it ends in .html, HTML.", "");
        Option<string> keep = With(
            command, "--keep", "A directory where configuration, state and logs stay. Empty: a temporary one, removed if the run passes.", "");
        Option<bool> stress = With(
            command, "--stress", "Three network namespaces 2 ms apart, idle clients, overload and stalling disks, in place of the other faults.", false);
        command.SetAction(async (parsed, cancel) =>
        {
            string[] chosen = parsed.GetValue(faults)!.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            if (chosen.Except(RandomFaultPicker.Names).FirstOrDefault() is { } unknown)
            {
                await Console.Error.WriteLineAsync($"--faults: there is no fault '{unknown}'; there are {string.Join(", ", RandomFaultPicker.Names)}");
                return 2;
            }
            var options = new SoakOptions(
                TimeSpan.FromMinutes(parsed.GetValue(minutes)), parsed.GetValue(seed), parsed.GetValue(replicas), parsed.GetValue(sentinels),
                !parsed.GetValue(direct), chosen, parsed.GetValue(pace), parsed.GetValue(gap), parsed.GetValue(report)!, parsed.GetValue(keep)!)
            {
                IsAsynchronous = parsed.GetValue(asynchronous) || parsed.GetValue(replicas) < 2,
            };
            Option[] ofProcesses = [processes, replicas, sentinels, direct, faults, asynchronous, stress];
            if (!ofProcesses.Any(option => parsed.GetResult(option) is { Implicit: false }))
            {
                options = options with { Members = parsed.GetValue(members) };
                if (options.Members < 3)
                {
                    await Console.Error.WriteLineAsync("--members: fewer than three survive no fault");
                    return 2;
                }
            }

            if (parsed.GetValue(stress))
            {
                options = options with { IsStress = true, Replicas = 2, Sentinels = 3, Links = false, Faults = [], IsAsynchronous = false };
                if (!SoakHosts.AreSeparate)
                {
                    return SoakHosts.RunInside();
                }
            }

            return await SoakRun.ExecuteAsync(options, Console.Out, cancel) ? 0 : 1;
        });
        return command;
    }

    /// <summary>Adds an option with a default value to a command.</summary>
    public static Option<T> With<T>(Command command, string name, string description, T value)
    {
        var option = new Option<T>(name) { Description = description, DefaultValueFactory = _ => value };
        command.Add(option);
        return option;
    }
}
