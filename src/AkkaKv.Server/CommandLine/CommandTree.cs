using System.CommandLine;
using AkkaKv.Server.Backups;
using AkkaKv.Server.Cli;
using AkkaKv.Server.Health;
using AkkaKv.Server.Recovery;
using AkkaKv.Server.Rotation;
using AkkaKv.Server.Standby;
using AkkaKv.Server.Start;

namespace AkkaKv.Server.CommandLine;

/// <summary>The commands of <c>akkakv</c>, except for <see cref="RedisProgramCommand"/>, which has Redis's syntax.</summary>
internal static class CommandTree
{
    /// <summary>Creates the backup, restore, copy, standby and recover commands, which share their exit codes.</summary>
    public static Command[] CreateJobs() =>
        [BackupCommand.Create(), RestoreCommand.Create(), CopyCommand.Create(), StandbyCommand.Create(), RecoverCommand.Create()];

    /// <summary>Creates the root command with all its subcommands.</summary>
    public static RootCommand Create(Command[] jobs)
    {
        var root = new RootCommand(
            "AkkaKv, a Redis-compatible, highly available key-value cluster. Without a command it starts a whole topology on this machine.");
        root.Add(LocalClusterCommand.Create(root));
        root.Add(StartCommand.Create());
        root.Add(NodeCommand.Create());
        root.Add(ConfigurationCheckCommand.Create());
        root.Add(ClusterCommand.Create());
        root.Add(ProtectCommand.Create());
        root.Add(FeedCommand.Create());
        root.Add(RotateCommand.Create());
        root.Add(StatusCommand.Create());
        root.Add(CliCommand.Create());
        root.Add(PingCommand.Create());
        root.Add(ImportCommand.Create());
        root.Add(ConvertCommand.Create());
        foreach (var job in jobs)
        {
            root.Add(job);
        }
        return root;
    }
}
