using System.CommandLine;
using AkkaKv.Platform;
using AkkaKv.Server;
using AkkaKv.Server.Cli;
using AkkaKv.Server.CommandLine;
using AkkaKv.Server.Health;

ThreadPoolWarmUp.KeepPoolThreadsAlive();
TransparentHugePages.Refuse();
MallocTrimmer.FixMapThreshold();
SocketTuning.LimitThreads();
SystemProcess.Instance.MayRaiseLimits = true;

return OperatingSystem.IsWindows() && WindowsService.IsCurrentProcess() ? WindowsService.Run(() => RunAsync(args)) : await RunAsync(args);

static async Task<int> RunAsync(string[] args)
{
    if (RedisProgramCommand.ArgumentsOf(args) is { } ofRedis)
    {
        SocketTuning.CompleteInline();
        return await RedisProgramCommand.RunAsync(ofRedis);
    }

    if (args is [CliCommand.Name, .. var ofCli])
    {
        return await CliCommand.RunAsync(ofCli);
    }

    Command[] jobs = CommandTree.CreateJobs();
    var root = CommandTree.Create(jobs);
    var parsed = root.Parse(args);
    if (parsed.CommandResult.Command.Name is "node" or "start")
    {
        SocketTuning.CompleteInline();
    }

    // Turn off the command-line parser's own signal handling. Long-running commands handle signals themselves, because they must stop child processes and
    // save state.
    var exitCode = await parsed.InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null });

    if (exitCode != ExitCodes.Ok && parsed.Errors.Count > 0 && args[0] == StatusCommand.Name)
    {
        return StatusCommand.Unknown;
    }

    // On a command-line syntax error, backup, restore and copy exit with the "wrong configuration" code. The other commands keep the parser's exit code, as
    // in earlier releases.
    return exitCode != ExitCodes.Ok && parsed.Errors.Count > 0 && jobs.Any(job => job.Name == args[0]) ? ExitCodes.WrongConfiguration : exitCode;
}
