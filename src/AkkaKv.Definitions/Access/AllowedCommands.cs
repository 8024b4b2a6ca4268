using System.Collections;
using AkkaKv.Definitions.Table;

namespace AkkaKv.Definitions.Access;

/// <summary>The commands that a selector allows: one bit per row of the command table. Some commands are allowed only with certain first arguments.</summary>
internal sealed class AllowedCommands
{
    private readonly CommandTable _table;
    private readonly BitArray _bits;
    private readonly Dictionary<int, List<string>> _firstArguments = [];

    public AllowedCommands(CommandTable table)
    {
        _table = table;
        _bits = new BitArray(table.IdCount);
    }

    private AllowedCommands(AllowedCommands other)
    {
        _table = other._table;
        _bits = new BitArray(other._bits);
        Computed = other.Computed;
        IsAll = other.IsAll;
        IncludesFuture = other.IncludesFuture;
        foreach ((int id, List<string> arguments) in other._firstArguments)
        {
            _firstArguments.Add(id, [.. arguments]);
        }
    }

    /// <summary>Whether every command is allowed, so that the check can be skipped.</summary>
    public bool IsAll { get; private set; }

    /// <summary>Whether the ACL rules began with +@all, so that commands added in later versions are allowed too.</summary>
    public bool IncludesFuture { get; private set; }

    /// <summary>The rules that were computed for these commands, kept until they change, because finding them takes many passes over the table.</summary>
    public ComputedCommandRules? Computed { get; set; }

    public AllowedCommands Clone() => new(this);

    public bool Contains(CommandRow row) => _bits[row.Id];

    /// <summary>The values of a command's first argument for which the ACL rules allow the command, even if it is otherwise forbidden.</summary>
    public IReadOnlyList<string> FirstArguments(CommandRow row) => _firstArguments.TryGetValue(row.Id, out List<string>? arguments) ? arguments : [];

    public void SetAll(bool allowed)
    {
        Computed = null;
        _bits.SetAll(allowed);
        _firstArguments.Clear();
        IsAll = IncludesFuture = allowed;
    }

    /// <summary>Allows or forbids a command with its subcommands.</summary>
    public void Set(CommandRow row, bool allowed)
    {
        SetBit(row, allowed);
        _firstArguments.Remove(row.Id);
        for (int i = 0; i < row.Subcommands.Count; i++)
        {
            SetBit(row.Subcommands[i], allowed);
        }
    }

    /// <summary>Allows or forbids all commands of a category.</summary>
    public void SetCategory(AclCategories category, bool allowed)
    {
        foreach ((CommandRow row, AclCategories categories) in _table.CategorizedRows)
        {
            if ((categories & category) != 0)
            {
                Set(row, allowed);
            }
        }
    }

    /// <summary>Allows a command only when it is called with the given first argument.</summary>
    public void AddFirstArgument(CommandRow row, string argument)
    {
        Computed = null;
        if (!_firstArguments.TryGetValue(row.Id, out List<string>? arguments))
        {
            _firstArguments.Add(row.Id, arguments = []);
        }

        if (!arguments.Contains(argument, StringComparer.OrdinalIgnoreCase))
        {
            arguments.Add(argument);
        }
    }

    private void SetBit(CommandRow row, bool allowed)
    {
        Computed = null;
        _bits[row.Id] = allowed;
        IsAll &= allowed;
    }
}

/// <summary>ACL rules that allow exactly a set of commands, and whether they name a command that Redis 7.0 lacks.</summary>
internal sealed record ComputedCommandRules(string Text, bool NamesLater);
