namespace AkkaKv.Engine.Clients;

/// <summary>
/// Client libraries that resend a request when the connection closes before the reply. Some also close their connections as soon as a sentinel announces a new
/// master, so a request in progress is executed twice.
/// </summary>
internal static class RetryingClientLibraries
{
    private static readonly string[] _names = ["node-redis", "ioredis", "go-redis", "lettuce", "redisson"];

    /// <summary>Whether a client library, named as in CLIENT SETINFO with or without a suffix, is known to resend requests after a lost connection.</summary>
    public static bool Has(string libraryName)
    {
        foreach (string name in _names)
        {
            if (libraryName.StartsWith(name, StringComparison.OrdinalIgnoreCase)
                && (libraryName.Length == name.Length || libraryName[name.Length] is '(' or ','))
            {
                return true;
            }
        }

        return false;
    }
}
