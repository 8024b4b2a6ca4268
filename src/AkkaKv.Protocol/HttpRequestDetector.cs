using System.Text;

namespace AkkaKv.Protocol;

/// <summary>
/// Detects an HTTP request on a RESP port. Any web page can make a browser send commands in a request's body. Like Redis, all our ports close the connection
/// without a reply at the first line that is specific to HTTP.
/// </summary>
public static class HttpRequestDetector
{
    /// <summary>Whether this command name starts a line that is specific to HTTP.</summary>
    public static bool IsHttpLine(ReadOnlySpan<byte> name) =>
        name.Length is 4 or 5 && (Ascii.EqualsIgnoreCase(name, "post"u8) || Ascii.EqualsIgnoreCase(name, "host:"u8));
}
