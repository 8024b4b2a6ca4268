namespace AkkaKv.Scripting.Compatibility;

/// <summary>The names visible in a function. Error messages use it to call a variable local, upvalue or global.</summary>
internal sealed class LuaFunctionScope(LuaFunctionScope? outer, bool isVariadic)
{
    private readonly List<LuaLocalVariable> _locals = [];
    private readonly List<LuaLocalVariable> _pending = [];

    public LuaFunctionScope? Outer { get; } = outer;

    public bool IsVariadic { get; } = isVariadic;

    /// <summary>The number of loops that enclose the current statement.</summary>
    public int Loops { get; set; }

    /// <summary>The source offset of the function's body, if the function has Lua 5.1's variadic table <c>arg</c>; otherwise -1.</summary>
    public int ArgumentTableAt { get; set; } = -1;

    /// <summary>Whether the Lua function uses its variadic table <c>arg</c>.</summary>
    public bool UsesArgumentTable { get; private set; }

    /// <summary>Whether the Lua function uses <c>...</c>, in which case it has no <c>arg</c> table.</summary>
    public bool UsesDots { get; set; }

    /// <summary>The number of Lua local variables now in scope. Pass it to <see cref="Restore"/> at the end of a block to drop the block's locals.</summary>
    public int Mark => _locals.Count;

    /// <summary>Declares a local variable, which becomes visible with <see cref="Activate"/>.</summary>
    public LuaLocalVariable Declare(string name)
    {
        var variable = new LuaLocalVariable(name);
        _pending.Add(variable);
        return variable;
    }

    public void Activate()
    {
        _locals.AddRange(_pending);
        _pending.Clear();
    }

    /// <summary>Forgets the locals of a block that ends.</summary>
    public void Restore(int mark) => _locals.RemoveRange(mark, _locals.Count - mark);

    /// <summary>Describes a variable for error messages: <c>local 'x'</c>, <c>upvalue 'x'</c>, <c>global 'x'</c>.</summary>
    /// <param name="name">The variable's name.</param>
    /// <param name="variable">The local variable, or null for a global.</param>
    public string Describe(string name, out LuaLocalVariable? variable)
    {
        for (LuaFunctionScope? scope = this; scope is not null; scope = scope.Outer)
        {
            variable = scope._locals.FindLast(local => local.Name == name);
            if (variable is not null)
            {
                if (name == "arg" && scope.ArgumentTableAt >= 0)
                {
                    scope.UsesArgumentTable = true;
                }

                return (scope == this ? "local '" : "upvalue '") + name + "'";
            }
        }

        variable = null;
        return "global '" + name + "'";
    }
}
