using System.CommandLine;
using AkkaKv.EndToEnd.Tests.Clients;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.Proof.Soak.Endurance;

/// <summary><c>endurance</c>: the long soak, in the network that <c>tests/try-endurance</c> makes; the exit code is the verdict.</summary>
internal static class EnduranceCommand
{
    public const string Name = "endurance";

    /// <summary>The exit code with which the project's scripts say that a machine lacks what they need.</summary>
    private const int NotTried = 77;

    /// <summary>Defines the command and its options.</summary>
    public static Command Create()
    {
        var command = new Command(Name, "The long soak, which tests/try-endurance starts. It fails on a loss, an error or growth: 0 passed, 1 failed.");
        Option<double> minutes = SoakCommand.With(command, "--minutes", "How long the load goes on. The two measurements at rest come on top.", 120.0);
        Option<int> seed = SoakCommand.With(command, "--seed", "Decides which faults come, to whom and when.", Environment.TickCount & 0xFFFFFF);
        Option<int> members = SoakCommand.With(command, "--members", "Number of members.", 4);
        Option<string> keep = SoakCommand.With(command, "--keep", "A directory for the logs. Empty: a temporary one, removed if the run passes.", "");
        command.SetAction(async (parsed, cancel) =>
        {
            if (parsed.GetValue(members) < 4)
            {
                await Console.Error.WriteLineAsync("--members: the soak needs at least four, so that the cluster splits");
                return 2;
            }

            string? network = Environment.GetEnvironmentVariable("MEMBER_NETWORK");
            string? obstacle = network is null
                ? "needs the network of tests/try-endurance"
                : InstalledPrograms.WhyMissing("cc", "python-job-queues") ?? NodeJsScripts.WhyMissing();
            if (obstacle is not null)
            {
                Console.WriteLine($"not tried: {obstacle}");
                return NotTried;
            }

            bool isTemporary = parsed.GetValue(keep)!.Length == 0;
            DirectoryInfo logs = isTemporary ? Directory.CreateTempSubdirectory("akkakv-soak-") : Directory.CreateDirectory(parsed.GetValue(keep)!);
            var options = new EnduranceOptions(
                TimeSpan.FromMinutes(parsed.GetValue(minutes)), parsed.GetValue(seed), parsed.GetValue(members), network!, logs.FullName);
            bool hasPassed = await EnduranceRun.ExecuteAsync(options, Console.Out, cancel);
            if (hasPassed && isTemporary)
            {
                logs.Delete(recursive: true);
            }
            else
            {
                Console.WriteLine($"logs and report: {logs.FullName}");
            }

            return hasPassed ? 0 : 1;
        });
        return command;
    }
}
