namespace AkkaKv.Platform;

/// <summary>The current and the previous value of a rotating secret.</summary>
/// <param name="Current">The secret to log in with; empty: there is none.</param>
/// <param name="Previous">The secret that is still accepted during a rotation; empty: there is none.</param>
public sealed record CurrentAndPreviousSecret(string Current, string Previous = "")
{
    /// <summary>The value that stands for no secret being set.</summary>
    public static CurrentAndPreviousSecret None { get; } = new("");

    /// <summary>Whether a current secret is set.</summary>
    public bool IsSet => Current.Length > 0;

    /// <summary>The distinct secrets that are valid, the current secret first. Each read allocates a list.</summary>
    public IReadOnlyList<string> Accepted => !IsSet ? [] : Previous.Length == 0 || Previous == Current ? [Current] : [Current, Previous];

    /// <summary>Returns a placeholder text that never shows the secret.</summary>
    public override string ToString() => IsSet ? "(secret)" : "(none)";
}
