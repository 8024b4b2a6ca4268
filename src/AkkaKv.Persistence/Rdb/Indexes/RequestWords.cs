using System.Globalization;
using System.Text;

namespace AkkaKv.Persistence.Rdb.Indexes;

/// <summary>The arguments of a request that is being put together.</summary>
internal sealed class RequestWords
{
    public List<byte[]> Words { get; } = [];

    public RequestWords Add(byte[] word)
    {
        Words.Add(word);
        return this;
    }

    public RequestWords Add(string word) => Add(Encoding.ASCII.GetBytes(word));

    public RequestWords Add(ulong number) => Add(number.ToString(CultureInfo.InvariantCulture));

    public RequestWords Add(double number) => Add(number.ToString(CultureInfo.InvariantCulture));

    public RequestWords AddIf(bool condition, params string[] words) => condition ? words.Aggregate(this, (all, word) => all.Add(word)) : this;

    /// <summary>Adds the number of words, and then the words.</summary>
    public RequestWords AddCounted(List<byte[]> words) => words.Aggregate(Add((ulong)words.Count), (all, word) => all.Add(word));
}
