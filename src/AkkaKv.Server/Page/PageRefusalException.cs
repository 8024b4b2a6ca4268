namespace AkkaKv.Server.Page;

/// <summary>Ends a request of the page with an HTTP status, and a sentence that the page shows to its user.</summary>
internal sealed class PageRefusalException(int status, string message) : Exception(message)
{
    /// <summary>The HTTP status code.</summary>
    public int Status { get; } = status;
}
