using AkkaKv.Cluster.Machines;
using AkkaKv.Node.Rotation;
using AkkaKv.Platform;
using AkkaKv.Server.Rotation;
using AkkaKv.Server.Start;
using AkkaKv.Settings;

namespace AkkaKv.Server.Backups.Automatic;

/// <summary>Keeps the <see cref="BackupPlan"/> as one of the <see cref="SharedSecrets"/>, so only a member can change it, and no backup contains it.</summary>
internal static class BackupPlanFile
{
    private const string Name = SharedSecrets.BackupCredentials;

    /// <summary>Reads the machine's plan; null if it still has the known version.</summary>
    /// <exception cref="FormatException">The file is damaged.</exception>
    public static (long Version, BackupPlan Plan)? ReadChanged(NodeSettings settings, long knownVersion)
    {
        var files = new SecretDirectory(SystemDisk.Instance, settings);
        SecretRecord record = files.ReadRecord();
        long version = record.Versions.GetValueOrDefault(Name);
        if (version == knownVersion || record.UnwrittenSecret?.Name == Name)
        {
            return null;
        }

        string text = files.ReadSecret(Name).Value;
        BackupPlan? plan = text.Length == 0 ? new() : BackupPlan.TryRead(text);
        return (version, plan ?? throw new FormatException($"The file {Name} is damaged. Run akkakv backup enable again"));
    }

    /// <summary>Gives the machines a plan, or deletes theirs if it is null. Returns lines for the operator about machines that are down.</summary>
    public static async Task<string[]> PublishAsync(MemberAccess member, BackupPlan? plan, CancellationToken cancel) =>
        await SecretRollout.SetAsync(member, Name, plan?.Write() ?? "", cancel).ConfigureAwait(false) is [_, ..] down
            ? [$"These machines are down, and learn of the change when they are back: {string.Join(", ", down)}."]
            : [];
}
