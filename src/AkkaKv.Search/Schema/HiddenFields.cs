using System.Text;

namespace AkkaKv.Search.Schema;

/// <summary>The fields with a document's score, language and payload. As in Redis, a reply with the whole document leaves them out.</summary>
public sealed class HiddenFields(IndexDefinition index)
{
    private readonly byte[][] _names =
        [.. new[] { index.ScoreField, index.LanguageField, index.PayloadField }.OfType<string>().Select(Encoding.Latin1.GetBytes)];

    /// <summary>Whether a field is one of them.</summary>
    public bool Has(ReadOnlySpan<byte> name)
    {
        foreach (byte[] hidden in _names)
        {
            if (name.SequenceEqual(hidden))
            {
                return true;
            }
        }

        return false;
    }
}
