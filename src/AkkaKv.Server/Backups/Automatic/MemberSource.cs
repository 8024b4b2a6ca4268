using AkkaKv.Backup;
using AkkaKv.Backup.Recording;
using AkkaKv.Backup.Servers;
using AkkaKv.Client;
using AkkaKv.Definitions;
using AkkaKv.Node.Health;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;
using AkkaKv.Server.Start;

namespace AkkaKv.Server.Backups.Automatic;

/// <summary>The cluster as a job reaches it with a machine's directory: as a member, with the certificate and secret that the files have now.</summary>
internal sealed class MemberSource
{
    private const long MasterWaitMs = 15_000;

    private readonly BackupJobContext _run;

    /// <exception cref="BackupException">The directory is not a machine's.</exception>
    public MemberSource(BackupJobContext run, string dataDir)
    {
        _run = run;
        try
        {
            var directory = DirectoryEntrance.Open(dataDir);
            (Member, Access) = (directory.Member, run.WatchCertificates(directory.CreateJobAccess()));
        }
        catch (AdminException failure)
        {
            throw new BackupException(BackupFailureKind.Usage, failure.Message);
        }
    }

    public MemberAccess Member { get; }

    public ServerConnectionOptions Access { get; }

    public async Task<string> ReadClusterIdAsync() =>
        (await ClusterLayoutMonitor.FindFirstAsync(_run.Loop, new ClusterFinder(_run.Loop, Access), Access, MasterWaitMs, _run.Stop)).ClusterId;

    /// <summary>The cluster's status; null if the machine has none ready, or does not answer.</summary>
    public async Task<ClusterStatus?> TryReadStatusAsync()
    {
        try
        {
            using var connection = await ServerConnection.OpenAsync(_run.Loop, Access, Access.Address, _run.Stop);
            RespValue reply = await connection.RequireAsync(["INFO", IClusterStatusSource.Section], _run.Stop);
            return StatusJson.TryRead(new ParsedInfoReply(reply.Text)[IClusterStatusSource.Section]);
        }
        catch (BackupException e) when (e.IsTransient)
        {
            return null;
        }
    }
}
