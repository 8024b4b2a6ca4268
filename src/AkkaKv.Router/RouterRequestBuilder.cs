using System.Globalization;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Router;

/// <summary>Builds and reads the requests that the router makes itself. In text, each character stands for one byte.</summary>
internal static class RouterRequestBuilder
{
    public static OwnedRequestArguments Of(params ReadOnlySpan<string> words)
    {
        var arguments = new byte[words.Length][];
        for (var i = 0; i < words.Length; i++)
        {
            arguments[i] = Encoding.Latin1.GetBytes(words[i]);
        }

        return new OwnedRequestArguments(arguments);
    }

    /// <summary>Builds a CLIENT ROUTED request with the given subcommand and arguments.</summary>
    public static OwnedRequestArguments Routed(params ReadOnlySpan<string> words) => Of(["CLIENT", "ROUTED", .. words]);

    /// <summary>Builds a CLIENT ROUTED request that carries another request in its arguments.</summary>
    public static OwnedRequestArguments Routed(string verb, in RequestArguments request) => new([.. Routed(verb).View.ToList(), .. request.ToList()]);

    /// <summary>
    /// Builds the request with which the router logs a connection in as a user that another master authenticated <paramref name="ageMs"/> milliseconds ago.
    /// </summary>
    public static OwnedRequestArguments LogIn(string user, bool hasPassword, long ageMs) =>
        Routed("USER", user, Number(ageMs), hasPassword ? "PASSWORD" : "NOPASS");

    public static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);

    public static string Text(this in RequestArguments request, int index) => Encoding.Latin1.GetString(request[index]);

    public static bool Is(this in RequestArguments request, int index, ReadOnlySpan<byte> word) =>
        index < request.Count && Ascii.EqualsIgnoreCase(request[index], word);
}
