using System.CommandLine;
using AkkaKv.Server.Local;

namespace AkkaKv.Server.CommandLine;

/// <summary>
/// The <c>akkakv local</c> command, which runs a whole cluster on this machine. It also runs when <c>akkakv</c> is started without a command.
/// </summary>
internal static class LocalClusterCommand
{
    /// <summary>Creates the <c>akkakv local</c> command, and makes it the root command's default action.</summary>
    public static Command Create(RootCommand root)
    {
        var command = new Command("local", "Start a master, replicas, sentinels and a router on this machine, as processes of their own.");
        SetUp(command);
        SetUp(root);
        return command;
    }

    private static void SetUp(Command command)
    {
        Option<int> basePort = Number("--base-port", "Port of the router; data nodes follow at +1, sentinels at +11, cluster ports at +20.",
            7000, 1, LocalClusterOptions.BasePortMax);
        Option<int> shards = Number("--shards", "Number of shards, each a master with its replicas.", 1, 1, LocalClusterOptions.ShardsMax);
        Option<int> replicas = Number("--replicas", "Number of replicas of each master.", 2, 0, LocalClusterOptions.ReplicasMax);
        Option<int> sentinels = Number("--sentinels", "Number of sentinels; an odd number is best for a majority.", 3, 1, LocalClusterOptions.SentinelsMax);
        var dataDir = new Option<string?>("--data-dir")
        {
            Description = "Directory for configuration, data and logs. Without it a temporary one, removed at the end.",
        };
        var sets = new Option<string[]>("--set") { Description = "One setting for every process. May be given more than once.", HelpName = "path=value" };
        var verbose = new Option<bool>("--verbose") { Description = "Show the log lines of all processes." };
        var tls = new Option<bool>("--tls") { Description = "TLS on all ports, with certificates made for it in the data directory." };
        foreach (Option option in (Option[])[basePort, shards, replicas, sentinels, dataDir, sets, verbose, tls])
        {
            command.Add(option);
        }

        command.SetAction(async (parsed, _) =>
        {
            var options = new LocalClusterOptions(parsed.GetValue(basePort), parsed.GetValue(replicas), parsed.GetValue(sentinels),
                parsed.GetValue(dataDir), parsed.GetValue(sets) ?? [], parsed.GetValue(verbose), parsed.GetValue(tls))
            {
                Shards = parsed.GetValue(shards),
            };
            int basePortMax = LocalClusterOptions.BasePortMaxOf(options.Shards);
            if (options.BasePort > basePortMax)
            {
                await Console.Error.WriteLineAsync($"--base-port: expected at most {basePortMax} with --shards {options.Shards}, found {options.BasePort}")
                    .ConfigureAwait(false);
                return ExitCodes.WrongConfiguration;
            }
            using var signals = new StopSignals();
            return await new LocalTopology(options, LocalConsole.ForOutput()).RunAsync(signals.Token).ConfigureAwait(false);
        });
    }

    private static Option<int> Number(string name, string description, int value, int min, int max)
    {
        var option = new Option<int>(name) { Description = $"{description} {min} to {max}.", DefaultValueFactory = _ => value };
        option.Validators.Add(result =>
        {
            if (result.Tokens.Count == 1 && (!int.TryParse(result.Tokens[0].Value, out int given) || given < min || given > max))
            {
                result.AddError($"{name}: expected a whole number from {min} to {max}, found '{result.Tokens[0].Value}'");
            }
        });
        return option;
    }
}
