using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Connection;

/// <summary>
/// The state of a router's client in the request that opens its channel: <c>HOME|EXTRA user login-age-ms PASSWORD|NOPASS|NONE [setting]…</c>.
/// </summary>
/// <param name="IsHome">Whether this shard lists the client.</param>
/// <param name="Login">The arguments of CLIENT ROUTED USER; null if the router knows of no login.</param>
/// <param name="Settings">The requests, such as SELECT, with which the client has changed its session. Each travels as its number of words and those.</param>
internal sealed record ChannelSessionState(bool IsHome, OwnedRequestArguments? Login, List<OwnedRequestArguments> Settings)
{
    private const int LoginAt = 1;
    private const int SettingsAt = 4;

    /// <summary>Returns null if the words are malformed.</summary>
    public static ChannelSessionState? Read(in RequestArguments words)
    {
        if (words.Count < SettingsAt)
        {
            return null;
        }

        List<OwnedRequestArguments> settings = [];
        for (int position = SettingsAt; position < words.Count;)
        {
            if (!DecimalNumber.TryParse(words[position++], out long count) || count < 1 || count > words.Count - position)
            {
                return null;
            }

            settings.Add(Copy(words, position, (int)count));
            position += (int)count;
        }

        OwnedRequestArguments? login = words[SettingsAt - 1].SequenceEqual("NONE"u8) ? null : Copy(words, LoginAt, SettingsAt - LoginAt);
        return new ChannelSessionState(words[0].SequenceEqual("HOME"u8), login, settings);
    }

    private static OwnedRequestArguments Copy(in RequestArguments words, int first, int count)
    {
        byte[][] copied = new byte[count][];
        for (int i = 0; i < count; i++)
        {
            copied[i] = words[first + i].ToArray();
        }

        return new OwnedRequestArguments(copied);
    }
}
