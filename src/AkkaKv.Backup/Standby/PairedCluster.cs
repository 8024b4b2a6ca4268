using AkkaKv.Backup.Copying;
using AkkaKv.Backup.Servers;
using AkkaKv.Backup.Targets;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Standby;

/// <summary>One cluster of a pair. Reads and changes its role over a connection to one master, which it replaces after a failure.</summary>
internal sealed class PairedCluster(JobEventLoop loop, ServerConnectionOptions access, JobProgress progress) : IDisposable
{
    private const long PatienceMs = 30_000;
    private const long RetryMs = 200;

    private ServerConnection? _connection;

    public LiveCopyClusterReader Reader { get; } = new(loop, access, progress);

    /// <summary>The cluster's id, once a call has succeeded.</summary>
    public string Id { get; private set; } = "";

    public static StandbyRole RoleIn(RespValue reply) =>
        StandbyRole.Parse(reply.Text) ?? throw new BackupException(BackupFailureKind.Other, "A master has sent an unexpected reply to STANDBY");

    /// <summary>Makes one attempt to read the role.</summary>
    public Task<StandbyRole> ReadAsync(CancellationToken stop) => CallAsync(["STANDBY", "ROLE"], stop);

    /// <summary>Reads the role, and waits for a master if there is none.</summary>
    public Task<StandbyRole> AwaitRoleAsync(CancellationToken stop) => RetryAsync(() => ReadAsync(stop), stop);

    /// <summary>Replaces the role if it is still the expected one. Returns the role that the cluster has afterwards.</summary>
    public Task<StandbyRole> ReplaceAsync(StandbyRole expected, StandbyRole role, CancellationToken stop) =>
        RetryAsync(() => CallAsync(["STANDBY", "SET", expected.ToString(), role.ToString()], stop), stop);

    /// <summary>Like <see cref="ReplaceAsync"/>, but throws unless the cluster has the new role afterwards.</summary>
    public async Task<StandbyRole> ChangeAsync(StandbyRole expected, StandbyRole role, CancellationToken stop) =>
        await ReplaceAsync(expected, role, stop) is var found && found == role
            ? role
            : throw new BackupException(BackupFailureKind.InUse, $"The role of {access.Address} has changed to {found.Name} meanwhile.");

    public async Task<TargetClusterState> InspectAsync(CancellationToken stop)
    {
        using var target = await ClusterRestoreTarget.OpenAsync(
            loop, access, new TargetClusterOptions { Job = LiveCopyTargetCluster.Job, UnavailableTimeoutMs = PatienceMs }, stop);
        return await target.InspectAsync(stop);
    }

    /// <summary>Removes the follower's marker keys from a promoted cluster. Until then, a follower needs them to resume a switch.</summary>
    public async Task RemoveMarkersAsync(CancellationToken stop)
    {
        using var masters = new TargetMasters(loop, access, PatienceMs);
        await masters.RetryAsync(
            async () =>
            {
                foreach (var key in (await masters.ReadMarkersAndRefreshAsync(stop)).Keys)
                {
                    // A master refuses this until it has learned of the promotion.
                    if (await masters.OwnerOf(key).Connection.CallAsync(["DEL", key], stop) is { IsError: true } refusal)
                    {
                        throw masters.OwnerOf(key).Changed(refusal.Text);
                    }
                }
            },
            stop);
    }

    public void Dispose()
    {
        _connection?.Dispose();
        _connection = null;
    }

    private async Task<StandbyRole> RetryAsync(Func<Task<StandbyRole>> call, CancellationToken stop)
    {
        for (var endMs = loop.NowMs + PatienceMs; ; await loop.DelayAsync(RetryMs, stop))
        {
            try
            {
                return await call();
            }
            catch (BackupException e) when (e.IsTransient && loop.NowMs < endMs)
            {
                loop.Log.Debug("Trying again: {0}", e.Message);
            }
        }
    }

    private async Task<StandbyRole> CallAsync(string[] words, CancellationToken stop)
    {
        try
        {
            return RoleIn(await (_connection ??= await ConnectAsync(stop)).RequireAsync(words, stop));
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    private async Task<ServerConnection> ConnectAsync(CancellationToken stop)
    {
        var layout = await Reader.Finder.FindAsync(stop);
        if (!layout.HasCheckpoints)
        {
            throw new BackupException(BackupFailureKind.Usage, $"{access.Address} does not run this release of AkkaKv. For other servers, use akkakv copy.");
        }

        if (layout.ClusterId.Length == 0 || layout.Masters.FirstOrDefault(master => !master.Slots.IsEmpty) is not { } first)
        {
            throw new BackupException(BackupFailureKind.Unreachable, $"{access.Address} is a single server, or its cluster has not formed yet.");
        }

        Id = layout.ClusterId;
        return await Reader.ConnectAsync(first.Address, stop);
    }
}
