using System.Text;
using AkkaKv.Backup.Targets;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Restoring;

/// <summary>
/// Restores a backup's ACL users on the destination cluster. It never changes the users that the cluster itself or the backup tool logs in with.
/// </summary>
internal sealed class AclUserRestorer
{
    /// <summary>The sentinels agree on each transaction's changes together, which takes several round trips however few they are.</summary>
    private const int UsersPerTransaction = 100;

    private readonly List<OwnedRequestArguments> _commands = [];

    /// <summary>Decides which of the backup's ACL users, given as ACL LIST lines, will be restored. Nothing is written to the server yet.</summary>
    public AclUserRestorer(IReadOnlyList<string> lines, TargetClusterState state, bool replaces)
    {
        foreach (var line in lines)
        {
            if (line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is not ["user", var name, .. var rules])
            {
                throw new BackupException(BackupFailureKind.Damaged, "The restore point has a user that cannot be read");
            }

            var shownName = Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(name));
            var obstacle = state.ProtectedUsers.Any(user => user == name || user == shownName) ? "the target's own login is kept"
                : !replaces && state.Users.Any(user => user == name || user == shownName) ? "exists; --replace overwrites it"
                : AclFile.CheckUser(name, string.Join(' ', rules), CommandTable.Default);
            if (obstacle is not null)
            {
                Skipped.Add($"{shownName} ({obstacle})");
                continue;
            }

            Restored.Add(shownName);
            _commands.Add(Encode(["ACL", "SETUSER", name, "reset", .. rules]));
        }
    }

    public List<string> Restored { get; } = [];

    /// <summary>The names of the users that are not restored, each with the reason in parentheses.</summary>
    public List<string> Skipped { get; } = [];

    /// <summary>A warning for the operator if the restored server could not save the ACL users to its ACL file; otherwise null.</summary>
    public string? Warning { get; private set; }

    /// <summary>Also deletes these users, before any other changes. Only a copy does that; a restore removes no user.</summary>
    public void Delete(IEnumerable<string> names) => _commands.InsertRange(0, names.Select(name => Encode(["ACL", "DELUSER", name])));

    /// <summary>Creates or updates the backup's ACL users on the server being restored. Safe to repeat.</summary>
    public async Task ApplyAsync(IReplayTarget target, CancellationToken stop)
    {
        if (_commands.Count == 0)
        {
            return;
        }

        foreach (var commands in _commands.Chunk(UsersPerTransaction))
        {
            await target.BroadcastAsync(commands, stop);
        }

        var hasCatalog = target.HasCatalog;
        try
        {
            await target.BroadcastAsync([Encode(["ACL", "SAVE"])], stop);
        }
        catch (BackupException e) when (e.Failure is BackupFailureKind.Other or BackupFailureKind.Denied)
        {
            var problem = e.Message.Contains("not configured to use an ACL file", StringComparison.Ordinal)
                ? "The target uses no ACL file, so the restored users are not saved yet."
                : "The target could not save its users to an ACL file.";
            Warning = hasCatalog ? null : $"{problem} Run CONFIG REWRITE there, or add them to its configuration, so that they survive a restart.";
        }
    }

    private static OwnedRequestArguments Encode(string[] words) => new([.. words.Select(Encoding.Latin1.GetBytes)]);
}
