using System.CommandLine;
using AkkaKv.Server;
using AkkaKv.Server.Backups;
using AkkaKv.Server.CommandLine;
using AkkaKv.Server.Health;

SocketTuning.Apply();

if (RedisProgramCommand.ArgumentsOf(args) is { } ofRedis)
    return await RedisProgramCommand.RunAsync(ofRedis);

var root = new RootCommand("AkkaKv, a Redis-compatible, highly available key-value cluster. Without a command it starts a whole topology on this machine.");
root.Add(LocalCommand.Create(root));
root.Add(NodeCommand.Create());
root.Add(CheckCommand.Create());
root.Add(ClusterCommand.Create());
root.Add(StatusCommand.Create());
root.Add(PingCommand.Create());
root.Add(ImportCommand.Create());
root.Add(ConvertCommand.Create());
Command[] jobs = [BackupCommand.Create(), RestoreCommand.Create(), CopyCommand.Create()];
foreach (var job in jobs)
    root.Add(job);

// Long-running commands handle signals themselves, because they have children to stop and state to write.
var parsed = root.Parse(args);
var exitCode = await parsed.InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null });

if (exitCode != ExitCodes.Ok && parsed.Errors.Count > 0 && args[0] == StatusCommand.Name)
    return StatusCommand.Unknown;

// The other commands were released with the parser's own exit code.
return exitCode != ExitCodes.Ok && parsed.Errors.Count > 0 && jobs.Any(job => job.Name == args[0]) ? ExitCodes.WrongConfiguration : exitCode;
