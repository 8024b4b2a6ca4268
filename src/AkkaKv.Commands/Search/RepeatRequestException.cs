namespace AkkaKv.Commands.Search;

/// <summary>What a query reads has gone while other requests ran. Its request is executed anew, through all the checks that a new one passes.</summary>
internal sealed class RepeatRequestException : Exception;
