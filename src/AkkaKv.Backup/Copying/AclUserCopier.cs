using System.Text;
using AkkaKv.Backup.Restoring;
using AkkaKv.Backup.Targets;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Copying;

/// <summary>Applies changes of the source's ACL users to the target. Users that have only ever existed on the target are left alone.</summary>
internal sealed class AclUserCopier(JobEventLoop loop, IReplayTarget target)
{
    private readonly HashSet<string> _warnings = [];

    public async Task ApplyAsync(IReadOnlyList<string> before, IReadOnlyList<string> now, TargetClusterState state, CancellationToken stop)
    {
        // Every server has a default user, so an empty user list means that the users could not be read.
        if (now.Count == 0)
        {
            return;
        }

        foreach (var name in before.Select(NameOf).Except(now.Select(NameOf)).Except(state.ProtectedUsers))
        {
            await target.BroadcastAsync(new OwnedRequestArguments("ACL"u8.ToArray(), "DELUSER"u8.ToArray(), Encoding.Latin1.GetBytes(name)), stop);
        }

        if (before.Count == 0 && state.Users.Except(now.Select(NameOf)).Except(state.ProtectedUsers).ToList() is [_, ..] own)
        {
            loop.Log.Warning("The target keeps users that the source lacks: {0}. Remove those that were deleted at the source.", string.Join(", ", own));
        }

        var users = new AclUserRestorer(now, state, replaces: true);
        await users.ApplyAsync(target, stop);
        foreach (var skipped in users.Skipped.Where(_warnings.Add))
        {
            loop.Log.Info("User not copied: {0}", skipped);
        }

        if (users.Warning is { } warning && _warnings.Add(warning))
        {
            loop.Log.Warning("{0}", warning);
        }
    }

    private static string NameOf(string line) => line.Split(' ').ElementAtOrDefault(1) ?? "";
}
