namespace AkkaKv.Commands.Search;

/// <summary>
/// Thrown when the data that a query reads was removed or replaced while other requests ran. The request is executed again, with all the checks of a new one.
/// </summary>
internal sealed class QueryRestartException : Exception;
