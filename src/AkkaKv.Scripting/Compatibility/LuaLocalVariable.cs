namespace AkkaKv.Scripting.Compatibility;

/// <summary>A local variable of a script.</summary>
internal sealed class LuaLocalVariable(string name)
{
    public string Name { get; } = name;

    /// <summary>
    /// Whether the script assigns the variable a function literal or a table constructor. A call through the variable then most likely reaches the script's own
    /// function, not a library's.
    /// </summary>
    public bool IsDefinedByScript { get; set; }

    /// <summary>Whether the variable's declaration gives it a string literal.</summary>
    public bool StartsAsString { get; set; }

    /// <summary>Whether a statement assigns to the variable, or to a field of it. That is known only when its whole scope has been parsed.</summary>
    public bool IsAssigned { get; set; }
}
