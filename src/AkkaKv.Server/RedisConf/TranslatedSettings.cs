using AkkaKv.Configuration;
using AkkaKv.Settings;

namespace AkkaKv.Server.RedisConf;

/// <summary>
/// The result of translating a Redis configuration: the settings, each with its source line, and the directives that could not be translated.
/// </summary>
internal sealed class TranslatedSettings
{
    private readonly List<string> _notes = [];
    private readonly List<string> _ignoredDirectives = [];
    private readonly Dictionary<string, RedisDirective> _byLocation = new(StringComparer.Ordinal);

    /// <summary>Whether this process will run with the settings, rather than only print them.</summary>
    public bool IsForThisProcess { get; init; }

    /// <summary>The settings that the Redis configuration gives explicitly.</summary>
    public SettingsLayer Layer { get; } = new();

    /// <summary>Redis's defaults, where they differ from ours.</summary>
    public SettingsLayer Defaults { get; } = new();

    /// <summary>Parameters without an effect in AkkaKv, with the values that CONFIG GET shows.</summary>
    public List<(string Name, string Value)> Shown { get; } = [];

    /// <summary>The last dir directive; null if there is none.</summary>
    public RedisDirective? Directory { get; set; }

    /// <summary>The daemonize and pidfile directives, which say how the process runs.</summary>
    public ProcessDirectives Process { get; } = new();

    /// <summary>The errors for configuration lines that would also prevent Redis from starting.</summary>
    public List<RedisConfException> Errors { get; } = [];

    /// <summary>Warnings for the operator, one per line.</summary>
    public IEnumerable<string> Notes => _ignoredDirectives.Count == 0
        ? _notes
        : [.. _notes, $"left out, because they have no effect in AkkaKv: {string.Join(", ", _ignoredDirectives.Distinct())}"];

    /// <summary>Adds a setting.</summary>
    public void Set(string path, string text, RedisDirective from)
    {
        Layer.Set(path, new SettingEntry(text), new SettingSource(from.Location));
        _byLocation[from.Location] = from;
    }

    /// <summary>Adds a setting that is a list.</summary>
    public void SetList(string path, IReadOnlyList<string> items, string? from) =>
        Layer.Set(path, new SettingEntry(string.Join(',', items), items), new SettingSource(from));

    /// <summary>Sets a setting's default to the value that Redis uses by default.</summary>
    public void SetDefault(string path, string text, IReadOnlyList<string>? items = null) =>
        Defaults.Set(path, new SettingEntry(text, items), new SettingSource("Redis's default"));

    /// <summary>Records an error that prevents the start.</summary>
    public void Refuse(RedisDirective directive, string reason) => Errors.Add(new RedisConfException(directive, reason));

    /// <summary>
    /// Reports a redis.conf directive that needs an unsupported feature. It is an error if this process is being started with that configuration, and otherwise
    /// a warning.
    /// </summary>
    public void ReportUnsupported(RedisDirective directive, string reason)
    {
        if (IsForThisProcess)
        {
            Refuse(directive, reason);
        }
        else
        {
            Note(directive, reason);
        }
    }

    /// <summary>Records a warning that a directive is ignored, with the consequence for the operator.</summary>
    public void Note(RedisDirective directive, string consequence) => _notes.Add($"{directive.Location}: {directive.Name}: {consequence}");

    /// <summary>Records an ignored directive, which only concerns how Redis's own process runs.</summary>
    public void LeaveOut(RedisDirective directive)
    {
        if (!IsForThisProcess || directive.Name is not ("daemonize" or "pidfile" or "supervised"))
        {
            _ignoredDirectives.Add(directive.Name);
        }
    }

    /// <summary>Finds the redis.conf directive whose file:line location is at the start of an error message; null if there is none.</summary>
    public RedisDirective? Find(string problem) =>
        _byLocation.FirstOrDefault(place => problem.StartsWith(place.Key + ": ", StringComparison.Ordinal)).Value;
}

/// <summary>The redis.conf directives that control how the server process runs: <c>daemonize</c> and <c>pidfile</c>.</summary>
internal sealed class ProcessDirectives
{
    /// <summary>daemonize: whether the process runs in the background.</summary>
    public bool IsDaemon { get; set; }

    /// <summary>pidfile; null if there is none.</summary>
    public string? PidFile { get; set; }
}
