using System.CommandLine;
using AkkaKv.Server;
using AkkaKv.Server.CommandLine;
using AkkaKv.Server.Health;

SocketTuning.Apply();

if (RedisProgramCommand.ArgumentsOf(args) is { } ofRedis)
{
    return await RedisProgramCommand.RunAsync(ofRedis);
}

Command[] jobs = CommandTree.CreateJobs();
var root = CommandTree.Create(jobs);

// Long-running commands handle signals themselves, because they have children to stop and state to write.
var parsed = root.Parse(args);
var exitCode = await parsed.InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null });

if (exitCode != ExitCodes.Ok && parsed.Errors.Count > 0 && args[0] == StatusCommand.Name)
{
    return StatusCommand.Unknown;
}

// For command-line syntax errors, only backup, restore and copy return the exit code for a wrong configuration. The other commands keep the parser's exit code,
// which they had in earlier releases.
return exitCode != ExitCodes.Ok && parsed.Errors.Count > 0 && jobs.Any(job => job.Name == args[0]) ? ExitCodes.WrongConfiguration : exitCode;
