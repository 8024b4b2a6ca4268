using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Requests;

/// <summary>SENTINEL SET: applies a master's options in order. As in Redis, options before an invalid one stay set.</summary>
/// <remarks>The options that name notification or reconfiguration scripts are validated earlier, by <see cref="ScriptSettingValidator"/>.</remarks>
internal static class SentinelSetCommand
{
    public static void Set(MasterMonitor monitor, long now, SentinelArguments request, ReplyWriter reply, SentinelOutbox outbox)
    {
        for (var index = 3; index < request.Count;)
        {
            var option = request[index].ToLowerInvariant();
            var values = option == "rename-command" ? 2 : 1;
            if (index + values >= request.Count || !IsKnown(option))
            {
                reply.Error($"ERR Unknown option or number of arguments for SENTINEL SET '{request[index]}'");
                return;
            }
            var value = request[index + 1];
            var changed = option == "rename-command" ? Rename(monitor.Settings, value, request[index + 2]) : Change(monitor.Settings, option, value);
            if (changed is null)
            {
                reply.Error($"ERR Invalid argument '{(value.Length > 0 || values == 1 ? value : request[index + 2])}' for SENTINEL SET '{request[index]}'");
                return;
            }
            var shown = option switch
            {
                "auth-pass" or "auth-user" => "******",
                "rename-command" => $"{value} {request[index + 2]}",
                _ => value,
            };
            monitor.Step(now, new SettingsChanged(changed, option, shown), outbox);
            index += 1 + values;
        }
        reply.Ok();
    }

    private static bool IsKnown(string option) => option is "down-after-milliseconds" or "failover-timeout" or "parallel-syncs"
        or "quorum" or "auth-pass" or "auth-user" or "master-reboot-down-after-period" or "primary-reboot-down-after-period" or "rename-command"
        or "notification-script" or "client-reconfig-script";

    private static MasterSettings? Rename(MasterSettings settings, string command, string name) =>
        command.Length == 0 || name.Length == 0 ? null : settings with { CommandNames = settings.CommandNames.With(command, name) };

    private static MasterSettings? Change(MasterSettings settings, string option, string value)
    {
        var text = value.Length > 0 ? value : null;
        switch (option)
        {
            case "auth-pass":
                return settings with { AuthPassword = text, FallbackPassword = "", IsPasswordFromFile = false };
            case "auth-user":
                return settings with { AuthUser = text };
            case "notification-script":
                return settings with { NotificationScript = text };
            case "client-reconfig-script":
                return settings with { ClientReconfigScript = text };
        }
        if (!SentinelArguments.TryParse(value, out var number))
        {
            return null;
        }

        if (option is "master-reboot-down-after-period" or "primary-reboot-down-after-period")
        {
            return number < 0 ? null : settings with { MasterRebootDownAfterMs = number };
        }

        if (number <= 0)
        {
            return null;
        }

        return option switch
        {
            "down-after-milliseconds" => settings with { DownAfterMs = number },
            "failover-timeout" => settings with { FailoverTimeoutMs = number },
            "parallel-syncs" when number <= int.MaxValue => settings with { ParallelSyncs = (int)number },
            "quorum" when number <= int.MaxValue => settings with { Quorum = (int)number },
            _ => null,
        };
    }
}
