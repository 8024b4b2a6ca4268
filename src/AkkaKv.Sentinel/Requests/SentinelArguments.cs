using System.Globalization;
using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Sentinel.Requests;

/// <summary>
/// The arguments of a request to the sentinel's RESP port, as strings. They are copied out of the receive buffer because they are passed between actors; such
/// requests are small and rare.
/// </summary>
public sealed class SentinelArguments
{
    private readonly string[] _items;

    /// <summary>Copies a request's arguments out of the input buffer.</summary>
    public SentinelArguments(in RequestArguments request)
    {
        _items = new string[request.Count];
        for (var index = 0; index < _items.Length; index++)
        {
            _items[index] = Encoding.UTF8.GetString(request[index]);
        }
    }

    /// <summary>Creates a request from its arguments.</summary>
    public SentinelArguments(params string[] items) => _items = items;

    /// <summary>The request's argument at the given index, which may be an index from the end such as <c>^1</c>.</summary>
    public string this[Index index] => _items[index];

    /// <summary>The number of arguments, including the command's name.</summary>
    public int Count => _items.Length;

    /// <summary>The request's argument at an index; 0 is the command's name.</summary>
    public string this[int index] => _items[index];

    /// <summary>The request's arguments from the given index on.</summary>
    public ReadOnlySpan<string> From(int index) => _items.AsSpan(index);

    /// <summary>The request as bytes, for the command handlers shared with data nodes.</summary>
    public RequestArguments ToBytes() => new OwnedRequestArguments(Array.ConvertAll(_items, Encoding.UTF8.GetBytes)).View;

    /// <summary>Whether the argument at an index equals the word, ignoring case.</summary>
    public bool Is(int index, string word) => _items[index].Equals(word, StringComparison.OrdinalIgnoreCase);

    /// <summary>Parses an argument as an integer by Redis's rules; returns false if it is not one.</summary>
    public bool TryNumber(int index, out long number) => TryParse(_items[index], out number);

    /// <summary>Parses an integer that has no plus sign, spaces or leading zeros; a leading minus is allowed.</summary>
    public static bool TryParse(string text, out long number) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number)
        && number.ToString(CultureInfo.InvariantCulture) == text;

    /// <summary>Whether the request has as many arguments (SENTINEL included) as the subcommand needs, with or without its optional final keyword.</summary>
    public bool Fits(SentinelSubcommand row) => row.Arity < 0
        ? Count >= -row.Arity
        : Count == row.Arity || (Count == row.Arity + 1 && this[row.Arity].Equals(row.LastWord, StringComparison.OrdinalIgnoreCase));
}
