using System.Text;

namespace AkkaKv.Search.Schema;

/// <summary>What the errors about definitions and queries have in common.</summary>
internal static class SearchErrors
{
    private const int ShownLengthMax = 128;

    /// <summary>As much of a client's bytes as an error repeats.</summary>
    public static string Show(ReadOnlySpan<byte> text) => Encoding.Latin1.GetString(text[..Math.Min(text.Length, ShownLengthMax)]);

    /// <summary>The refusal of something that Redis has.</summary>
    public static SearchException NotSupported(string what) => new($"{what} is not supported");
}
