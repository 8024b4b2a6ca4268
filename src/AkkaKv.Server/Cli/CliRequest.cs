using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Server.Cli;

/// <summary>A command that the user has given.</summary>
/// <param name="words">The command's name and its arguments; at least one.</param>
internal sealed class CliRequest(byte[][] words)
{
    private const int KeywordLengthMax = 64;

    public byte[][] Words => words;

    /// <summary>The command's name in lower case.</summary>
    public string Name { get; } = ToKeyword(words[0]);

    public bool Subscribes => Name is "subscribe" or "psubscribe" or "ssubscribe";

    public bool Unsubscribes => Name is "unsubscribe" or "punsubscribe" or "sunsubscribe";

    /// <summary>Whether the reply is a text for people, which redis-cli prints as it is in every format.</summary>
    public bool AsksForText => (Name, KeywordAt(1)) is ("info" or "lolwut", _)
        or ("client", "list" or "info")
        or ("cluster", "nodes" or "info")
        or ("memory", "doctor" or "malloc-stats")
        or ("latency", "doctor" or "graph")
        or ("debug", "htstats" or "htstats-key" or "client-eviction");

    public static CliRequest Of(params string[] words) => new([.. words.Select(Encoding.UTF8.GetBytes)]);

    /// <summary>The word at an index in lower case; empty if there is none.</summary>
    public string KeywordAt(int index) => index < words.Length ? ToKeyword(words[index]) : "";

    /// <summary>The AUTH command that logs in as this request does; null if the request does not log in.</summary>
    public CliRequest? FindLogin()
    {
        for (var i = 2; Name == "hello" && i + 2 < words.Length; i += 2)
        {
            if (KeywordAt(i) == "auth")
            {
                return new CliRequest(words[i..(i + 3)]);
            }
        }

        return Name == "auth" ? this : null;
    }

    public OutputBuffer Encode()
    {
        var output = new OutputBuffer();
        RequestWriter.WriteHeader(output, words.Length);
        foreach (var word in words)
        {
            RequestWriter.WriteArgument(output, word);
        }

        return output;
    }

    private static string ToKeyword(byte[] word) => word.Length > KeywordLengthMax ? "" : Encoding.Latin1.GetString(word).ToLowerInvariant();
}
