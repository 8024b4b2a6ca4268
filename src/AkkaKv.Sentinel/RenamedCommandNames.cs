namespace AkkaKv.Sentinel;

/// <summary>
/// The names of commands that the watched instances have renamed (Redis's rename-command). Immutable and compared by content. <see cref="ToString"/> hides the
/// names, which are often secret.
/// </summary>
public sealed class RenamedCommandNames : IEquatable<RenamedCommandNames>
{
    private readonly SortedDictionary<string, string> _names = new(StringComparer.OrdinalIgnoreCase);

    private RenamedCommandNames()
    {
    }

    /// <summary>The default, in which no command is renamed.</summary>
    public static RenamedCommandNames Usual { get; } = new();

    /// <summary>The renamed commands as pairs of original name and new name, sorted by original name.</summary>
    public IEnumerable<KeyValuePair<string, string>> Renamed => _names;

    /// <summary>Returns the name under which the monitored servers know a command, which differs from the original if they have renamed it.</summary>
    public string Of(string command) => _names.Count == 0 ? command : _names.GetValueOrDefault(command, command);

    /// <summary>A copy with one command renamed. Renaming a command to itself restores its usual name.</summary>
    public RenamedCommandNames With(string command, string name)
    {
        var changed = new RenamedCommandNames();
        foreach (var (known, knownName) in _names)
        {
            changed._names[known] = knownName;
        }

        if (command.Equals(name, StringComparison.OrdinalIgnoreCase))
        {
            changed._names.Remove(command);
        }
        else
        {
            changed._names[command] = name;
        }

        return changed;
    }

    /// <inheritdoc/>
    public bool Equals(RenamedCommandNames? other) => other is not null && _names.SequenceEqual(other._names);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as RenamedCommandNames);

    /// <inheritdoc/>
    public override int GetHashCode() => _names.Count;

    /// <inheritdoc/>
    public override string ToString() => $"{_names.Count} renamed";
}
