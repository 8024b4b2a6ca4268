using AkkaKv.Platform;

namespace AkkaKv.Definitions.Parameters;

/// <summary>Validates settings that must be a file name without a directory.</summary>
public static class FileNameValidation
{
    /// <summary>Whether the text is a file name without a directory.</summary>
    public static bool IsPlain(string text) =>
        text.Length > 0 && text is not ("." or "..") && text.IndexOfAny(Path.GetInvalidFileNameChars()) < 0
        && (!OperatingSystem.IsWindows() || WindowsNames.IsAllowed(text));
}
