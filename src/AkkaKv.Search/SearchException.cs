using AkkaKv.Protocol;

namespace AkkaKv.Search;

/// <summary>A request that cannot be served. The message is the whole error reply, with one character for each byte.</summary>
public sealed class SearchException(string message) : Exception(message)
{
    /// <summary>What a router may conclude from the error.</summary>
    public ErrorKind Kind { get; init; }
}
