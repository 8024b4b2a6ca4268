using System.Text;
using AkkaKv.Engine;
using AkkaKv.Engine.Catalog;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.DataNode;

/// <summary>
/// Applies a data node's configured passwords at startup and whenever a password file changes. At startup, a changed password in the configuration replaces the
/// saved ones.
/// </summary>
/// <remarks>
/// CONFIG REWRITE and ACL SAVE save the default user's passwords, which then override <c>gateway.password</c>. To detect a later change of that setting, the
/// node records which password was configured when it saved. This does not apply to a redis.conf, which is read as Redis reads it.
/// </remarks>
internal sealed class NodePasswords(DataNodeContext context, CommandEngine engine) : IDisposable
{
    private const string Password = "akkakv.gateway.password";
    private const string MasterPassword = "akkakv.replication.master-password";
    private const string DefaultUser = "default";

    private readonly StateFile _record = new(context.Machine.Disk, context.Settings.StateDirectory, "password.mark");
    private readonly List<IDisposable> _subscriptions = [];

    private NodeSettings Settings => context.Settings;

    private ConfiguredPasswords Passwords => engine.Definitions.Passwords;

    private bool HasAclFile => engine.Settings.AclFile.Length > 0;

    private bool IsDefaultUserSaved => Settings.Rewritten.Contains($"akkakv.gateway.users.{DefaultUser}.rules");

    /// <summary>
    /// Applies the passwords before the first client is served. Returns whether saved passwords were replaced, in which case <see cref="SaveAgain"/> must be
    /// called.
    /// </summary>
    public bool Start()
    {
        // Record the configured passwords and ACL users, for comparison between nodes. Leave out users from an ACL file or a redis.conf: the server rewrites
        // those files, so they differ between nodes even if no operator edited them.
        Passwords.Declare(FingerprintOfSetting(Password), FingerprintOfSetting(MasterPassword),
            HasAclFile || Settings.ConfigFile is not null ? "" : Settings.DeclaredUserLines);
        var isOutdated = IsSavedPasswordOutdated();
        if (isOutdated)
        {
            Passwords.ResetDefaultUser();
            context.Log.Info("{0} was changed in the configuration since the default user was saved: the saved passwords are no longer accepted", Password);
        }

        var users = Settings.Gateway.UserPasswords.ToDictionary();
        if (Settings.SecretFileOf(Password) is not null)
        {
            users.TryAdd(DefaultUser, Settings.Gateway.Password);
        }

        foreach (var (user, secret) in users)
        {
            Follow(secret, passwords => SetFromFile(user, passwords));
        }

        if (Settings.SecretFileOf(MasterPassword) is not null)
        {
            Follow(Settings.Replication.MasterPassword, Passwords.SetMasterPasswordFromFile);
        }

        if (engine.Settings.RequirePass.Length > 0 && !Passwords.IsRequirePassInForce)
        {
            context.Log.Warning("{0} (requirepass) has no effect: the declared or saved rules of the user default override it. "
                + "Change that user's password with ACL SETUSER", Password);
        }

        return isOutdated;
    }

    /// <summary>
    /// Saves the ACL users again after the configured password has changed, so that neither ACL LOAD nor reverting the configuration brings the old passwords
    /// back.
    /// </summary>
    public void SaveAgain()
    {
        if (HasAclFile)
        {
            engine.Server.TryWriteAclFile(engine.Settings.AclFile, engine.Definitions.GetUserLines());
        }
        else if (engine.Server.RewriteConfiguration() is { } error)
        {
            context.Log.Warning("The replaced passwords could not be removed from the disk; run CONFIG REWRITE. {0}", error);
        }
    }

    /// <summary>
    /// Returns the step that follows a save of the ACL users: it records which password is configured now, so that a later start can detect a changed one.
    /// </summary>
    public Action PrepareRecord()
    {
        var text = $"{FingerprintOfSetting(Password)} {Passwords.SavedDefaultMark}";
        return () => WriteRecord(text);
    }

    private void WriteRecord(string text)
    {
        if (Settings.ConfigFile is not null)
        {
            return;
        }

        try
        {
            _record.Write(Encoding.ASCII.GetBytes(text));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogRecordFailure(e);
        }
    }

    /// <summary>Stops watching the password files.</summary>
    public void Dispose() => _subscriptions.ForEach(subscription => subscription.Dispose());

    private bool IsSavedPasswordOutdated()
    {
        if (Settings.ConfigFile is not null || !(HasAclFile || IsDefaultUserSaved))
        {
            return false;
        }

        try
        {
            // Keep the saved passwords if the password setting was removed from the configuration, or if the operator has edited the saved passwords by hand.
            if (Encoding.ASCII.GetString(_record.Read() ?? []).Split(' ') is [var configured, var saved])
            {
                return FingerprintOfSetting(Password) is { Length: > 0 } now && now != configured && saved == Passwords.SavedDefaultMark;
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogRecordFailure(e);
            return false;
        }

        // There is no record of which password was configured, because earlier releases saved ACL users without one. Write the record now.
        if (IsDefaultUserSaved)
        {
            PrepareRecord().Invoke();
        }

        return false;
    }

    private void LogRecordFailure(Exception problem) =>
        context.Log.Warning("{0} cannot be used, so a changed {1} may not replace the saved passwords: {2}", _record.FilePath, Password, problem.Message);

    private string FingerprintOfSetting(string path) =>
        Settings.SecretFileOf(path) is not null
            ? "file"
            : Settings.FingerprintOfDeclared(path) is var mark && mark != ConfigRewriteFile.FingerprintOf("") ? mark : "";

    private void SetFromFile(string user, CurrentAndPreviousSecret passwords)
    {
        if (Passwords.SetFromFile(user, passwords))
        {
            context.Log.Info("A password of the user {0} is no longer accepted, because its password file does not have it", user);
        }
    }

    private void Follow(RotatingSecret secret, Action<CurrentAndPreviousSecret> apply)
    {
        _subscriptions.Add(secret.Subscribe(_ => context.Later(0, () => apply(secret.Value))));
        apply(secret.Value);
    }
}
