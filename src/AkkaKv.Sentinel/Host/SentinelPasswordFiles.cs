using AkkaKv.Definitions.Access;
using AkkaKv.Platform;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Settings;

namespace AkkaKv.Sentinel.Host;

/// <summary>Applies a sentinel's password files to its port and its outgoing logins. Connections that are already logged in stay open.</summary>
internal sealed class SentinelPasswordFiles(
    SentinelIdentityAndSettings profile, WatchedMasters masters, SentinelStateJournal journal, IActorWorkScheduler turns, ILog log)
    : IDisposable
{
    private readonly List<IDisposable> _subscriptions = [];

    /// <summary>Applies the sentinel's password files now, and again whenever one of them changes.</summary>
    public void Start(NodeSettings settings, LocalCommandAccessControl port)
    {
        var sentinel = settings.Sentinel;
        var users = sentinel.UserPasswords.ToDictionary();
        if (settings.IsFromFile(sentinel.Password))
        {
            users.TryAdd("default", sentinel.Password);
        }

        foreach (var (user, secret) in users)
        {
            OnChange(secret, () => port.SetFromFile(user, secret.Value));
            port.SetFromFile(user, secret.Value);
        }

        RotatingSecret[] outgoing = [sentinel.Password, sentinel.PeerPassword, sentinel.MasterDefaults.Password,
            .. sentinel.Masters.Select(master => master.Password)];
        foreach (var secret in outgoing.Where(settings.IsFromFile).Distinct())
        {
            OnChange(secret, RefreshLogins);
        }
    }

    /// <summary>Stops watching the sentinel's password files.</summary>
    public void Dispose() => _subscriptions.ForEach(subscription => subscription.Dispose());

    private void OnChange(RotatingSecret secret, Action apply) => _subscriptions.Add(secret.Subscribe(_ => turns.Post(apply)));

    private void RefreshLogins()
    {
        // The sentinel need not persist passwords that it has just reread from its password files, because it reads those files again at its next start.
        journal.Change(profile.Logins.Refresh(journal.State, log));
        if (journal.State.Options is { } options)
        {
            profile.Options = profile.Options with { SentinelPassword = options.SentinelPassword };
        }

        masters.TellAll(new SentinelIdentityChanged(profile.Identity));
        foreach (var master in masters.Masters)
        {
            masters.Find(master.Name)?.Post(profile.Logins.ForMaster(master.Name));
        }
    }
}
