using AkkaKv.Backup.Recovery;
using AkkaKv.Cluster.Machines;
using AkkaKv.Network;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;

namespace AkkaKv.Server.Recovery;

/// <summary>Checks, as far as one machine can, that the old cluster does not run, and keeps the servers of the named directories from starting.</summary>
internal sealed class StoppedServers(SurvivingData data) : IDisposable
{
    private const string LockName = "lock";

    private readonly List<FileStream> _locks = [];

    /// <exception cref="AdminException">A server runs.</exception>
    public async Task CheckAsync()
    {
        foreach (ServerDirectory source in data.Directories.DistinctBy(source => source.Files.Directory))
        {
            Lock(source);
        }

        ServerDirectory newest = data.Directories.MaxBy(source => source.Roster?.Version ?? 0)!;
        HostPort[] machines = [.. newest.Roster?.Machines.Select(machine => newest.Addresses.Resolve(machine.SentinelAddress())) ?? []];
        bool[] answers = await Task.WhenAll(machines.Select(AnswersAsync));
        if (machines.Where((_, index) => answers[index]).Select(machine => machine.Host).ToList() is [_, ..] running)
        {
            throw new AdminException($"The old cluster still runs at {string.Join(", ", running)}. Stop all its machines first.");
        }
    }

    public void Dispose() => _locks.ForEach(file => file.Dispose());

    private static async Task<bool> AnswersAsync(HostPort address)
    {
        using var deadline = new CancellationTokenSource(TcpConnector.Timeout);
        try
        {
            (await TcpConnector.ConnectAsync(address.Host, address.Port, deadline.Token)).Dispose();
            return true;
        }
        catch (Exception e) when (TcpConnector.IsFailure(e))
        {
            return false;
        }
    }

    private void Lock(ServerDirectory source)
    {
        string file = Path.Combine(source.Files.Directory, LockName);
        try
        {
            if (File.Exists(file))
            {
                _locks.Add(new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.None));
            }
        }
        catch (IOException)
        {
            throw new AdminException($"The server of {source.Path} is running. Stop it first.");
        }
    }
}
