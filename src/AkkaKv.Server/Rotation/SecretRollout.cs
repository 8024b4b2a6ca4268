using System.Security.Cryptography;
using AkkaKv.Cluster.Machines;
using AkkaKv.Node.Rotation;
using AkkaKv.Server.Administration;
using AkkaKv.Server.Start;

namespace AkkaKv.Server.Rotation;

/// <summary>Changes one of the <see cref="SharedSecrets"/> on all machines. Once one machine has the change, the others fetch it without the command.</summary>
internal static class SecretRollout
{
    /// <summary>Two commands that see the same versions at the same time still choose different ones.</summary>
    private const int VersionSpread = 1000;

    /// <summary>Stores a secret durably on all machines that run. Returns the names of the others, which fetch it when they are back.</summary>
    /// <param name="access">The directory of a running machine.</param>
    /// <param name="name">One of the <see cref="SharedSecrets"/>.</param>
    /// <param name="value">The file's text, without a last line end. Empty deletes the file.</param>
    /// <param name="cancel">Ends the waiting.</param>
    /// <exception cref="AdminException">The change was refused, or is not confirmed. The message says what to do.</exception>
    public static async Task<string[]> SetAsync(MemberAccess access, string name, string value, CancellationToken cancel)
    {
        using var survey = new RosterSurvey(access, MemberIdentity.Of(access));
        await survey.RefreshAsync(cancel).ConfigureAwait(false);
        await SetAsync(survey, new SharedSecret { Name = name, Value = value }, cancel).ConfigureAwait(false);
        return [.. survey.Down.Select(contact => contact.Host)];
    }

    /// <summary>Gives a secret its version, and waits until all machines that run have loaded it.</summary>
    public static async Task SetAsync(RosterSurvey survey, SharedSecret secret, CancellationToken cancel)
    {
        // The time puts this change after one that only a stopped machine has, from a command that crashed.
        long now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() * VersionSpread;
        secret.Version = Math.Max(now, FindNewestVersion(survey, secret.Name)) + 1 + RandomNumberGenerator.GetInt32(VersionSpread);
        if (!SharedSecrets.IsValid(secret))
        {
            throw new AdminException($"The {secret.Name} must be text of at most {SharedSecrets.LengthMax} characters.");
        }

        survey.NoteProgress();
        while (FindBehind(survey, secret.Name, secret.Version) is [_, ..] behind)
        {
            await Task.WhenAll(behind.Select(contact => contact.AskAsync(new SecretRequest { Secret = secret }, cancel))).ConfigureAwait(false);
            await survey.AwaitAsync(behind, cancel).ConfigureAwait(false);
        }

        if (FindNewestVersion(survey, secret.Name) > secret.Version)
        {
            throw new AdminException($"Another command has changed the {secret.Name} at the same time, and its value holds.");
        }
    }

    /// <summary>Waits until the command's own machine has the newest version of a secret, and reads it there.</summary>
    public static async Task<SharedSecret> ReadNewestAsync(RosterSurvey survey, string name, CancellationToken cancel)
    {
        while (FindBehind(survey, name, FindNewestVersion(survey, name)).Contains(survey.Own))
        {
            await survey.AwaitAsync([survey.Own], cancel).ConfigureAwait(false);
        }

        return survey.Files.ReadSecret(name);
    }

    /// <summary>Waits until all machines that run have loaded the newest version of a secret.</summary>
    public static async Task AwaitSpreadAsync(RosterSurvey survey, string name, CancellationToken cancel)
    {
        while (FindBehind(survey, name, FindNewestVersion(survey, name)) is [_, ..] behind)
        {
            await survey.AwaitAsync(behind, cancel).ConfigureAwait(false);
        }
    }

    private static long FindNewestVersion(RosterSurvey survey, string name) => survey.Running.Max(contact => VersionAt(contact, name));

    private static MachineContact[] FindBehind(RosterSurvey survey, string name, long version) =>
        [.. survey.Running.Where(contact => VersionAt(contact, name) < version || !contact.Report.IsLoaded)];

    private static long VersionAt(MachineContact contact, string name) => contact.Report.Summary.Versions.GetValueOrDefault(name);
}
