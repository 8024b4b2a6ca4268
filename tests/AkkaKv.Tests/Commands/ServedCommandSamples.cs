using AkkaKv.Tests.Commands.Samples;

namespace AkkaKv.Tests.Commands;

/// <summary>The type of a reply in RESP2 and RESP3.</summary>
internal enum ReplyShape
{
    /// <summary>The command gets no ordinary reply, because the connection is closed or is taken over for another purpose.</summary>
    None,

    /// <summary>The reply is the simple string OK.</summary>
    Ok,

    /// <summary>The reply is a simple string other than OK.</summary>
    Simple,

    /// <summary>The reply is an integer.</summary>
    Integer,

    /// <summary>An integer in RESP2, a boolean in RESP3.</summary>
    Boolean,

    /// <summary>The reply is a bulk string.</summary>
    Bulk,

    /// <summary>A bulk string in RESP2, verbatim text in RESP3.</summary>
    Text,

    /// <summary>A bulk string in RESP2, a double in RESP3.</summary>
    Double,

    /// <summary>A bulk string in RESP2, an array in RESP3.</summary>
    TextOrArray,

    /// <summary>The reply is a null.</summary>
    Null,

    /// <summary>The reply is an array.</summary>
    Array,

    /// <summary>An array of pairs in RESP2, a map in RESP3.</summary>
    Map,

    /// <summary>An array in RESP2, a set in RESP3.</summary>
    Set,

    /// <summary>An array in RESP2, a push in RESP3.</summary>
    Push,

    /// <summary>The reply is an error, because this server lacks the feature that the command needs.</summary>
    Error,
}

/// <summary>A sample request for a supported command, which the server must be able to execute.</summary>
/// <param name="Row">The command's full name.</param>
/// <param name="Request">The request, its arguments divided by blanks.</param>
/// <param name="Shape">The expected type of the reply.</param>
/// <param name="Before">The requests that must run before the sample request.</param>
internal sealed record CommandSample(string Row, string Request, ReplyShape Shape, params string[] Before)
{
    /// <summary>All setup requests that must be executed before the sample command is tested.</summary>
    public IEnumerable<string> Preparation => ["SET s abc", "SET n 5", "SET t x EX 100", .. Before];
}

/// <summary>
/// A sample request for every supported command. Before each runs, the key <c>s</c> holds "abc", <c>n</c> holds "5", and <c>t</c> holds "x" and expires in 100
/// seconds.
/// </summary>
internal static class ServedCommandSamples
{
    public static readonly CommandSample[] All = [.. BasicTypeCommandSamples.All, .. StreamCommandSamples.All, .. ModuleCommandSamples.All,
        .. ArrayCommandSamples.All, .. ServerCommandSamples.All, .. ClusterCommandSamples.All];
}
