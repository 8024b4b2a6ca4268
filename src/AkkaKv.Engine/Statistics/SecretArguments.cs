using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Statistics;

/// <summary>
/// Identifies the arguments of a request that are credentials. MONITOR and the slow log hide those and show all other arguments, as in Redis.
/// </summary>
internal static class SecretArguments
{
    private const int HelloOptionsAt = 2;
    private const int MigrateOptionsAt = 6;

    /// <summary>The text shown instead of a credential.</summary>
    public static ReadOnlySpan<byte> Shown => "(redacted)"u8;

    /// <summary>Whether the argument at <paramref name="index"/> is a credential.</summary>
    public static bool Contain(CommandRow row, in RequestArguments request, int index) => row.FullName switch
    {
        "auth" => index >= 1,
        "acl|setuser" => index >= 2,
        "config|set" => index >= 3 && index % 2 == 1 && ConfigTable.Find(Encoding.Latin1.GetString(request[index - 1]))?.Is(SettingTraits.Password) == true,
        "hello" => FollowsLogin(request, HelloOptionsAt, index),
        "migrate" => FollowsLogin(request, MigrateOptionsAt, index),
        _ => false,
    };

    /// <summary>
    /// Whether an argument of HELLO or MIGRATE is a credential that follows AUTH or AUTH2. The options are parsed from the start, because a client name or a
    /// key could also be the word AUTH.
    /// </summary>
    private static bool FollowsLogin(in RequestArguments request, int optionsAt, int index)
    {
        bool isHello = optionsAt == HelloOptionsAt;
        for (int i = optionsAt; i < index; i++)
        {
            ReadOnlySpan<byte> option = request[i];
            int credentials = Is(option, "auth"u8) ? (isHello ? 2 : 1) : !isHello && Is(option, "auth2"u8) ? 2 : 0;
            if (index <= i + credentials)
            {
                return true;
            }

            if (!isHello && Is(option, "keys"u8))
            {
                return false;
            }

            i += isHello && Is(option, "setname"u8) ? 1 : credentials;
        }

        return false;
    }

    private static bool Is(ReadOnlySpan<byte> argument, ReadOnlySpan<byte> word) => Ascii.EqualsIgnoreCase(argument, word);
}
