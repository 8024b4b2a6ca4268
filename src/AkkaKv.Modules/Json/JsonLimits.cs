namespace AkkaKv.Modules.Json;

/// <summary>
/// The size and nesting limits of a JSON document. They depend only on the document's content, so a master and its replicas refuse the same writes.
/// </summary>
public static class JsonLimits
{
    /// <summary>The maximum nesting depth of JSON arrays and objects, as in Redis.</summary>
    public const int DepthMax = 128;

    /// <summary>
    /// The maximum <see cref="JsonValue.TextSize"/> of a JSON document. It is limited because a document is saved and migrated as one string, and a string
    /// holds at most 512 MB.
    /// </summary>
    public const long TextSizeMax = 500L * 1024 * 1024;

    /// <summary>The error for a value that is nested too deeply, in Redis's words.</summary>
    public const string TooDeep = "recursion limit exceeded";

    /// <summary>The error for a document that would be too large.</summary>
    public const string TooLarge = "document exceeds the maximum size of 500 MB";
}
