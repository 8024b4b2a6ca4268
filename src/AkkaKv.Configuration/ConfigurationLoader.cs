using System.Collections;
using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Akka.Configuration;
using AkkaKv.Configuration.State;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Hocon;
using AkkaKv.Platform;
using AkkaKv.Sentinel.Machines;
using AkkaKv.Settings;

namespace AkkaKv.Configuration;

/// <summary>The result of loading a configuration. The other properties may be used only if <see cref="Problems"/> is empty.</summary>
internal sealed record LoadedConfiguration
{
    /// <summary>One line for each error: where the setting was given, its path, and the expected value.</summary>
    public required IReadOnlyList<string> Problems { get; init; }

    /// <summary>The node's settings in typed form.</summary>
    public required NodeSettings? Settings { get; init; }

    /// <summary>A machine's settings without its shard assignment, from which those of its further shard copies derive; null for other nodes.</summary>
    public NodeSettings? Unassigned { get; init; }

    /// <summary>The Akka.NET settings from the user's configuration, to be passed to <c>ActorSystem.Create</c>.</summary>
    public required Config Akka { get; init; }

    /// <inheritdoc cref="SettingLocations.CutByComment"/>
    public IReadOnlyList<(string Path, string Where)> CutByComment { get; init; } = [];

    /// <summary>Every setting under <c>akkakv</c> with its value and where it was given.</summary>
    public required SettingsLayer Effective { get; init; }

    /// <summary>The same without what CONFIG REWRITE has saved.</summary>
    public SettingsLayer Configured { get; init; } = new();

    /// <summary>Settings saved by CONFIG REWRITE that have since been changed in the configuration, which takes precedence.</summary>
    public IReadOnlyList<string> Overruled { get; init; } = [];
}

/// <summary>Reads the configuration of one process: reference.conf, files, environment, command line; the later wins.</summary>
internal static partial class ConfigurationLoader
{
    /// <summary>Loads and validates the configuration. User errors never throw; they are in <see cref="LoadedConfiguration.Problems"/>.</summary>
    /// <param name="disk">The disk that holds the configuration files and the node's directory.</param>
    /// <param name="files">HOCON files, in the order of the command line.</param>
    /// <param name="sets">The values of --set: <c>path=value</c>.</param>
    /// <param name="environment">The names and values of the environment variables.</param>
    public static LoadedConfiguration Load(IDisk disk, IReadOnlyList<string> files, IReadOnlyList<string> sets, IDictionary environment)
    {
        var problems = new List<string>();
        SettingsLayer effective = Reference();
        var akka = new HoconObject();
        var cut = new List<(string Path, string Where)>();
        foreach (string file in files)
        {
            if (ReadFile(disk, file, problems) is not { } read)
            {
                continue;
            }

            effective.Override(read.Layer);
            cut.AddRange(read.Places.CutByComment);
            akka = read.Document.OverFallback(akka);
        }
        SettingsLayer fromEnvironment = EnvironmentVariableSettings.Read(environment, effective, problems);
        SettingsLayer fromCommandLine = ReadSetOptions(sets, effective, problems);
        effective.Override(fromEnvironment);
        effective.Override(fromCommandLine);
        return Complete(disk, effective, AkkaSettings(fromCommandLine).OverFallback(akka), problems) with { CutByComment = cut };
    }

    /// <summary>Loads and validates settings that a host application passes instead of files, environment and command line.</summary>
    /// <param name="disk">The disk that holds the configured files and the node's directory.</param>
    /// <param name="given">The settings to load, each with its path, its value as text, and a description of where it came from.</param>
    public static LoadedConfiguration Load(IDisk disk, IEnumerable<(string Path, string? Text, string Where)> given)
    {
        var problems = new List<string>();
        SettingsLayer effective = Reference();
        SettingsLayer layer = ReadOverrides(given, effective, problems);
        effective.Override(layer);
        return Complete(disk, effective, AkkaSettings(layer), problems);
    }

    /// <summary>
    /// Loads the settings translated from a Redis configuration. They override the environment, which usually comes from the container image rather than from
    /// the user.
    /// </summary>
    /// <param name="disk">The disk that holds the configured files and the node's directory.</param>
    /// <param name="defaults">The values for settings that are given nowhere else.</param>
    /// <param name="given">The settings from the Redis configuration.</param>
    /// <param name="environment">The names and values of the environment variables.</param>
    public static LoadedConfiguration Load(IDisk disk, SettingsLayer defaults, SettingsLayer given, IDictionary environment)
    {
        var problems = new List<string>();
        SettingsLayer effective = Reference();
        effective.Override(defaults);
        effective.Override(EnvironmentVariableSettings.Read(environment, effective, problems));
        effective.Override(given);
        return Complete(disk, effective, new HoconObject(), problems);
    }

    /// <summary>
    /// The settings of a machine's further shard copy: the machine's configuration, with the copy's assignment and what its own CONFIG REWRITE saved. Also
    /// returns the saved settings that the configuration overrules.
    /// </summary>
    /// <remarks>
    /// A copy takes any user in its files that it has neither loaded nor saved for an operator's edit, which would undo a later deletion. So it must not get
    /// what the first copy has saved, and must load the ACL file, which all copies write, as it is now.
    /// </remarks>
    public static (NodeSettings Settings, IReadOnlyList<string> Overruled) LoadCopy(IDisk disk, LoadedConfiguration machine, int copy, List<string> problems)
    {
        NodeSettings settings = machine.Unassigned!;
        var effective = new SettingsLayer();
        effective.Override(machine.Configured);
        (IReadOnlySet<string> rewritten, IReadOnlyList<string> overruled) =
            ConfigRewriteLayer.Apply(disk, settings.ForCopy(copy).StateDirectory, effective, problems);
        if (rewritten.Count > 0 || settings.Rewritten.Count > 0 || settings.Get(Setting.AclFile).Length > 0)
        {
            NodeSettings read = ReadSettings(disk, effective, problems);
            settings = settings with
            {
                Gateway = read.Gateway,
                Replication = read.Replication,

                // A machine is in one zone.
                Values = read.Values.With(Setting.AvailabilityZone, settings.Zone),
                Parameters = read.Parameters,
                Log = read.Log,
                SecretFiles = read.SecretFiles,
                IsMaxMemoryRelative = read.IsMaxMemoryRelative,
            };
        }

        return (WithShardAssignment(disk, settings.ForCopy(copy) with { Rewritten = rewritten }, problems), overruled);
    }

    private static LoadedConfiguration Complete(IDisk disk, SettingsLayer effective, HoconObject akka, List<string> problems)
    {
        (ManualClusterMembership? member, PendingManualClusterMembership? awaited) = ClusterMembershipSettingsLayer.Apply(disk, effective, problems);
        AutoAnnounceAddress.Fill(effective);
        RosterDefaults.Fill(effective);
        var configured = new SettingsLayer();
        configured.Override(effective);
        NodeSettings settings = ReadSettings(disk, effective, problems);
        settings = WithMembership(settings, member, awaited);
        IReadOnlyList<string> overruled = [];
        NodeSettings? unassigned = null;
        if (problems.Count == 0)
        {
            settings = WithStateFolder(disk, settings, problems);
        }

        if (problems.Count == 0 && settings.Has(RoleSet.Data))
        {
            Dictionary<string, string> declared = OurEntries(effective)
                .ToDictionary(entry => entry.Key, entry => ConfigRewriteFile.FingerprintOf(entry.Value.Text));
            string declaredUsers = settings.Gateway.UserLines;
            (IReadOnlySet<string> rewritten, overruled) = ConfigRewriteLayer.Apply(disk, settings.StateDirectory, effective, problems);
            if (rewritten.Count > 0)
            {
                settings = WithMembership(ReadSettings(disk, effective, problems), member,
                    awaited) with
                { Name = settings.Name, DataDir = settings.DataDir, StateFolder = settings.StateFolder, Identity = settings.Identity };
            }

            settings = settings with { Declared = declared, DeclaredUserLines = declaredUsers, Rewritten = rewritten };
            if (settings.AutoShards is not null && problems.Count == 0)
            {
                unassigned = settings.Cluster.HasRoster ? WithRoster(disk, settings, problems) : null;
                settings = WithShardAssignment(disk, unassigned ?? settings, problems);
            }
            else if (awaited is not null)
            {
                RefuseDataWithoutCluster(disk, settings, problems);
            }
        }
        return new LoadedConfiguration
        {
            Problems = problems,
            Settings = problems.Count == 0 ? settings : null,
            Unassigned = unassigned,
            Akka = ForActorSystem(akka),
            Effective = effective,
            Configured = configured,
            Overruled = overruled,
        };
    }

    private static NodeSettings WithStateFolder(IDisk disk, NodeSettings settings, List<string> problems)
    {
        try
        {
            settings = settings with { StateFolder = StateDirectoryChoice.Of(disk, settings).Folder, Identity = settings.Identity };
            if (settings.Has(RoleSet.Data))
            {
                // The saved settings are read next. If their directory is closed to this user, name its owner instead of that file.
                _ = disk.FileExists(new ConfigRewriteFile(disk, settings.StateDirectory).FilePath);
            }
        }
        catch (UnauthorizedAccessException)
        {
            problems.Add(StateDirectory.DescribeDenial(disk, settings));
        }
        catch (IOException e)
        {
            problems.Add($"akkakv.data-dir: {settings.DataDir} cannot be read: {e.Message}");
        }

        return settings;
    }

    private static void RefuseDataWithoutCluster(IDisk disk, NodeSettings settings, List<string> problems)
    {
        try
        {
            if (StateFiles.Data(disk, settings.DataHome, settings) is { Count: > 0 } data)
            {
                problems.Add($"{Path.GetFullPath(settings.DataHome)} has data ({string.Join(", ", data)}) of a server without a cluster, "
                    + $"which would not be served: start it without one and copy its keys with redis-cli --cluster import, or move the files away");
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            problems.Add($"akkakv.data-dir: {settings.DataHome} cannot be read: {e.Message}");
        }
    }

    private static NodeSettings WithMembership(NodeSettings settings, ManualClusterMembership? member, PendingManualClusterMembership? awaited) =>
        awaited is null ? settings with { Membership = member } : settings.Awaiting(awaited);

    private static NodeSettings WithRoster(IDisk disk, NodeSettings settings, List<string> problems)
    {
        try
        {
            return MachineDirectory.Complete(disk, settings);
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException)
        {
            problems.Add(e.Message);
            return settings;
        }
    }

    private static NodeSettings WithShardAssignment(IDisk disk, NodeSettings settings, List<string> problems)
    {
        try
        {
            var file = new ShardAssignmentFile(disk, settings.StateDirectory);
            DeclaredShard? assigned = file.Read();
            if (assigned is null && !file.IsPuttingAside && StateFiles.Data(disk, settings.StateDirectory, settings) is { Count: > 0 } data)
            {
                problems.Add($"{settings.StateDirectory} has data ({string.Join(", ", data)}) of a node without a shard assignment, which would be lost: "
                    + $"akkakv.shards = [\"*\"] is for new nodes. Start it without that and copy its keys, or move the files away");
            }

            return settings.WithShard(assigned);
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException)
        {
            problems.Add(e.Message);
            return settings;
        }
    }

    /// <summary>Validates the given settings on top of the defaults in reference.conf, with no other configuration source, and returns the errors.</summary>
    public static IReadOnlyList<string> Check(IDisk disk, SettingsLayer given)
    {
        var problems = new List<string>();
        SettingsLayer effective = Reference();
        effective.Override(given);
        AutoAnnounceAddress.Fill(effective);
        ReadSettings(disk, effective, problems);
        return problems;
    }

    private static NodeSettings ReadSettings(IDisk disk, SettingsLayer effective, List<string> problems)
    {
        NodeSettings settings = NodeSettings.Read(OurEntries(effective), disk, out IReadOnlyList<SettingsProblem> wrong);
        problems.AddRange(wrong.Select(problem => Describe(problem, effective)));
        return settings;
    }

    /// <summary>Returns the text of the embedded reference.conf.</summary>
    public static string ReferenceText()
    {
        using Stream stream = typeof(NodeSettings).Assembly.GetManifestResourceStream("reference.conf")
            ?? throw new InvalidOperationException("reference.conf is not embedded in this build");
        return new StreamReader(stream).ReadToEnd();
    }

    private static SettingsLayer Reference()
    {
        var layer = new SettingsLayer();
        foreach ((string path, SettingEntry entry) in HoconFlattener.Flatten(HoconParser.Parse(ReferenceText()).Value.GetObject()!, "akkakv"))
        {
            layer.Set(path, entry, new SettingSource(null));
        }

        return layer;
    }

    private static (HoconObject Document, SettingsLayer Layer, SettingLocations Places)? ReadFile(IDisk disk, string file, List<string> problems)
    {
        var assignments = new SettingLocations(disk);
        HoconObject document;
        try
        {
            document = Parse(disk, file, assignments, []).Value.GetObject()!;
        }
        catch (HoconException e)
        {
            problems.Add(SyntaxError(file, e.Message));
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            problems.Add($"{file}: cannot be read: {Reason(e)}");
            return null;
        }

        var layer = new SettingsLayer();
        foreach ((string path, SettingEntry entry) in HoconFlattener.Flatten(document, "akkakv"))
        {
            layer.Set(path, entry, new SettingSource(assignments.Lines.GetValueOrDefault(path, file)));
        }

        foreach ((string key, HoconValue value) in document.Items)
        {
            if (key is not ("akkakv" or "akka" or "define"))
            {
                problems.Add($"{assignments.Lines.GetValueOrDefault(key, file)}: {key}: is not a known section; a file holds akkakv, akka and define");
            }
            else if (!value.IsObject())
            {
                problems.Add($"{assignments.Lines.GetValueOrDefault(key, file)}: {key}: expected a section, {key} {{ … }}");
            }
        }
        return (document, layer, assignments);
    }

    /// <summary>Parses a file. Included files are resolved relative to its directory, and must exist.</summary>
    private static HoconRoot Parse(IDisk disk, string file, SettingLocations? assignments, ImmutableHashSet<string> including)
    {
        string path = Path.GetFullPath(file);
        if (including.Contains(path))
        {
            throw new HoconException($"{file} includes itself");
        }

        string text = disk.ReadAllText(file);
        string Beside(string name) => Path.Combine(Path.GetDirectoryName(file) ?? "", name);
        HoconRoot root = HoconParser.Parse(text, name =>
        {
            string included = Beside(name);
            try
            {
                return Parse(disk, included, null, including.Add(path));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new HoconException($"{included} cannot be read: {Reason(e)}");
            }
        });
        assignments?.Locate(file, text);
        return root;
    }

    private static SettingsLayer ReadSetOptions(IReadOnlyList<string> sets, SettingsLayer known, List<string> problems) => ReadOverrides(
        sets.Select(set => set.IndexOf('=') is var equals and >= 0 ? (set[..equals].Trim(), set[(equals + 1)..], "--set") : (set, (string?)null, "--set")),
        known, problems);

    private static SettingsLayer ReadOverrides(IEnumerable<(string Path, string? Text, string Where)> given, SettingsLayer known, List<string> problems)
    {
        var layer = new SettingsLayer();
        foreach ((string path, string? text, string where) in given)
        {
            if (text is null)
            {
                problems.Add($"{where} {path}: expected path=value, such as akkakv.gateway.port=7001");
            }
            else if (!path.StartsWith("akkakv.", StringComparison.Ordinal) && !path.StartsWith("akka.", StringComparison.Ordinal))
            {
                problems.Add($"{where} {path}: the path must begin with akkakv, as in akkakv.gateway.port=7001");
            }
            else
            {
                layer.Set(path, LiteralSettingParser.Entry(text, EnvironmentVariableSettings.DefaultOf(path, known)), new SettingSource(where));
            }
        }
        return layer;
    }

    private static HoconObject AkkaSettings(SettingsLayer layer)
    {
        IEnumerable<string> lines = layer.Settings
            .Where(setting => setting.Key.StartsWith("akka.", StringComparison.Ordinal))
            .Select(setting => $"{setting.Key} = {HoconText.Quote(setting.Value.Entry.Text)}");
        return HoconParser.Parse(string.Join('\n', lines)).Value.GetObject()!;
    }

    /// <summary>
    /// Converts the <c>akka</c> section for the actor system. It is passed as text without substitutions, because Akka.NET has its own HOCON parser.
    /// </summary>
    private static Config ForActorSystem(HoconObject given) =>
        given.GetKey("akka") is { } akka ? ConfigurationFactory.ParseString($"akka {{\n{akka}\n}}") : ConfigurationFactory.Empty;

    private static Dictionary<string, SettingEntry> OurEntries(SettingsLayer layer) => layer.Settings
        .Where(setting => setting.Key.StartsWith("akkakv.", StringComparison.Ordinal))
        .ToDictionary(setting => setting.Key, setting => setting.Value.Entry, StringComparer.Ordinal);

    /// <summary>Formats a problem as one line, with the location where its setting was given.</summary>
    public static string Describe(SettingsProblem problem, SettingsLayer effective)
    {
        string? where = effective.Settings.TryGetValue(problem.Path, out (SettingEntry Entry, SettingSource Source) setting)
            ? setting.Source.Where
            : null;
        return where is null ? $"{problem.Path}: {problem.Message}" : $"{where}: {problem.Path}: {problem.Message}";
    }

    /// <summary>Convert the HOCON parser's "Line 3, column 5: …" to the file:3:5 format that editors and compilers use.</summary>
    private static string SyntaxError(string file, string message)
    {
        Match position = LineAndColumn().Match(message);
        return position.Success
            ? $"{file}:{position.Groups[1].Value}:{position.Groups[2].Value}: {position.Groups[3].Value}"
            : $"{file}: {message}";
    }

    private static string Reason(Exception e) => e switch
    {
        FileNotFoundException or DirectoryNotFoundException => "it does not exist",
        UnauthorizedAccessException => "access is denied",
        _ => e.Message,
    };

    [GeneratedRegex(@"^Line (\d+), column (\d+): (.*)$", RegexOptions.Singleline)]
    private static partial Regex LineAndColumn();
}
