using System.Text;

namespace AkkaKv.Search.Schema;

/// <summary>Helpers for errors about definitions and queries.</summary>
internal static class SearchErrors
{
    private const int ShownLengthMax = 128;

    /// <summary>A client's bytes, truncated for quoting in an error.</summary>
    public static string Show(ReadOnlySpan<byte> text) => Encoding.Latin1.GetString(text[..Math.Min(text.Length, ShownLengthMax)]);

    /// <summary>The error for a Redis feature that is not supported.</summary>
    public static SearchException NotSupported(string what) => new($"{what} is not supported");
}
