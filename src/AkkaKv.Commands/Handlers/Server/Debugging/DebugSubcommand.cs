namespace AkkaKv.Commands.Handlers.Server.Debugging;

/// <summary>A subcommand of DEBUG.</summary>
/// <param name="Name">Its name.</param>
/// <param name="ArgumentsMin">The fewest arguments that must follow the name.</param>
/// <param name="ArgumentsMax">The most arguments that may follow the name.</param>
/// <param name="Run">The handler.</param>
/// <param name="Usage">Its arguments, as DEBUG HELP shows them.</param>
/// <param name="Summary">Its description in DEBUG HELP.</param>
internal sealed record DebugSubcommand(string Name, int ArgumentsMin, int ArgumentsMax, Action<CommandContext> Run, string Usage, string Summary);
