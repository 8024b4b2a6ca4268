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
}
