using AkkaKv.Configuration;
using AkkaKv.Settings;

namespace AkkaKv.Server.RedisConf;

/// <summary>What came out of a configuration of Redis's: settings, each with the line that it is from, and what could not become one.</summary>
internal sealed class TranslatedSettings
{
    private readonly List<string> _notes = [];
    private readonly List<string> _meaningless = [];
    private readonly Dictionary<string, RedisDirective> _places = new(StringComparer.Ordinal);

    /// <summary>Whether this process is to run as the configuration says; else it is only written down.</summary>
    public bool IsForThisProcess { get; init; }

    /// <summary>The settings that were given.</summary>
    public SettingsLayer Layer { get; } = new();

    /// <summary>What holds in Redis without a word about it, and not here.</summary>
    public SettingsLayer Defaults { get; } = new();

    /// <summary>Parameters that nothing here obeys, with the values that CONFIG GET shows.</summary>
    public List<(string Name, string Value)> Shown { get; } = [];

    /// <summary>The last line that says where the files are; null without one.</summary>
    public RedisDirective? Directory { get; set; }

    /// <summary>How the process is to run.</summary>
    public ProcessDirectives Process { get; } = new();

    /// <summary>The lines with which Redis would not start.</summary>
    public List<RedisConfException> Errors { get; } = [];

    /// <summary>What an operator must know, a line each.</summary>
    public IEnumerable<string> Notes => _meaningless.Count == 0
        ? _notes
        : [.. _notes, $"left out, because they mean nothing here: {string.Join(", ", _meaningless.Distinct())}"];

    /// <summary>Adds a setting.</summary>
    public void Set(string path, string text, RedisDirective from)
    {
        Layer.Set(path, new SettingEntry(text), new SettingSource(from.Place));
        _places[from.Place] = from;
    }

    /// <summary>Adds a setting that is a list.</summary>
    public void SetList(string path, IReadOnlyList<string> items, string? from) =>
        Layer.Set(path, new SettingEntry(string.Join(',', items), items), new SettingSource(from));

    /// <summary>Adds one of Redis's defaults.</summary>
    public void SetDefault(string path, string text, IReadOnlyList<string>? items = null) => Defaults.Set(path, new SettingEntry(text, items), new SettingSource("Redis's default"));

    /// <summary>A directive with which Redis would not start.</summary>
    public void Refuse(RedisDirective directive, string reason) => Errors.Add(new RedisConfException(directive, reason));

    /// <summary>A directive asks for what is not here: no process starts without it in silence, and who has the file translated is told.</summary>
    public void Miss(RedisDirective directive, string reason)
    {
        if (IsForThisProcess)
            Refuse(directive, reason);
        else
            Note(directive, reason);
    }

    /// <summary>A directive is left out, with a consequence that the operator must know.</summary>
    public void Note(RedisDirective directive, string consequence) => _notes.Add($"{directive.Place}: {directive.Name}: {consequence}");

    /// <summary>The directive is about how Redis's own process runs.</summary>
    public void LeaveOut(RedisDirective directive)
    {
        if (!IsForThisProcess || directive.Name is not ("daemonize" or "pidfile" or "supervised"))
            _meaningless.Add(directive.Name);
    }

    /// <summary>The directive that a problem with the settings is about, which begins with its place; null if it is about none.</summary>
    public RedisDirective? Find(string problem) =>
        _places.FirstOrDefault(place => problem.StartsWith(place.Key + ": ", StringComparison.Ordinal)).Value;
}

/// <summary>What directives say about the process itself.</summary>
internal sealed class ProcessDirectives
{
    /// <summary>daemonize: it goes on in the background.</summary>
    public bool IsDaemon { get; set; }

    /// <summary>pidfile; null if there is none.</summary>
    public string? PidFile { get; set; }
}
