namespace AkkaKv.Keyspace;

/// <summary>
/// How a string value was created, which OBJECT ENCODING cannot derive from its bytes: Redis shows a value that was changed in place as "raw" whatever its
/// length.
/// </summary>
public enum StringEncodingHint : byte
{
    /// <summary>The string was written as a whole, so its encoding is "int", "embstr" or "raw" by its content.</summary>
    Plain = 0,

    /// <summary>The string was changed in place (APPEND, SETRANGE, SETBIT), so its encoding is "raw".</summary>
    Raw = 1,

    /// <summary>
    /// The string was written by a command whose result Redis does not try to store as a number (INCRBYFLOAT), so its encoding is "embstr" or "raw" by its
    /// length.
    /// </summary>
    Text = 2,
}
