using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using AkkaKv.Actors.Composition;
using AkkaKv.Cluster.Machines;
using AkkaKv.Configuration;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Machines;
using AkkaKv.Server.Administration;
using AkkaKv.Server.Backups.Automatic;
using AkkaKv.Server.CommandLine;
using AkkaKv.Server.Rotation;
using AkkaKv.Server.Standby;
using AkkaKv.Settings;

namespace AkkaKv.Server.Start;

/// <summary>
/// <c>akkakv start</c>: one machine of a cluster. The first start founds or joins the cluster and writes a configuration; every start then runs a node with it.
/// </summary>
internal sealed class StartCommand
{
    /// <summary>The command's name.</summary>
    public const string Name = "start";

    private readonly Option<string> _dataDir = new("--data-dir")
    {
        Description = "The directory for this machine's configuration, secrets and data.",
        HelpName = "dir",
        Required = true,
    };

    private readonly Option<bool> _noNewCluster = new("--no-new-cluster")
    {
        Description = "Fail instead of founding a cluster if the directory is empty. For services, whose disk may be missing.",
    };

    private readonly Option<int> _minShards = new("--min-shards")
    {
        Description = "When founding: form this many shards as machines join, even if one would do. For rehearsals and tests.",
        HelpName = "count",
    };

    private readonly StartAddressOptions _addresses = new();
    private readonly Option<string?> _tokenFile = Text("--token-file", "file", "A copy of any machine's join-token: to join, or after a missed rotation.");
    private readonly Option<string?> _zone = Text("--zone", "name", "This machine's data center, rack or other failure domain.");
    private readonly Option<string[]> _sets = ConfigurationOptions.CreateSetOption();
    private readonly StartTlsOptions _tls = new();

    /// <summary>The settings that <c>--listen</c> and <c>--port</c> stand for. They are known once the machine's address is.</summary>
    private string[] _addressSets = [];

    /// <summary>Creates the <c>akkakv start</c> command.</summary>
    public static Command Create()
    {
        var start = new StartCommand();
        var command = new Command(Name, "Run one machine of a cluster. Later starts need only --data-dir.") { start._dataDir };
        start._addresses.AddTo(command);
        Array.ForEach<Option>([start._tokenFile, start._noNewCluster, start._zone, start._minShards, start._sets], command.Add);
        start._tls.AddTo(command);
        command.SetAction(async (parsed, _) =>
        {
            try
            {
                return await start.RunAsync(parsed).ConfigureAwait(false);
            }
            catch (Exception e) when (e is AdminException or IOException or UnauthorizedAccessException or FormatException)
            {
                await Console.Error.WriteLineAsync(e.Message).ConfigureAwait(false);
                return e is AdminException ? ExitCodes.WrongConfiguration : ExitCodes.Failed;
            }
        });
        return command;
    }

    private static Option<string?> Text(string name, string value, string description) => new(name) { Description = description, HelpName = value };

    private async Task<int> RunAsync(ParseResult parsed)
    {
        if (parsed.GetValue(_dataDir) is not { Length: > 0 } path)
        {
            throw new AdminException("--data-dir: expected a directory.");
        }

        using var directory = new StartDirectory(path);
        if (directory.Replacement.IsUnfinished)
        {
            throw new AdminException($"A recovery was interrupted. To finish it, run: akkakv recover --data-dir {directory.FullPath}");
        }

        bool isFirst = !directory.IsSetUp;
        if (isFirst)
        {
            await SetUpAsync(parsed, directory).ConfigureAwait(false);
        }
        else
        {
            await PrepareRestartAsync(parsed, directory).ConfigureAwait(false);
        }

        NodeSettings settings = Require(Load(parsed, directory));
        WarnOfLoopbackName(settings);
        var greeting = new StartGreeting(directory, settings);
        using var ended = new CancellationTokenSource();
        Task greeted = Task.WhenAll(
            Task.Run(() => greeting.RunAsync(ended.Token)), Task.Run(() => new TokenCatchUp(directory, settings).WarnOfMissedRotationAsync(ended.Token)));
        await using var backups = new BackupSupervisor(directory);
        await using var standby = new StandbySupervisor(directory);
        int exitCode = await NodeCommand.ServeAsync(
            () => Load(parsed, directory) is var loaded && ConfigurationOptions.Report(loaded, Console.Error) ? null : loaded,
            endWithInput: false, greeting.OnLoopbackPort, (Action<RunningNode>)backups.Attach + standby.Attach).ConfigureAwait(false);
        await ended.CancelAsync().ConfigureAwait(false);
        await greeted.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // A machine that was refused can then try again with other options.
        if (isFirst && exitCode == ExitCodes.Failed && greeting.ReadRoster() is null && Load(parsed, directory).Settings is { IsSpare: true })
        {
            directory.Undo(parsed.GetValue(_tokenFile));
        }

        return exitCode;
    }

    private async Task SetUpAsync(ParseResult parsed, StartDirectory directory)
    {
        var (advertise, join, tokenFile) = (_addresses.ChooseAdvertise(parsed), _addresses.ReadJoin(parsed), parsed.GetValue(_tokenFile));
        if ((join is null) != (tokenFile is null))
        {
            throw new AdminException("To join a cluster, give both --join and --token-file.");
        }

        if (ReadMinShards(parsed) is { } minShards && (join is not null || minShards is < 1 or > Rosters.ShardsMax))
        {
            throw new AdminException(join is null
                ? $"--min-shards: expected a number from 1 to {Rosters.ShardsMax}."
                : "--min-shards is for the machine that founds a cluster. For a running cluster, use akkakv cluster min-shards.");
        }

        if (join is null && parsed.GetValue(_noNewCluster))
        {
            throw new AdminException($"{directory.FullPath} belongs to no cluster, and --no-new-cluster forbids founding one. "
                + "Check that its disk is mounted. If the disk is lost, give --advertise, --join and --token-file.");
        }

        _addressSets = _addresses.ToSets(parsed, advertise);
        IPAddress own = StartChecks.Resolve("--advertise", advertise);
        string? listen = _addresses.ReadListen(parsed);
        IPAddress listening = listen is null ? own : StartChecks.Resolve("--listen", listen);
        if (join is not null)
        {
            StartChecks.CheckJoin(join, advertise, listensElsewhere: !listening.Equals(own));
        }

        JoinToken token = tokenFile is null ? JoinToken.Create() : StartDirectory.ReadToken(tokenFile);
        directory.Prepare(tokenFile);
        try
        {
            if (join is null)
            {
                await StartChecks.CheckNotMissedAsync(advertise, listening).ConfigureAwait(false);
            }

            directory.WriteDraft(advertise, parsed.GetValue(_zone) ?? "", join ?? advertise, token, StartDirectory.CreatePassword());
            LoadedConfiguration loaded = Load(parsed, directory);
            NodeSettings settings = Require(loaded);
            directory.AddToDraft([.. StartOptions.ToHocon(loaded, [.. _addressSets, .. parsed.GetValue(_sets) ?? []])]);
            StartChecks.CheckPorts(settings);
            if (!listening.Equals(own))
            {
                await StartChecks.CheckForwardedAsync(settings, settings.Cluster.ReachableHost).ConfigureAwait(false);
            }

            PrepareTls(parsed, directory, settings);

            var defaults = ClusterDefaults.OfFounder(settings);
            if (join is null)
            {
                MachineDirectory.Found(SystemDisk.Instance, settings, Network.MachineServices.Real.Random, ReadMinShards(parsed) ?? 0);
                StartDirectory.Write(directory.FoundingMark, "The cluster has yet to get its first placement rules.");
            }
            else
            {
                var member = new HostPort(join, settings.Gateway.ReachablePort);
                (string password, defaults) = await StartChecks.FetchSettingsAsync(member, settings).ConfigureAwait(false);
                StartDirectory.Write(directory.Password, password);
                var (name, named) = await AddressChange.JoinAsync(directory, settings, join).ConfigureAwait(false);
                directory.AddToDraft([.. StartOptions.ToHocon(directory.Load(named), named)], "the join");
                _addressSets = _addresses.ToSets(parsed, name);
                await TokenCatchUp.FetchHashSeedAsync(member, token, Require(Load(parsed, directory))).ConfigureAwait(false);
            }

            directory.AddDefaults(loaded, defaults);
        }
        catch
        {
            directory.Undo(tokenFile);
            throw;
        }

        directory.Commit();
    }

    private async Task PrepareRestartAsync(ParseResult parsed, StartDirectory directory)
    {
        directory.CheckNotEmptied();
        directory.FollowMove();
        _addressSets = _addresses.ToSets(parsed, Require(Load(parsed, directory)).Cluster.ReachableHost);
        NodeSettings settings = Require(Load(parsed, directory));
        Roster? roster = new RosterFile(SystemDisk.Instance, settings.StateDirectory).Read()?.Roster;
        CheckSameCluster(parsed, directory, settings, roster);
        if (ReadMinShards(parsed) is { } minShards && minShards != Math.Max(1, roster?.MinShards ?? 0))
        {
            Console.WriteLine("--min-shards counts only when a cluster is founded. To change the number, use akkakv cluster min-shards.");
        }

        settings = await FollowAddressesAsync(parsed, directory, settings).ConfigureAwait(false);
        var token = new TokenCatchUp(directory, settings);
        await token.CheckAsync(parsed.GetValue(_tokenFile)).ConfigureAwait(false);
        try
        {
            StartChecks.CheckPorts(settings);
        }
        catch (AdminException failure)
        {
            // The machine has used these ports before, so this is no mistake in its configuration. During a boot, the address may come later.
            throw new IOException(failure.Message, failure);
        }

        token.Apply();
        PrepareTls(parsed, directory, settings);
        NoteUnsavedOptions(parsed, directory);
    }

    private void PrepareTls(ParseResult parsed, StartDirectory directory, NodeSettings settings)
    {
        _tls.Save(parsed, directory, settings);
        Require(ConfigurationCheckCommand.CheckCertificates(Load(parsed, directory)));
    }

    /// <summary>A machine that was meant to join may have founded a cluster before, by mistake.</summary>
    private void CheckSameCluster(ParseResult parsed, StartDirectory directory, NodeSettings settings, Roster? roster)
    {
        if (_addresses.ReadJoin(parsed) is { } join && roster?.Machines is [var only] && only.Host == settings.Cluster.ReachableHost
            && join != (_addresses.ReadAdvertise(parsed) ?? StartAddressOptions.Normalize(settings.Cluster.PresentHost)))
        {
            throw new AdminException(
                $"{directory.FullPath} has founded a cluster of its own. To join {join}, give an empty directory and that machine's token.");
        }
    }

    /// <summary>A repeated first command only starts the machine again. It does not wait for the machine of --join, which may be gone.</summary>
    private async Task<NodeSettings> FollowAddressesAsync(ParseResult parsed, StartDirectory directory, NodeSettings settings)
    {
        string present = StartAddressOptions.Normalize(settings.Cluster.PresentHost);
        string advertise = _addresses.ReadAdvertise(parsed) ?? present;
        string? join = _addresses.ReadJoin(parsed) is { } other && other != advertise ? other : null;
        if (advertise == present && (join is null || parsed.GetValue(_tokenFile) is not null))
        {
            return settings;
        }

        await AddressChange.ApplyAsync(directory, Require(directory.Load([])), advertise, _addresses.ReadListen(parsed), join).ConfigureAwait(false);
        return Require(Load(parsed, directory));
    }

    private static void WarnOfLoopbackName(NodeSettings settings)
    {
        try
        {
            string host = settings.Cluster.Host;
            if (host == settings.Cluster.ReachableHost && StartChecks.FindLoopbackName(host, Dns.GetHostAddresses) is { } warning)
            {
                Console.Error.WriteLine(warning);
            }
        }
        catch (SocketException)
        {
            // The name had an address a moment ago. If it still has none, the node says so when it opens its ports.
        }
    }

    private static NodeSettings Require(LoadedConfiguration loaded) => loaded.Settings ?? throw new AdminException(string.Join('\n', loaded.Problems));

    private void NoteUnsavedOptions(ParseResult parsed, StartDirectory directory)
    {
        if (SetsOf(parsed) is [_, ..] sets && StartOptions.FindUnsaved(directory.Load(sets), directory.Load([]), sets).ToArray() is [_, ..] paths)
        {
            Console.WriteLine($"These options hold only for this run: {string.Join(", ", paths)}. To keep them, add them to {directory.Configuration}.");
        }
    }

    private int? ReadMinShards(ParseResult parsed) => parsed.GetResult(_minShards) is null ? null : parsed.GetValue(_minShards);

    private string[] SetsOf(ParseResult parsed)
    {
        string[] zone = parsed.GetValue(_zone) is { } name ? [$"akkakv.zone={name}"] : [];
        return [.. zone, .. _addressSets, .. parsed.GetValue(_sets) ?? []];
    }

    private LoadedConfiguration Load(ParseResult parsed, StartDirectory directory) => directory.Load(SetsOf(parsed));
}
