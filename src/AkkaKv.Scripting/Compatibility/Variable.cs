namespace AkkaKv.Scripting.Compatibility;

/// <summary>A local variable of a script.</summary>
internal sealed class Variable(string name)
{
    public string Name { get; } = name;

    /// <summary>
    /// Whether the script assigns it a function literal or a table constructor. A call through it then most likely reaches the script's own function, not a
    /// library's.
    /// </summary>
    public bool IsDefinedByScript { get; set; }
}
