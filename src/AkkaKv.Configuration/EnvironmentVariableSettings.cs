using System.Collections;
using System.Text.RegularExpressions;
using AkkaKv.Settings;

namespace AkkaKv.Configuration;

/// <summary>
/// Reads settings from environment variables. A variable's name is AKKAKV_ followed by the setting's path in capitals, without the leading <c>akkakv.</c> and
/// with underscores for dots and dashes: <c>akkakv.replication.backlog-size</c> is AKKAKV_REPLICATION_BACKLOG_SIZE. A watched master's settings use
/// AKKAKV_SENTINEL_MASTERS_NAME_KEY, where NAME selects a matching master in the configuration files, or else gives the master's name in lower case.
/// </summary>
internal static partial class EnvironmentVariableSettings
{
    private const string Prefix = "AKKAKV_";
    private const string Masters = "akkakv.sentinel.masters";
    private const string MasterDefaults = "akkakv.sentinel.master-defaults";

    /// <summary>Reads settings from the environment variables that start with AKKAKV_. A variable that matches no setting is reported as an error.</summary>
    /// <param name="environment">The environment variables, as returned by <see cref="Environment.GetEnvironmentVariables()"/>.</param>
    /// <param name="known">The settings defined by reference.conf and the configuration files.</param>
    /// <param name="problems">Receives the errors in the environment variables.</param>
    public static SettingsLayer Read(IDictionary environment, SettingsLayer known, List<string> problems)
    {
        var layer = new SettingsLayer();
        Dictionary<string, string> paths = PathsByVariable(known);
        foreach (DictionaryEntry variable in environment)
        {
            string name = (string)variable.Key, value = (string?)variable.Value ?? "";
            if (!name.StartsWith(Prefix, StringComparison.Ordinal) || IsServiceAddress(name, value))
            {
                continue;
            }

            bool isSetting = paths.TryGetValue(name, out string? path);
            if (!isSetting && ServiceVariable().IsMatch(name))
            {
                continue;
            }

            if (!isSetting && !TryMaster(name, paths, out path))
            {
                problems.Add($"environment {name}: names no setting; akkakv.gateway.port is {VariableOf("akkakv.gateway.port")}");
            }
            else
            {
                layer.Set(path!, LiteralSettingParser.Entry(value, DefaultOf(path!, known)), new SettingSource($"environment {name}"));
            }
        }
        return layer;
    }

    /// <summary>Returns the name of the environment variable for a setting.</summary>
    public static string VariableOf(string path) =>
        Prefix + path["akkakv.".Length..].ToUpperInvariant().Replace("\"", "").Replace('.', '_').Replace('-', '_');

    /// <summary>Returns the default value of a setting, including a watched master's settings.</summary>
    public static SettingEntry? DefaultOf(string path, SettingsLayer known)
    {
        if (known.Settings.TryGetValue(path, out (SettingEntry Entry, SettingSource Source) setting))
        {
            return setting.Entry;
        }

        return path.StartsWith(Masters + ".", StringComparison.Ordinal)
            && known.Settings.TryGetValue(MasterDefaults + path[path.LastIndexOf('.')..], out setting) ? setting.Entry : null;
    }

    private static Dictionary<string, string> PathsByVariable(SettingsLayer known)
    {
        var paths = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (string path in known.Settings.Keys.Where(path => path.StartsWith("akkakv.", StringComparison.Ordinal)))
        {
            paths.TryAdd(VariableOf(path), path);
            // If a configuration file names a master for the sentinel to watch, environment variables may set any of that master's settings, not only those in
            // the file.
            string[] parts = SettingPath.Split(path);
            if (path.StartsWith(Masters + ".", StringComparison.Ordinal) && parts.Length == 5)
            {
                string master = SettingPath.Join(Masters, parts[3]);
                foreach (string key in MasterKeys)
                {
                    paths.TryAdd(VariableOf($"{master}.{key}"), $"{master}.{key}");
                }
            }
            else if (parts is [_, var port, "users", var user, _])
            {
                string passwordFile = $"{SettingPath.Join($"akkakv.{port}.users", user)}.password-file";
                paths.TryAdd(VariableOf(passwordFile), passwordFile);
            }
        }
        foreach (string path in RedisParameters.PathsOfSection.Concat(FormerSettingPaths.All))
        {
            paths.TryAdd(VariableOf(path), path);
        }

        return paths;
    }

    private static readonly string[] MasterKeys =
        ["host", "port", "quorum", "down-after", "failover-timeout", "parallel-syncs", "trust-hard-evidence", "user", "password", "password-file"];

    private static bool TryMaster(string variable, Dictionary<string, string> paths, out string path)
    {
        path = "";
        string prefix = VariableOf(Masters) + "_";
        if (!variable.StartsWith(prefix, StringComparison.Ordinal))
        {
            return false;
        }

        foreach (string key in MasterKeys)
        {
            string suffix = "_" + key.ToUpperInvariant().Replace('-', '_');
            if (!variable.EndsWith(suffix, StringComparison.Ordinal) || variable.Length <= prefix.Length + suffix.Length - 1)
            {
                continue;
            }

            path = $"{Masters}.{variable[prefix.Length..^suffix.Length].ToLowerInvariant()}.{key}";
            paths.TryAdd(variable, path);
            return true;
        }
        return false;
    }

    /// <summary>
    /// Whether an environment variable is a service address set by a container platform, such as AKKAKV_PORT=tcp://10.0.0.1:6379. Only the value can tell: a
    /// service named "akkakv-gateway" yields AKKAKV_GATEWAY_PORT, which is also the name of one of our settings.
    /// </summary>
    private static bool IsServiceAddress(string name, string value) =>
        name.EndsWith("_PORT", StringComparison.Ordinal) && value.Contains("://", StringComparison.Ordinal);

    /// <summary>
    /// Matches the other variables by which container platforms describe a service: AKKAKV_SERVICE_HOST, AKKAKV_SERVICE_PORT_RESP, AKKAKV_PORT_6379_TCP_ADDR.
    /// </summary>
    [GeneratedRegex("_(SERVICE_HOST|SERVICE_PORT(_[A-Z0-9_]+)?|PORT_[0-9]+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)$")]
    private static partial Regex ServiceVariable();
}
