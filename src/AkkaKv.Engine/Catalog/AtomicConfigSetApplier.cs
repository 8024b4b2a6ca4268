using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Eviction;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Catalog;

/// <summary>Why a parameter cannot be set.</summary>
/// <param name="Name">The parameter's name, as the client spelled it.</param>
/// <param name="Reason">Redis's error text; null if there is no such parameter.</param>
public sealed record ConfigSetError(string Name, string? Reason);

/// <summary>Applies a CONFIG SET atomically: all parameters or none. Effects that depend on several parameters run once, at the end.</summary>
internal sealed class AtomicConfigSetApplier(
    ServerSettings settings, IServerControl server, IReplicationControl replication, AccessControl access, RequestsAwaitingDisk diskRequests,
    ConfiguredPasswords configuredPasswords, MaxMemoryEnforcer memoryLimit, CatalogStatus catalog, ShardScope scope, OtherShards otherShards)
{
    /// <summary>Sets the parameters, and rolls all of them back on failure. Returns the problem, or null.</summary>
    /// <param name="values">The names and new values of the parameters to set.</param>
    /// <param name="session">The client that sent CONFIG SET.</param>
    public ConfigSetError? Apply(IReadOnlyList<(string Name, string Value)> values, ClientSession session)
    {
        values = [.. values.Where(value => !IsUnchangedFixedValue(value.Name, value.Value))];
        if (Validate(values, session, out List<ConfigParameter> parameters) is { } invalid)
        {
            return invalid;
        }

        Action[] restore = [.. parameters.Select(parameter => parameter.CaptureUndo(settings))];
        for (int i = 0; i < parameters.Count; i++)
        {
            if (Change(parameters[i], values[i].Value, restore[i]) is { } wrong)
            {
                RollBack(parameters, restore, i);
                return new ConfigSetError(values[i].Name, wrong);
            }
        }

        if (server.EndSettings() is { } problem)
        {
            RollBack(parameters, restore, parameters.Count);
            server.EndSettings();
            return new ConfigSetError(values[^1].Name, problem);
        }

        // The default user's password is set last, because a rollback of requirepass could not restore passwords that ACL SETUSER gave that user.
        if (parameters.Contains(Setting.RequirePass))
        {
            access.SetDefaultPassword(settings.RequirePass);
        }

        if (parameters.Contains(Setting.MaxMemory) || parameters.Contains(Setting.MaxMemoryPolicy))
        {
            memoryLimit.LimitChanged();
        }

        return null;
    }

    /// <summary>
    /// Gives the parameters their values for a moment, and pushes the steps that undo that. Returns them, or none if the CONFIG SET would fail. Only the
    /// effects that can be refused, and are harmless to undo, take place.
    /// </summary>
    public List<ConfigParameter> Try(IReadOnlyList<(string Name, string Value)> values, ClientSession session, Stack<Action> undo)
    {
        values = [.. values.Where(value => !IsUnchangedFixedValue(value.Name, value.Value))];
        if (Validate(values, session, out List<ConfigParameter> parameters) is not null)
        {
            return [];
        }

        int before = undo.Count;
        bool isValid = true;
        undo.Push(() => server.EndSettings());
        for (int i = 0; isValid && i < parameters.Count; i++)
        {
            ConfigParameter parameter = parameters[i];
            bool mayBeRefused = parameter == Setting.MaxClients || parameter.Name.StartsWith("tls-", StringComparison.Ordinal);
            undo.Push(() => _ = mayBeRefused ? server.ApplySetting(parameter) : null);
            undo.Push(parameter.CaptureUndo(settings));
            isValid = (parameter.Change(settings, values[i].Value) ?? diskRequests.Refusal(parameter, settings.Get(Setting.Dir))
                ?? (parameter == Setting.QuorumNodes ? replication.CheckQuorumNodes(settings.Get(Setting.QuorumNodes)) : null)
                ?? (mayBeRefused ? server.ApplySetting(parameter) : null)) is null;
        }

        if (isValid && server.EndSettings() is null)
        {
            return parameters;
        }

        while (undo.Count > before)
        {
            undo.Pop()();
        }

        return [];
    }

    /// <summary>
    /// Sets one parameter to the value that the cluster's catalog has. Returns the problem, or null. The default user's password is left alone.
    /// </summary>
    public string? ApplyOne(ConfigParameter parameter, string value)
    {
        string? problem = Change(parameter, value, parameter.CaptureUndo(settings));
        if (parameter == Setting.MaxMemory || parameter == Setting.MaxMemoryPolicy)
        {
            memoryLimit.LimitChanged();
        }

        return problem;
    }

    /// <summary>Why the cluster cannot take a parameter yet; null if it can.</summary>
    public string? FindLevelRefusal(ConfigParameter parameter) =>
        parameter == Setting.MaxMemoryProtected && catalog.Host is { TakesChanges: true } && replication.FeatureLevel < FeatureLevels.ProtectedKeys
            ? $"protection from eviction needs feature level {FeatureLevels.ProtectedKeys}, because a node of an earlier release would evict the keys"
            : parameter == Setting.Feeds ? FindFeedRefusal() : null;

    private string? FindFeedRefusal() =>
        scope.Cluster is not null && otherShards.Peers is null ? "with shards, a change feed needs a quorum in each"
        : catalog.Host is { TakesChanges: true } && replication.FeatureLevel < FeatureLevels.ChangeFeeds
            ? $"a change feed needs feature level {FeatureLevels.ChangeFeeds}, because a node of an earlier release would leave out changes"
        : null;

    private ConfigSetError? Validate(IReadOnlyList<(string Name, string Value)> values, ClientSession session, out List<ConfigParameter> parameters)
    {
        parameters = new List<ConfigParameter>(values.Count);
        var names = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach ((string name, _) in values)
        {
            if (ConfigTable.Find(name) is not { } parameter)
            {
                return new ConfigSetError(name, null);
            }

            // As in Redis, a parameter may be given under both its old and its new name; the last value wins.
            bool isFixed = parameter.Is(SettingTraits.Fixed);
            if (isFixed || !names.Add(name))
            {
                return new ConfigSetError(name, isFixed ? "can't set immutable config" : "duplicate parameter");
            }

            if (parameter.Is(SettingTraits.Protected) && !settings.ProtectedConfigs.Allows(session))
            {
                return new ConfigSetError(name, "can't set protected config");
            }

            if (configuredPasswords.IsFromFile(parameter))
            {
                return new ConfigSetError(name, "it comes from a password file; change that file, or with akkakv start run akkakv rotate password");
            }

            if (FindLevelRefusal(parameter) is { } tooEarly)
            {
                return new ConfigSetError(name, tooEarly);
            }

            parameters.Add(parameter);
        }

        return null;
    }

    /// <summary>
    /// Whether the request sets bind, port or tls-port to its current value. Unlike Redis, AkkaKv cannot change these at run time, but it accepts a request
    /// that changes nothing.
    /// </summary>
    private bool IsUnchangedFixedValue(string name, string value) =>
        ConfigTable.Find(name) is { Name: "bind" or "port" or "tls-port" } parameter && parameter.Show(settings) == value;

    private string? Change(ConfigParameter parameter, string value, Action restore)
    {
        string directory = settings.Get(Setting.Dir);
        if (parameter.Change(settings, value) is { } wrong)
        {
            return wrong;
        }

        string? refusal = diskRequests.Refusal(parameter, directory) ?? server.ApplySetting(parameter);
        if (refusal is not null)
        {
            restore();
        }

        return refusal;
    }

    private void RollBack(List<ConfigParameter> parameters, Action[] restore, int count)
    {
        for (int i = 0; i < count; i++)
        {
            restore[i]();
            server.ApplySetting(parameters[i]);
        }
    }
}
