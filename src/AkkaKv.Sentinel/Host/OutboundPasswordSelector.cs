using AkkaKv.Definitions.Access;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Requests;
using AkkaKv.Sentinel.State;
using AkkaKv.Settings;

namespace AkkaKv.Sentinel.Host;

/// <summary>Chooses between the configured and the saved passwords that a sentinel uses for outgoing connections.</summary>
internal sealed class OutboundPasswordSelector(NodeSettings settings)
{
    /// <summary>The configured login for a master and its replicas.</summary>
    public ConfiguredMasterCredentials ForMaster(string name)
    {
        var declared = settings.Sentinel.Masters.FirstOrDefault(master => master.Name == name);
        var master = declared ?? settings.Sentinel.MasterDefaults;
        return new ConfiguredMasterCredentials(master.User.Length > 0 ? master.User : null, master.Password.Value, settings.IsFromFile(master.Password),
            IsOnlyDefault: declared is null && !settings.HasShards);
    }

    /// <summary>The login for Redis Sentinel peers. As in Redis, a sentinel uses its own password if no other is given.</summary>
    public Credentials ForPeers(SentinelOptions options)
    {
        if (options.SentinelPassword.Length > 0)
        {
            return new Credentials(options.SentinelUser, new CurrentAndPreviousSecret(options.SentinelPassword));
        }

        return settings.IsFromFile(settings.Sentinel.PeerPassword)
            ? new Credentials(options.SentinelUser, settings.Sentinel.PeerPassword.Value)
            : new Credentials("", settings.Sentinel.Password.Value);
    }

    /// <summary>
    /// The configured value for the <c>sentinel-pass</c> option. It is empty if the password comes from a secret file, because options are saved in the
    /// sentinel's state file.
    /// </summary>
    public string PeerOption => settings.IsFromFile(settings.Sentinel.PeerPassword) ? "" : settings.Sentinel.PeerPassword.Current;

    /// <summary>Returns the sentinel's state with outdated passwords replaced by the configured passwords.</summary>
    public SentinelState Refresh(SentinelState state, ILog log)
    {
        var mark = PasswordFingerprint.Of(settings.Sentinel.PeerPassword.Current);
        var isChanged = state.PeerPasswordMark is { } known ? mark.Length > 0 && mark != known : settings.IsFromFile(settings.Sentinel.PeerPassword);
        if (isChanged && state.Options is { } options && options.SentinelPassword != PeerOption)
        {
            log.Info("akkakv.sentinel.peer-password was changed in the configuration, and replaces the remembered one");
            state = state with { Options = options with { SentinelPassword = PeerOption } };
        }

        return state with { PeerPasswordMark = mark, Masters = [.. state.Masters.Select(master => Refresh(master, log))] };
    }

    private PersistedMasterState Refresh(PersistedMasterState master, ILog log)
    {
        if (master.RunTimeSettings is not { } remembered)
        {
            return master;
        }

        var current = ForMaster(master.Name).ApplyTo(remembered);
        if (!remembered.IsPasswordFromFile && current.AuthPassword != remembered.AuthPassword)
        {
            log.Info("The password for the master {0} was changed in the configuration, and replaces the remembered one", master.Name);
        }

        return master with { RunTimeSettings = current };
    }
}
