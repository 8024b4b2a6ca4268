namespace AkkaKv.Commands.Handlers.Server.Debugging;

/// <summary>A subcommand of DEBUG.</summary>
/// <param name="Name">The DEBUG subcommand's name.</param>
/// <param name="ArgumentsMin">The fewest arguments that must follow the name.</param>
/// <param name="ArgumentsMax">The most arguments that may follow the name.</param>
/// <param name="Run">The handler that runs the subcommand.</param>
/// <param name="Usage">The subcommand's arguments, as DEBUG HELP shows them.</param>
/// <param name="Summary">The subcommand's description in DEBUG HELP.</param>
internal sealed record DebugSubcommand(string Name, int ArgumentsMin, int ArgumentsMax, Action<CommandContext> Run, string Usage, string Summary);
