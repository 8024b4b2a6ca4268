using AkkaKv.Actors.Remoting;
using AkkaKv.Cluster.Machines;
using AkkaKv.Network;
using AkkaKv.Server.Administration;

namespace AkkaKv.Server.Rotation;

/// <summary>A command's connection to one machine of the roster, with the machine's last report.</summary>
/// <param name="machine">The machine.</param>
/// <param name="identities">Tried in turn, because a machine may know only one of two tokens.</param>
internal sealed class MachineContact(Machine machine, IReadOnlyList<MemberIdentity> identities) : IDisposable
{
    /// <summary>The machine's present address, for the operator.</summary>
    public string Host => identities[0].Addresses?.Resolve(machine.Host) ?? machine.Host;

    /// <summary>Longer than a data node needs to restart in its process. A machine that is silent for so long is left behind.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);

    private RespClient? _client;
    private int _failures;

    /// <summary>The machine.</summary>
    public Machine Machine => machine;

    /// <summary>The last report. It exists after the first <see cref="AskAsync"/>, unless the machine <see cref="IsDown"/>.</summary>
    public SecretReport Report { get; private set; } = new();

    /// <summary>Whether the machine has not answered, and is no longer asked.</summary>
    public bool IsDown { get; private set; }

    /// <summary>Whether the machine runs, but with a token that the command does not have. It then counts as down.</summary>
    public bool HasOtherToken { get; private set; }

    /// <summary>Sends a request until the machine answers it, or counts as down.</summary>
    /// <exception cref="AdminException">The machine refuses the request.</exception>
    public async Task AskAsync(SecretRequest request, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(SilenceMax);
        while (!IsDown && !await TryAskAsync(request, deadline.Token).ConfigureAwait(false))
        {
            await Task.Delay(RetryInterval, cancel).ConfigureAwait(false);
            IsDown = deadline.IsCancellationRequested || HasOtherToken;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _client?.Dispose();
        _client = null;
    }

    private async Task<bool> TryAskAsync(SecretRequest request, CancellationToken deadline)
    {
        try
        {
            _client ??= await identities[_failures % identities.Count].ConnectAsync(machine.DataAddress(), deadline).ConfigureAwait(false);
            Report = await MemberIdentity.AskAsync(_client, request, deadline).ConfigureAwait(false) ?? throw new AdminException(
                $"{Host} refuses the request. It runs an earlier release, or has another cluster-secret. Upgrade all machines first.");

            // A machine that has just started has yet to read its files, or to hear of its cluster.
            return Report is { RosterVersion: > 0 } and ({ Summary: not null } or { Failure.Length: > 0 });
        }
        catch (Exception e) when (TcpConnector.IsFailure(e))
        {
            Dispose();
            _failures++;
            HasOtherToken = MemberIdentity.IsOtherAuthority(e);
            return false;
        }
    }
}
