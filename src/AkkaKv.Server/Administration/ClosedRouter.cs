using System.Net.Sockets;
using AkkaKv.Actors.Remoting;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Server.CommandLine;
using AkkaKv.Server.Start;

namespace AkkaKv.Server.Administration;

/// <summary>Finds another machine for a command that was given a router which has closed its port, because it is cut off. No password is sent.</summary>
internal static class ClosedRouter
{
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(3);

    /// <summary>The address to use: the given one, unless it is a closed router and another answers. Says so on the standard error.</summary>
    public static async Task<HostPort> AvoidAsync(HostPort given, TlsContext? tls)
    {
        // With any other port, the host may run several clusters.
        if (given.Port != ServerAddress.Default.Endpoint.Port || !await RefusesAsync(given).ConfigureAwait(false))
        {
            return given;
        }

        var (listed, _) = await TryAskAsync(given with { Port = StartDirectory.SentinelPort }, tls: null, OperatorRequest.OtherRouters).ConfigureAwait(false);
        HostPort[] others = [.. (listed?.Items ?? []).Select(Parse).OfType<HostPort>().Where(other => other.Port == given.Port)];
        var answers = await Task.WhenAll(others.Select(other => TryAskAsync(other, tls, OperatorRequest.Probe))).ConfigureAwait(false);
        int index = Array.FindIndex(answers, answer => answer.Reply?.Text == OperatorRequest.ProbeReply);
        HostPort? found = index < 0 ? null : others[index];
        if (others.Length > 0)
        {
            string outcome = found is null
                ? $"No other machine can be used either. {others[0]}: {answers[0].Failure ?? answers[0].Reply?.Text}"
                : $"Using {found} instead.";
            await Console.Error.WriteLineAsync($"{given} takes no clients, because its machine is cut off or starting. {outcome}").ConfigureAwait(false);
        }

        return found ?? given;
    }

    private static HostPort? Parse(RespValue item) => HostPort.TryParse(item.Text, out var address) ? address : null;

    private static async Task<bool> RefusesAsync(HostPort address)
    {
        using var deadline = new CancellationTokenSource(AnswerMax);
        try
        {
            (await TcpConnector.ConnectAsync(address.Host, address.Port, deadline.Token).ConfigureAwait(false)).Dispose();
            return false;
        }
        catch (Exception e) when (TcpConnector.IsFailure(e))
        {
            return e is ConnectException { SocketErrorCode: SocketError.ConnectionRefused };
        }
    }

    private static async Task<(RespValue? Reply, string? Failure)> TryAskAsync(HostPort address, TlsContext? tls, string[] request)
    {
        using var deadline = new CancellationTokenSource(AnswerMax);
        try
        {
            using RespClient client = await RespClient.ConnectAsync(address, tls, deadline.Token).ConfigureAwait(false);
            return (await client.CallAsync(deadline.Token, request).ConfigureAwait(false), null);
        }
        catch (Exception e) when (TcpConnector.IsFailure(e))
        {
            return (null, e is OperationCanceledException ? "no answer" : e.Message);
        }
    }
}
