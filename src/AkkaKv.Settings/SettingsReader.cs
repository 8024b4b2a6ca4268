using System.Globalization;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Settings;

/// <summary>One value of the merged configuration: a single text, or a list of texts.</summary>
/// <param name="Text">The value as written; a list's items joined by commas.</param>
/// <param name="Items">The items of a list; null for a single value.</param>
public sealed record SettingEntry(string Text, IReadOnlyList<string>? Items = null)
{
    /// <summary>Whether the value was saved by CONFIG REWRITE.</summary>
    public bool IsRewritten { get; init; }
}

/// <summary>One error in the settings.</summary>
/// <param name="Path">The setting's full path, e.g. <c>akkakv.gateway.port</c>.</param>
/// <param name="Message">The expected and the actual value.</param>
public sealed record SettingsProblem(string Path, string Message);

/// <summary>
/// Reads typed values from flat settings, and collects all errors instead of stopping at the first. An invalid value is reported and replaced by a placeholder,
/// so the caller must not use the result when there are problems. The paths that were read define which settings exist; <see cref="Unknown"/> lists the others.
/// </summary>
public sealed class SettingsReader(IReadOnlyDictionary<string, SettingEntry> entries, IDisk disk) : ISettingSource, ISettingValues
{
    private readonly HashSet<ConfigParameter> _rowsRead = [];
    private readonly HashSet<string> _asked = new(StringComparer.Ordinal);
    private readonly List<SettingsProblem> _problems = [];
    private SettingValues _values = SettingValues.Defaults;

    /// <summary>The disk that holds the files that settings name.</summary>
    public IDisk Disk => disk;

    /// <summary>Reads passwords and their files.</summary>
    internal SecretReader Secrets => field ??= new SecretReader(this);

    /// <summary>The errors found in the settings so far, in the order of reading.</summary>
    public IReadOnlyList<SettingsProblem> Problems => _problems;

    /// <summary>Every setting path that was read so far.</summary>
    public IReadOnlyCollection<string> Asked => _asked;

    /// <summary>The configured setting paths that were never read and are therefore unknown, in sorted order.</summary>
    public IEnumerable<string> Unknown => entries.Keys.Where(path => !_asked.Contains(path)).Order(StringComparer.Ordinal);

    /// <inheritdoc/>
    public T Get<T>(Setting<T> setting)
        where T : notnull
    {
        ReadRow(setting);
        return _values.Get(setting);
    }

    /// <summary>Reads the setting of a CONFIG parameter, unless it was read before.</summary>
    public void ReadRow(ConfigParameter row)
    {
        if (_rowsRead.Add(row))
        {
            _values = row.Read(this, _values);
        }
    }

    /// <summary>
    /// Reads the settings behind the CONFIG parameters in reference.conf order, up to and including <paramref name="last"/>. Calling this is optional: it
    /// affects only the order in which configuration errors are listed.
    /// </summary>
    public void ReadRowsThrough(ConfigParameter last)
    {
        foreach (string path in entries.Keys.TakeWhile(path => path != last.Path).Where(ConfigTable.ByPath.ContainsKey))
        {
            ReadRow(ConfigTable.ByPath[path]);
        }

        ReadRow(last);
    }

    /// <summary>Reads the settings behind all CONFIG parameters that have not been read yet, and returns the values of all parameters.</summary>
    public SettingValues ReadAllRows()
    {
        foreach (ConfigParameter row in ConfigTable.ByPath.Values)
        {
            ReadRow(row);
        }

        return _values;
    }

    /// <summary>Records a configuration error that the caller has found, such as a conflict between several settings.</summary>
    public void Report(string path, string message) => _problems.Add(new SettingsProblem(path, message));

    /// <inheritdoc cref="SettingEntry.IsRewritten"/>
    public bool IsRewritten(string path) => entries.GetValueOrDefault(path)?.IsRewritten == true;

    /// <summary>Reads a text setting, which may be empty.</summary>
    public string Text(string path, string? orElse = null)
    {
        SettingEntry? entry = Find(path, orElse);
        if (entry is { Items: not null })
        {
            Expected(path, "one value", entry);
        }
        else if (OperatingSystem.IsWindows() && entry is not null && NamesFile(path) && WindowsNames.HasControlCharacter(entry.Text))
        {
            Report(path, $@"has a control character, because double quotes make escapes of \t, \n and the like; {WindowsNames.BackslashAdvice}");
        }

        return entry?.Text ?? "";
    }

    /// <summary>Reads a text setting that has no default; null if it is not given.</summary>
    public string? OptionalText(string path)
    {
        _asked.Add(path);
        return entries.ContainsKey(path) ? Text(path) : null;
    }

    /// <summary>Reads a list setting as one comma-separated text.</summary>
    public string ListText(string path) => Find(path, null)?.Text ?? "";

    /// <summary>Reads a text setting that must not be empty.</summary>
    public string RequiredText(string path, string what)
    {
        string text = Text(path);
        if (text.Length == 0 && Find(path, null) is { Items: null } entry)
        {
            Expected(path, what, entry);
        }

        return text;
    }

    /// <summary>
    /// Addresses to listen on, as in Redis's <c>bind</c>: a list, or a text separated by blanks or commas (variables write lists with commas). They are
    /// returned separated by single blanks.
    /// </summary>
    public string Addresses(string path)
    {
        SettingEntry? entry = Find(path, null);
        if (entry is null)
        {
            return "";
        }

        string[] words = string.Join(' ', entry.Items ?? [entry.Text]).Split([' ', '\t', ','], StringSplitOptions.RemoveEmptyEntries);
        if (words.Length == 0 || words.Contains("-"))
        {
            Expected(path, "an address to listen on, or several", entry);
        }

        return string.Join(' ', words);
    }

    /// <summary>
    /// Reads a password from the setting at the given path, or from the file named by the setting of the same name with the suffix <c>-file</c>.
    /// </summary>
    public string Password(string path) => Secrets.Read(path).Current;

    /// <summary>Reads a boolean setting: on/off, yes/no or true/false.</summary>
    public bool Switch(string path, string? orElse = null) =>
        Read(path, orElse, "on or off", static (string text, out bool value) => SettingValueSyntax.TrySwitch(text, out value));

    /// <summary>Reads an integer setting between inclusive limits.</summary>
    public int Whole(string path, int min, int max, string? orElse = null) =>
        Read(path, orElse, $"a whole number from {min} to {max}", (string text, out int value) =>
            int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out value) && value >= min && value <= max);

    /// <summary>Reads a TCP port setting; 0 is allowed only where it means no port, or any free port.</summary>
    public int Port(string path, bool allowZero = false, string? orElse = null) =>
        Read(path, orElse, allowZero ? "a port from 0 to 65535" : "a port from 1 to 65535", (string text, out int value) =>
            int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out value) && value >= (allowZero ? 0 : 1) && value <= 65535);

    /// <summary>Reads a duration setting between inclusive limits.</summary>
    public TimeSpan Duration(string path, TimeSpan min, TimeSpan max, string? orElse = null) =>
        Read(path, orElse, $"{SettingValueSyntax.DurationForms}, from {Show(min)} to {Show(max)}", (string text, out TimeSpan value) =>
            SettingValueSyntax.TryDuration(text, out value) && value >= min && value <= max);

    /// <summary>Reads a size setting in bytes, between inclusive limits.</summary>
    public long Bytes(string path, long min, long max, string? orElse = null) =>
        Read(path, orElse, $"{SettingValueSyntax.BytesForms}, from {min} to {max} bytes", (string text, out long value) =>
            SettingValueSyntax.TryBytes(text, out value) && value >= min && value <= max);

    /// <inheritdoc/>
    public long MemoryLimit(string path) =>
        Read(path, null, $"{SettingValueSyntax.BytesForms}, or a percentage from 1% to 100%", (string text, out long value) =>
        {
            if (!SettingValueSyntax.TryPercentage(text, out decimal percent))
            {
                return SettingValueSyntax.TryBytes(text, out value);
            }

            value = (long)(ContainerMemory.ReadLimitBytes(disk) * percent / 100);
            return true;
        });

    /// <summary>Reads a setting that must be one of the listed words.</summary>
    public T Choice<T>(string path, params (string Word, T Value)[] choices) =>
        Read(path, null, "one of " + string.Join(", ", choices.Select(choice => choice.Word)), (string text, out T value) =>
        {
            foreach ((string word, T meaning) in choices)
            {
                if (word == text)
                {
                    value = meaning;
                    return true;
                }
            }
            value = choices[0].Value;
            return false;
        });

    /// <summary>
    /// The master of a replica, as REPLICAOF accepts it: any host, even an unresolvable one, and any port including 0. Null if the setting is empty.
    /// </summary>
    public HostPort? Master(string path) =>
        Text(path).Length == 0
            ? null
            : Read(path, null, "host:port, or nothing",
                static (string text, out HostPort value) => HostPort.TryParse(text, out value) || HostPort.TryParseMaster(text, out value));

    /// <summary>Reads the memory limit for all clients together, given in bytes or as a percentage of maxmemory.</summary>
    public ClientMemoryLimit ClientMemory(string path) =>
        Read(path, null, $"{SettingValueSyntax.BytesForms}, or a share such as 5%", static (string text, out ClientMemoryLimit value) =>
        {
            if (text.EndsWith('%'))
            {
                return ClientMemoryLimit.Parse(text, out value) is null;
            }

            var isSize = SettingValueSyntax.TryBytes(text, out var bytes);
            value = new ClientMemoryLimit(bytes, 0);
            return isSize;
        });

    /// <summary>Reads a list setting of non-empty texts without repetitions.</summary>
    public IReadOnlyList<string> List(string path, string? orElse = null)
    {
        SettingEntry? entry = Find(path, orElse);
        if (entry is null)
        {
            return [];
        }

        if (entry.Items is null)
        {
            Expected(path, "a list, e.g. [a, b]", entry);
            return [];
        }
        if (entry.Items.Any(item => item.Length == 0) || entry.Items.Distinct().Count() != entry.Items.Count)
        {
            Expected(path, "a list without empty or repeated items", entry);
        }

        return entry.Items;
    }

    /// <summary>Reads a list of <c>host:port</c> addresses, given as a list or as comma-separated text.</summary>
    public IReadOnlyList<HostPort> Endpoints(string path)
    {
        var endpoints = new List<HostPort>();
        var items = Find(path, null) is { Items: null } single
            ? single.Text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            : List(path);
        foreach (string item in items)
        {
            if (HostPort.TryParse(item, out HostPort endpoint))
            {
                endpoints.Add(endpoint);
            }
            else
            {
                Report(path, $"expected a list of host:port, found the item '{item}'");
            }
        }
        return endpoints;
    }

    /// <summary>The names of the objects directly under a path, sorted: <c>Names("akkakv.sentinel.masters")</c>.</summary>
    public IReadOnlyList<string> Names(string path) =>
        [.. entries.Keys
            .Where(key => key.StartsWith(path + ".", StringComparison.Ordinal))
            .Select(key => SettingPath.Split(key[(path.Length + 1)..]))
            .Where(names => names.Length > 1)
            .Select(names => names[0])
            .Distinct().Order(StringComparer.Ordinal)];

    /// <summary>The names of the values directly under a path, sorted.</summary>
    public IReadOnlyList<string> Keys(string path) =>
        [.. entries.Keys
            .Where(key => key.StartsWith(path + ".", StringComparison.Ordinal))
            .Select(key => key[(path.Length + 1)..])
            .Where(rest => !rest.Contains('.'))
            .Order(StringComparer.Ordinal)];

    private static bool NamesFile(string path) => path.Split('.', '-')[^1] is "dir" or "file" or "socket";

    private delegate bool TryRead<T>(string text, out T value);

    private T Read<T>(string path, string? orElse, string expected, TryRead<T> tryRead)
    {
        SettingEntry? entry = Find(path, orElse);
        if (entry is null)
        {
            return default!;
        }

        if (entry.Items is null && tryRead(entry.Text, out T value))
        {
            return value;
        }

        Expected(path, expected, entry);
        return default!;
    }

    private SettingEntry? Find(string path, string? orElse)
    {
        _asked.Add(path);
        if (entries.TryGetValue(path, out SettingEntry? entry) || (orElse is not null && entries.TryGetValue(orElse, out entry)))
        {
            return entry;
        }

        if (_problems.All(problem => problem.Path != path))
        {
            Report(path, "is missing");
        }

        return null;
    }

    private void Expected(string path, string expected, SettingEntry found) => Report(path, SecretSettings.Is(path)
        ? $"expected {expected}"
        : $"expected {expected}, found '{found.Text}'");

    private static string Show(TimeSpan duration) => duration.TotalMilliseconds switch
    {
        < 1000 => $"{duration.TotalMilliseconds:0.###}ms",
        < 60_000 => $"{duration.TotalSeconds:0.###}s",
        < 3600_000 => $"{duration.TotalMinutes:0.###}m",
        < 86400_000 => $"{duration.TotalHours:0.###}h",
        _ => $"{duration.TotalDays:0.###}d",
    };
}
