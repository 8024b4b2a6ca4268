using System.Text.Json;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Fencing;
using AkkaKv.Sentinel.Requests;

namespace AkkaKv.Sentinel.State;

/// <summary>
/// The form of <see cref="SentinelState"/> on disk: readable JSON with a format number. Unknown properties are ignored, so that an older version can read a
/// newer version's file. A missing or damaged property is an error, because a forgotten vote is worse than a sentinel that does not start.
/// </summary>
public static class SentinelStateCodec
{
    private const int Format = 1;

    /// <summary>Encodes a sentinel's state as the JSON of its state file.</summary>
    public static byte[] Encode(SentinelState state)
    {
        using var stream = new MemoryStream();
        using (var json = new Utf8JsonWriter(stream, new JsonWriterOptions { Indented = true }))
        {
            json.WriteStartObject();
            json.WriteNumber("format", Format);
            json.WriteString("myid", state.MyId);
            WriteMasters(json, "masters", state.Masters);
            if (state.Dissolved.Count > 0)
            {
                WriteMasters(json, "dissolved", state.Dissolved);
            }

            json.WriteStartArray("removed");
            foreach (var name in state.Removed)
            {
                json.WriteStringValue(name);
            }

            json.WriteEndArray();
            if (state.Options is { } options)
            {
                WriteOptions(json, options);
            }

            if (state is { Options: not null, PeerPasswordMark: { } mark })
            {
                json.WriteString("configured-peer-password", mark);
            }

            if (state.AwaitsRestore)
            {
                json.WriteBoolean("awaits-restore", true);
            }

            if (state.OlderProcesses.Count > 0)
            {
                json.WriteString("older-processes", string.Join(' ', state.OlderProcesses));
            }

            if (state.Slots is { } slots)
            {
                SlotConsensusStateCodec.Write(json, slots);
            }

            json.WriteEndObject();
        }
        stream.WriteByte((byte)'\n');
        return stream.ToArray();
    }

    /// <summary>Decodes a sentinel's state that <see cref="Encode"/> wrote.</summary>
    /// <exception cref="FormatException">The bytes are not a complete sentinel state; the message says what is wrong.</exception>
    public static SentinelState Decode(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            using var document = JsonDocument.Parse(bytes);
            var root = document.RootElement;
            var format = root.GetProperty("format").GetInt32();
            if (format != Format)
            {
                throw new FormatException($"The sentinel state has format {format}; this version reads format {Format}.");
            }

            return new SentinelState(
                Text(root, "myid"),
                [.. root.GetProperty("masters").EnumerateArray().Select(ReadMaster)],
                [.. root.GetProperty("removed").EnumerateArray().Select(name => name.GetString() ?? "")])
            {
                Dissolved = root.TryGetProperty("dissolved", out var dissolved) ? [.. dissolved.EnumerateArray().Select(ReadMaster)] : [],
                Options = root.TryGetProperty("options", out var options) ? ReadOptions(options) : null,
                PeerPasswordMark = root.TryGetProperty("configured-peer-password", out var mark) ? mark.GetString() : null,
                AwaitsRestore = root.TryGetProperty("awaits-restore", out var awaits) && awaits.GetBoolean(),
                OlderProcesses = root.TryGetProperty("older-processes", out _) ? Text(root, "older-processes").Split(' ') : [],
                Slots = root.TryGetProperty(SlotConsensusStateCodec.Name, out var slots) ? SlotConsensusStateCodec.Read(slots) : null,
            };
        }
        catch (Exception problem) when (problem is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new FormatException($"The sentinel state cannot be read: {problem.Message}", problem);
        }
    }

    /// <summary>Whether the bytes are a state in another format, as opposed to a damaged one.</summary>
    public static bool HasOtherFormat(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            using var document = JsonDocument.Parse(bytes);
            return document.RootElement.GetProperty("format").GetInt32() != Format;
        }
        catch (Exception problem) when (problem is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return false;
        }
    }

    private static void WriteMasters(Utf8JsonWriter json, string name, IReadOnlyList<PersistedMasterState> masters)
    {
        json.WriteStartArray(name);
        foreach (var master in masters)
        {
            WriteMaster(json, master);
        }

        json.WriteEndArray();
    }

    private static void WriteMaster(Utf8JsonWriter json, PersistedMasterState master)
    {
        json.WriteStartObject();
        json.WriteString("name", master.Name);
        WriteAddress(json, "address", master.Address);
        json.WriteNumber("config-epoch", master.ConfigEpoch);
        json.WriteNumber("current-epoch", master.CurrentEpoch);
        json.WriteString("leader", master.Leader);
        json.WriteNumber("leader-epoch", master.LeaderEpoch);
        if (master.MayHaveForgotten)
        {
            json.WriteBoolean("may-have-forgotten", true);
        }

        if (master.IsConfirmed)
        {
            json.WriteBoolean("confirmed", true);
        }

        if (master.HasPromisedElsewhere)
        {
            json.WriteBoolean("has-promised-elsewhere", true);
        }

        if (master.MasterEpoch is { Number: > 0 } epoch)
        {
            json.WriteStartObject("master-epoch");
            json.WriteNumber("number", epoch.Number);
            json.WriteString("holder", epoch.Holder);
            json.WriteBoolean("established", epoch.IsEstablished);
            json.WriteEndObject();
        }
        json.WriteStartArray("known-replicas");
        foreach (var replica in master.Replicas)
        {
            WriteAddress(json, null, replica);
        }

        json.WriteEndArray();
        json.WriteStartArray("known-sentinels");
        foreach (var sentinel in master.Sentinels)
        {
            json.WriteStartObject();
            json.WriteString("id", sentinel.Id);
            WriteAddress(json, "address", sentinel.Address);
            json.WriteEndObject();
        }
        json.WriteEndArray();
        if (master.RunTimeSettings is { } settings)
        {
            WriteSettings(json, settings);
        }

        json.WriteEndObject();
    }

    private static PersistedMasterState ReadMaster(JsonElement master) => new(
        Text(master, "name"),
        ReadAddress(master.GetProperty("address")),
        master.GetProperty("config-epoch").GetInt64(),
        master.GetProperty("current-epoch").GetInt64(),
        Text(master, "leader"),
        master.GetProperty("leader-epoch").GetInt64(),
        [.. master.GetProperty("known-replicas").EnumerateArray().Select(ReadAddress)],
        [.. master.GetProperty("known-sentinels").EnumerateArray()
            .Select(known => new KnownSentinel(Text(known, "id"), ReadAddress(known.GetProperty("address"))))],
        master.TryGetProperty("run-time-settings", out var settings) ? ReadSettings(settings, Text(master, "name")) : null)
    {
        MayHaveForgotten = master.TryGetProperty("may-have-forgotten", out var forgotten) && forgotten.GetBoolean(),
        IsConfirmed = master.TryGetProperty("confirmed", out var confirmed) && confirmed.GetBoolean(),
        HasPromisedElsewhere = master.TryGetProperty("has-promised-elsewhere", out var promised) && promised.GetBoolean(),
        MasterEpoch = master.TryGetProperty("master-epoch", out var epoch)
            ? new MasterEpoch(epoch.GetProperty("number").GetInt64(), Text(epoch, "holder"), epoch.GetProperty("established").GetBoolean())
            : MasterEpoch.None,
    };

    private static void WriteSettings(Utf8JsonWriter json, MasterSettings settings)
    {
        json.WriteStartObject("run-time-settings");
        WriteAddress(json, "address", settings.Address);
        json.WriteNumber("quorum", settings.Quorum);
        json.WriteNumber("down-after-milliseconds", settings.DownAfterMs);
        json.WriteNumber("failover-timeout", settings.FailoverTimeoutMs);
        json.WriteNumber("parallel-syncs", settings.ParallelSyncs);
        json.WriteString("auth-user", settings.AuthUser);
        json.WriteString("auth-pass", settings.IsPasswordFromFile ? null : settings.AuthPassword);
        json.WriteBoolean("password-from-file", settings.IsPasswordFromFile);
        json.WriteString("configured-password", settings.ConfiguredPasswordMark);
        json.WriteString("notification-script", settings.NotificationScript);
        json.WriteString("client-reconfig-script", settings.ClientReconfigScript);
        json.WriteNumber("master-reboot-down-after-period", settings.MasterRebootDownAfterMs);
        json.WriteBoolean("trust-hard-evidence", settings.TrustHardEvidence);
        json.WriteNumber("stuck-after", settings.StuckAfterMs);
        json.WriteStartObject("renamed-commands");
        foreach (var (command, name) in settings.CommandNames.Renamed)
        {
            json.WriteString(command, name);
        }

        json.WriteEndObject();
        json.WriteEndObject();
    }

    private static MasterSettings ReadSettings(JsonElement settings, string name) => new()
    {
        Name = name,
        Address = ReadAddress(settings.GetProperty("address")),
        Quorum = settings.GetProperty("quorum").GetInt32(),
        DownAfterMs = settings.GetProperty("down-after-milliseconds").GetInt64(),
        FailoverTimeoutMs = settings.GetProperty("failover-timeout").GetInt64(),
        ParallelSyncs = settings.GetProperty("parallel-syncs").GetInt32(),
        AuthUser = settings.GetProperty("auth-user").GetString(),
        AuthPassword = settings.GetProperty("auth-pass").GetString(),
        IsPasswordFromFile = settings.TryGetProperty("password-from-file", out var fromFile) && fromFile.GetBoolean(),
        ConfiguredPasswordMark = settings.TryGetProperty("configured-password", out var mark) ? mark.GetString() : null,
        NotificationScript = settings.GetProperty("notification-script").GetString(),
        ClientReconfigScript = settings.GetProperty("client-reconfig-script").GetString(),
        MasterRebootDownAfterMs = settings.GetProperty("master-reboot-down-after-period").GetInt64(),
        TrustHardEvidence = settings.GetProperty("trust-hard-evidence").GetBoolean(),
        CommandNames = ReadCommandNames(settings),
        // State files from earlier versions lack the stuck-after setting.
        StuckAfterMs = settings.TryGetProperty("stuck-after", out var stuckAfter) ? stuckAfter.GetInt64() : MasterSettings.StuckAfterDefaultMs,
    };

    /// <summary>Reads a master's renamed commands from the sentinel's state file. Files written by earlier versions do not have them.</summary>
    private static RenamedCommandNames ReadCommandNames(JsonElement settings)
    {
        var names = RenamedCommandNames.Usual;
        if (settings.TryGetProperty("renamed-commands", out var commands))
        {
            foreach (var command in commands.EnumerateObject())
            {
                names = names.With(command.Name, command.Value.GetString() ?? command.Name);
            }
        }
        return names;
    }

    private static void WriteOptions(Utf8JsonWriter json, SentinelOptions options)
    {
        json.WriteStartObject("options");
        foreach (var (name, value) in options.List())
        {
            json.WriteString(name, value);
        }

        json.WriteEndObject();
    }

    /// <summary>
    /// Reads the sentinel's options from its state file. The file does not contain deny-scripts-reconfig, which is taken from the configuration later.
    /// </summary>
    private static SentinelOptions ReadOptions(JsonElement options)
    {
        var read = new SentinelOptions();
        foreach (var option in options.EnumerateObject())
        {
            read = read.With(option.Name, option.Value.GetString() ?? "") ?? read;
        }

        return read;
    }

    private static void WriteAddress(Utf8JsonWriter json, string? name, HostPort address)
    {
        if (name is null)
        {
            json.WriteStartObject();
        }
        else
        {
            json.WriteStartObject(name);
        }

        json.WriteString("host", address.Host);
        json.WriteNumber("port", address.Port);
        json.WriteEndObject();
    }

    private static HostPort ReadAddress(JsonElement address) => new(Text(address, "host"), address.GetProperty("port").GetInt32());

    private static string Text(JsonElement owner, string name) =>
        owner.GetProperty(name).GetString() ?? throw new FormatException($"The sentinel state has no {name}.");
}
