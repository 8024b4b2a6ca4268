using System.Text;
using AkkaKv.Backup.Restoring;
using AkkaKv.Backup.Targets;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Table;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Backup.Copying;

/// <summary>Applies changes of the source's ACL users to the target. Users that have only ever existed on the target are left alone.</summary>
internal sealed class AclUserCopier(JobEventLoop loop, IReplayTarget target)
{
    private readonly HashSet<string> _warnings = [];

    /// <summary>
    /// Deletes the users of <paramref name="before"/> that <paramref name="now"/> lacks, and sends the users of <paramref name="now"/>. It leaves out the lines
    /// that the target is known to have, <paramref name="present"/>, because the copy's keys wait meanwhile.
    /// </summary>
    public async Task ApplyAsync(
        IReadOnlyList<string> before, IReadOnlyList<string> now, IReadOnlyList<string> present, TargetClusterState state, CancellationToken stop)
    {
        // Every server has a default user, so an empty user list means that the users could not be read.
        if (now.Count == 0)
        {
            return;
        }

        if (before.Count == 0 && state.Users.Except(now.Select(NameOf)).Except(state.ProtectedUsers).ToList() is [_, ..] own)
        {
            loop.Log.Warning("The target keeps users that the source lacks: {0}. Remove those that were deleted at the source.", string.Join(", ", own));
        }

        var users = new AclUserRestorer([.. now.Except(present)], state, replaces: true);
        users.Delete(before.Select(NameOf).Except(now.Select(NameOf)).Except(state.ProtectedUsers));
        await users.ApplyAsync(target, stop);
        foreach (var skipped in users.Skipped.Where(_warnings.Add))
        {
            loop.Log.Info("User not copied: {0}", skipped);
        }

        foreach (var gain in DescribeGains(now, state).Where(_warnings.Add))
        {
            loop.Log.Warning("{0}", gain);
        }

        if (users.Warning is { } warning && _warnings.Add(warning))
        {
            loop.Log.Warning("{0}", warning);
        }
    }

    /// <summary>A warning for each copied user whose rules allow more at the target than on a source with the other ACL categories.</summary>
    internal static IEnumerable<string> DescribeGains(IReadOnlyList<string> users, TargetClusterState state) =>
        RedisAclCategories.FindGains(users, state.HasRedisAclCategories).Where(gain => !state.ProtectedUsers.Contains(gain.User))
            .Select(gain => state.HasRedisAclCategories
                ? $"The user {gain.User} may run {gain.Commands} at the target, as in Redis 8. If the source forbids them, forbid them by name."
                : $"The user {gain.User} gains rights that its rules do not give in Redis 8: {gain.Commands}. Start the target with acl-categories redis.");

    /// <summary>A message for each user whose rules AkkaKv does not support. The target's own logins are never copied, and do not count.</summary>
    public static IEnumerable<string> FindUnsupported(IReadOnlyList<string> users, TargetClusterState state) => users
        .Where(line => line.Split(' ', 3) is [_, var name, var rules]
            && !state.ProtectedUsers.Contains(name) && AclFile.CheckUser(name, rules, CommandTable.Default) is not null)
        .Select(line => $"The user {IncompatibleKey.Quote(Encoding.Latin1.GetBytes(NameOf(line)))} is left out, because AkkaKv does not support its rules");

    /// <summary>Whether two lists of users differ in more than the target's own logins.</summary>
    public static bool Differ(IReadOnlyList<string> some, IReadOnlyList<string> others, TargetClusterState state)
    {
        return !Comparable(some).SetEquals(Comparable(others));

        // The reset with which a user is copied adds this flag.
        HashSet<string> Comparable(IReadOnlyList<string> users) =>
            [.. users.Where(line => !state.ProtectedUsers.Contains(NameOf(line)))
                .Select(line => line.Replace(" sanitize-payload ", " ", StringComparison.Ordinal))];
    }

    private static string NameOf(string line) => line.Split(' ').ElementAtOrDefault(1) ?? "";
}
