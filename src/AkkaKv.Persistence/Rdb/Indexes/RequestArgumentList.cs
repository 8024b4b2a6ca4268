using System.Globalization;
using System.Text;

namespace AkkaKv.Persistence.Rdb.Indexes;

/// <summary>A builder for the argument list of a Redis command.</summary>
internal sealed class RequestArgumentList
{
    public List<byte[]> Words { get; } = [];

    public RequestArgumentList Add(byte[] word)
    {
        Words.Add(word);
        return this;
    }

    public RequestArgumentList Add(string word) => Add(Encoding.ASCII.GetBytes(word));

    public RequestArgumentList Add(ulong number) => Add(number.ToString(CultureInfo.InvariantCulture));

    public RequestArgumentList Add(double number) => Add(number.ToString(CultureInfo.InvariantCulture));

    public RequestArgumentList AddIf(bool condition, params string[] words) => condition ? words.Aggregate(this, (all, word) => all.Add(word)) : this;

    /// <summary>Appends the number of the given arguments, followed by the arguments themselves.</summary>
    public RequestArgumentList AddCounted(List<byte[]> words) => words.Aggregate(Add((ulong)words.Count), (all, word) => all.Add(word));
}
