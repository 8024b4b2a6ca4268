using System.CommandLine;
using AkkaKv.Modules;
using AkkaKv.Persistence.Files;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;

namespace AkkaKv.Server.CommandLine;

/// <summary>
/// <c>akkakv convert --for SERVER SOURCE TARGET</c>: writes the data of an RDB file for Redis or Valkey, or names a key that the server cannot hold.
/// </summary>
internal static class ConvertCommand
{
    private const int DatabasesMax = 65_536;

    private static readonly Dictionary<string, ReceiverFormatSupport> Servers = new(StringComparer.Ordinal)
    {
        ["redis-7.0"] = ReceiverFormatSupport.Redis70,
        ["redis-7.4"] = ReceiverFormatSupport.Redis74,
        ["redis-8.0"] = ReceiverFormatSupport.Redis80,
        ["redis-8.8"] = ReceiverFormatSupport.Redis88,
        ["redis-7.0-modules"] = ReceiverFormatSupport.Redis70WithModules,
        ["redis-7.4-modules"] = ReceiverFormatSupport.Redis74WithModules,
        ["redis-8.0-modules"] = ReceiverFormatSupport.Redis80WithModules,
        ["redis-8.8-modules"] = ReceiverFormatSupport.Redis88WithTimeSeries,
        ["valkey-9"] = ReceiverFormatSupport.Valkey9,
        ["valkey-9.0"] = ReceiverFormatSupport.Valkey9,
        ["valkey-9.1"] = ReceiverFormatSupport.Valkey9,
    };

    /// <summary>Creates the <c>akkakv convert</c> command.</summary>
    public static Command Create()
    {
        var source = new Argument<string>("SOURCE") { Description = "An RDB file, as SAVE or redis-cli --rdb writes it." };
        var target = new Argument<string>("TARGET") { Description = "The new RDB file, or with --aof the new directory. It must not exist." };
        var server = new Option<string>("--for")
        {
            Description = "The server that is to load it; with -modules, it has ReJSON and bf. valkey-9 means 9.1.",
            Required = true,
        };
        server.AcceptOnlyFromAmong([.. Servers.Keys]);
        var aof = new Option<bool>("--aof") { Description = "Write the directory of an append-only file named appendonly.aof." };
        var withoutIndexes = new Option<bool>("--without-indexes")
        {
            Description = "Leave out the definitions of search indexes, which no other server loads from the file.",
        };
        var databases = new Option<int>("--databases") { Description = "How many databases the file may have.", DefaultValueFactory = _ => 16 };
        var command = new Command(
            "convert", "Write the data of an RDB file for Redis or Valkey, or name a key that the server cannot hold. The data must fit into memory.")
        {
            source, target, server, aof, withoutIndexes, databases,
        };
        command.SetAction(parsed =>
        {
            if (parsed.GetValue(databases) is < 1 or > DatabasesMax)
            {
                Console.Error.WriteLine($"--databases must be from 1 to {DatabasesMax}");
                return ExitCodes.WrongConfiguration;
            }

            ModuleTypes.Register();
            var conversion = new RdbConversion(SystemDisk.Instance, SystemClock.Instance, SystemBackgroundWorkRunner.Instance,
                parsed.GetValue(databases))
            { DropsIndexes = parsed.GetValue(withoutIndexes), IsForValkey90 = parsed.GetValue(server) == "valkey-9.0" };
            string? problem = conversion.Convert(
                parsed.GetValue(source)!, parsed.GetValue(target)!, Servers[parsed.GetValue(server)!], parsed.GetValue(aof) ? "appendonly.aof" : null);
            foreach (string loss in conversion.LeftOut)
            {
                Console.Error.WriteLine(loss);
            }

            if (conversion.VersionBoundKey is { } key)
            {
                Console.Error.WriteLine($"Load the result only into the version that --for names (valkey-9 means 9.1): {key.Reason}");
            }

            if (problem is null)
            {
                return ExitCodes.Ok;
            }

            Console.Error.WriteLine($"Not converted: {problem}");
            return ExitCodes.Failed;
        });
        return command;
    }
}
