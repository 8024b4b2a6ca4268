using AkkaKv.Node.Rotation;
using AkkaKv.Server.Start;
using AkkaKv.Settings;

namespace AkkaKv.Server.Backups.Automatic;

/// <summary>The <see cref="PlanFile"/> with the <see cref="BackupPlan"/>.</summary>
internal static class BackupPlanFile
{
    private const string Name = SharedSecrets.BackupCredentials;

    /// <summary>Reads the machine's plan; null if it still has the known version.</summary>
    /// <exception cref="FormatException">The file is damaged.</exception>
    public static (long Version, BackupPlan Plan)? ReadChanged(NodeSettings settings, long knownVersion)
    {
        if (PlanFile.ReadChanged(settings, Name, knownVersion) is not var (version, text))
        {
            return null;
        }

        BackupPlan? plan = text.Length == 0 ? new() : BackupPlan.TryRead(text);
        return (version, plan ?? throw new FormatException($"The file {Name} is damaged. Run akkakv backup enable again"));
    }

    /// <summary>Gives the machines a plan, or deletes theirs if it is null. Returns lines for the operator about machines that are down.</summary>
    public static Task<string[]> PublishAsync(MemberAccess member, BackupPlan? plan, CancellationToken cancel) =>
        PlanFile.PublishAsync(member, Name, plan?.Write() ?? "", cancel);
}
