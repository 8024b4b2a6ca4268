using System.Globalization;
using System.Text;

namespace AkkaKv.Persistence.Rdb.Indexes;

/// <summary>The arguments of a request that is being put together.</summary>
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

    /// <summary>Adds a counted list of arguments: their number, then the arguments.</summary>
    public RequestArgumentList AddCounted(List<byte[]> words) => words.Aggregate(Add((ulong)words.Count), (all, word) => all.Add(word));
}
