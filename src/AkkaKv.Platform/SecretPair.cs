namespace AkkaKv.Platform;

/// <summary>A secret at one moment.</summary>
/// <param name="Current">The secret to log in with; empty: there is none.</param>
/// <param name="Previous">The secret that is still accepted during a rotation; empty: there is none.</param>
public sealed record SecretPair(string Current, string Previous = "")
{
    /// <summary>No secret.</summary>
    public static SecretPair None { get; } = new("");

    /// <summary>Whether there is a secret.</summary>
    public bool IsSet => Current.Length > 0;

    /// <summary>The distinct secrets that are valid, the current one first. It allocates.</summary>
    public IReadOnlyList<string> Accepted => !IsSet ? [] : Previous.Length == 0 || Previous == Current ? [Current] : [Current, Previous];

    /// <summary>Never shows the secret.</summary>
    public override string ToString() => IsSet ? "(secret)" : "(none)";
}
