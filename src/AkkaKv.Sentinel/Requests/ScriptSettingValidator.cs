using AkkaKv.Protocol;

namespace AkkaKv.Sentinel.Requests;

/// <summary>
/// Checks script options in SENTINEL SET. Setting a script lets a client run a program, so it is denied unless deny-scripts-reconfig is off. The file must
/// exist and be executable.
/// </summary>
internal static class ScriptSettingValidator
{
    private const string Denied =
        "ERR Reconfiguration of scripts path is denied for security reasons. Check the deny-scripts-reconfig configuration "
        + "directive in your Sentinel configuration";

    /// <summary>Checks whether a SENTINEL SET request may set its script options. If not, writes the error reply and returns false.</summary>
    public static bool Allow(ISentinelCommandHost directory, SentinelArguments request, ReplyWriter reply)
    {
        for (var index = 3; index + 1 < request.Count; index += request.Is(index, "rename-command") ? 3 : 2)
        {
            var isNotification = request.Is(index, "notification-script");
            if (!isNotification && !request.Is(index, "client-reconfig-script"))
            {
                continue;
            }

            if (directory.Options.DenyScriptsReconfig)
            {
                reply.Error(Denied);
                return false;
            }
            var path = request[index + 1];
            if (path.Length > 0 && !directory.CanExecute(path))
            {
                reply.Error($"ERR {(isNotification ? "Notification" : "Client reconfiguration")} script seems non existing or non executable");
                return false;
            }
        }
        return true;
    }
}
