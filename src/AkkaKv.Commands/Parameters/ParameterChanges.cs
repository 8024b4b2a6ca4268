using AkkaKv.Commands.Sessions;

namespace AkkaKv.Commands.Parameters;

/// <summary>Why a parameter cannot be set.</summary>
/// <param name="Name">The parameter, as it was named.</param>
/// <param name="Reason">What is wrong, in Redis's words; null: there is no such parameter.</param>
public sealed record ParameterProblem(string Name, string? Reason);

/// <summary>CONFIG SET of several parameters: all are set or none, and what depends on several is done once, at the end.</summary>
internal static class ParameterChanges
{
    /// <summary>Sets them; what was set before a failure is taken back. Returns what is wrong, or null.</summary>
    /// <param name="engine">Whose they are.</param>
    /// <param name="values">The parameters.</param>
    /// <param name="session">Who sets them.</param>
    public static ParameterProblem? Apply(CommandEngine engine, IReadOnlyList<(string Name, string Value)> values, ClientSession session)
    {
        values = [.. values.Where(value => !IsSettledAnyway(engine, value.Name, value.Value))];
        var parameters = new List<ConfigParameter>(values.Count);
        var names = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach ((string name, _) in values)
        {
            if (ConfigTable.Find(name) is not { } parameter)
            {
                return new ParameterProblem(name, null);
            }

            // The old and the new name of one parameter may stand together, as in Redis: the last one holds.
            bool isFixed = parameter.Is(SettingTraits.Fixed);
            if (isFixed || !names.Add(name))
            {
                return new ParameterProblem(name, isFixed ? "can't set immutable config" : "duplicate parameter");
            }

            if (parameter.Is(SettingTraits.Protected) && !engine.Settings.ProtectedConfigs.Allows(session))
            {
                return new ParameterProblem(name, "can't set protected config");
            }

            if (engine.Definitions.Passwords.IsFromFile(parameter))
            {
                return new ParameterProblem(name, "it comes from a password file; change that file");
            }

            parameters.Add(parameter);
        }

        Action[] restore = [.. parameters.Select(parameter => parameter.Remember(engine.Settings))];
        for (int i = 0; i < parameters.Count; i++)
        {
            if (Change(engine, parameters[i], values[i].Value, restore[i]) is { } wrong)
            {
                TakeBack(engine, parameters, restore, i);
                return new ParameterProblem(values[i].Name, wrong);
            }
        }

        if (engine.Server.EndSettings() is { } problem)
        {
            TakeBack(engine, parameters, restore, parameters.Count);
            engine.Server.EndSettings();
            return new ParameterProblem(values[^1].Name, problem);
        }

        // Not before: what the default user had, passwords of ACL SETUSER among it, could not be taken back by the parameter's old value.
        if (parameters.Contains(Setting.RequirePass))
        {
            engine.Access.SetDefaultPassword(engine.Settings.RequirePass);
        }

        if (parameters.Contains(Setting.MaxMemory) || parameters.Contains(Setting.MaxMemoryPolicy))
        {
            engine.MemoryLimit.LimitChanged();
        }

        return null;
    }

    /// <summary>Whether it is a parameter that only Redis can change at run time, and the value is the one that is in force.</summary>
    private static bool IsSettledAnyway(CommandEngine engine, string name, string value) =>
        ConfigTable.Find(name) is { Name: "bind" or "port" or "tls-port" } parameter && parameter.Show(engine.Settings) == value;

    private static string? Change(CommandEngine engine, ConfigParameter parameter, string value, Action restore)
    {
        if (parameter.Change(engine.Settings, value) is { } wrong)
        {
            return wrong;
        }

        string? refusal = engine.Server.ApplySetting(parameter);
        if (refusal is not null)
        {
            restore();
        }

        return refusal;
    }

    private static void TakeBack(CommandEngine engine, List<ConfigParameter> parameters, Action[] restore, int count)
    {
        for (int i = 0; i < count; i++)
        {
            restore[i]();
            engine.Server.ApplySetting(parameters[i]);
        }
    }
}
