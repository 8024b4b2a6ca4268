using AkkaKv.Definitions.Table;

namespace AkkaKv.Engine;

/// <summary>Runs a command: reads its arguments, changes the data, writes the reply.</summary>
public delegate void CommandHandler(CommandContext context);

/// <summary>The handler of each runnable row of <see cref="CommandTable.Default"/>.</summary>
public readonly struct CommandHandlerTable()
{
    private readonly CommandHandler[] _byRowId = new CommandHandler[CommandTable.Default.IdCount];

    /// <summary>Binds handlers to rows by their full names. Throws unless every runnable row, and no other, has exactly one.</summary>
    public void Bind((string Name, CommandHandler Handler)[] handlers)
    {
        var unbound = new Dictionary<string, CommandHandler>(handlers.Length, StringComparer.OrdinalIgnoreCase);
        foreach ((string name, CommandHandler handler) in handlers)
        {
            unbound.Add(name, handler);
        }

        foreach (CommandRow row in CommandTable.Default.RowsAndSubcommands.Where(row => row.IsRunnable))
        {
            _byRowId[row.Id] = unbound.Remove(row.FullName, out CommandHandler? handler)
                ? handler
                : throw new ArgumentException($"The command '{row.FullName}' has no handler.", nameof(handlers));
        }

        if (unbound.Count > 0)
        {
            throw new ArgumentException($"The command table has no runnable row named '{unbound.Keys.First()}'.", nameof(handlers));
        }
    }

    /// <summary>The handler of a runnable row.</summary>
    public CommandHandler this[CommandRow row] => _byRowId[row.Id];
}
