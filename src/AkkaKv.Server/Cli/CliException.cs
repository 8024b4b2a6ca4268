namespace AkkaKv.Server.Cli;

/// <summary><c>akkakv cli</c> cannot go on with its input. The message is for the user, and holds no secret.</summary>
internal sealed class CliException(string message) : Exception(message);
