using AkkaKv.Cluster.Machines;
using AkkaKv.Node.Rotation;
using AkkaKv.Platform;
using AkkaKv.Server.Rotation;
using AkkaKv.Server.Start;
using AkkaKv.Settings;

namespace AkkaKv.Server.Backups.Automatic;

/// <summary>Keeps the plan of a job as one of the <see cref="SharedSecrets"/>, so only a member can change it, and no backup contains it.</summary>
internal static class PlanFile
{
    /// <summary>Reads the machine's plan, which is empty if there is none; null if it still has the known version.</summary>
    public static (long Version, string Text)? ReadChanged(NodeSettings settings, string name, long knownVersion)
    {
        var files = new SecretDirectory(SystemDisk.Instance, settings);
        SecretRecord record = files.ReadRecord();
        long version = record.Versions.GetValueOrDefault(name);
        return version == knownVersion || record.UnwrittenSecret?.Name == name ? null : (version, files.ReadSecret(name).Value);
    }

    /// <summary>Gives the machines a plan, or deletes theirs if it is empty. Returns lines for the operator about machines that are down.</summary>
    public static async Task<string[]> PublishAsync(MemberAccess member, string name, string text, CancellationToken cancel) =>
        await SecretRollout.SetAsync(member, name, text, cancel).ConfigureAwait(false) is [_, ..] down
            ? [$"These machines are down, and learn of the change when they are back: {string.Join(", ", down)}."]
            : [];
}
