using System.CommandLine;
using System.Net.Sockets;
using AkkaKv.Actors.Remoting;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;

namespace AkkaKv.Server.CommandLine;

/// <summary><c>akkakv ping ADDRESS</c>: exit code 0 if a node, sentinel or router answers there. For health checks in images without redis-cli.</summary>
internal static class PingCommand
{
    private static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Creates the <c>akkakv ping</c> command.</summary>
    public static Command Create()
    {
        var address = new Argument<string>("ADDRESS") { Description = $"{ServerAddress.Forms}.", DefaultValueFactory = _ => $"{ServerAddress.Default}" };
        var command = new Command("ping", "Send PING to a RESP port; succeeds if it is answered. For health checks.");
        command.Add(address);
        var files = new TlsOptions(command);
        command.SetAction(async (parsed, cancel) =>
        {
            if (!ServerAddress.TryParse(parsed.GetValue(address)!, out ServerAddress? target))
            {
                Console.Error.WriteLine($"ADDRESS: expected {ServerAddress.Forms}");
                return ExitCodes.WrongConfiguration;
            }
            return files.TryLoad(parsed, target, out TlsContext? tls)
                ? await PingAsync(target, tls, cancel).ConfigureAwait(false)
                : ExitCodes.WrongConfiguration;
        });
        return command;
    }

    private static async Task<int> PingAsync(ServerAddress target, TlsContext? tls, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        try
        {
            // Start the PING deadline only after connecting, because the host name lookup and the connection attempt have their own timeouts.
            using RespClient client = await RespClient.ConnectAsync(target.Endpoint, tls, cancel).ConfigureAwait(false);
            deadline.CancelAfter(PingTimeout);
            RespValue reply = await client.CallAsync(deadline.Token, "PING").ConfigureAwait(false);
            string[] login = NeedsLogin(reply) ? target.CreateLogin() : [];
            Console.WriteLine(login.Length == 0 ? reply : await TryLoggedInAsync(client, login, deadline.Token).ConfigureAwait(false) ?? reply);
            return ExitCodeOf(reply);
        }
        catch (ConnectException e)
        {
            Console.Error.WriteLine(e.Message);
            return ExitCodes.Failed;
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            if (e is IOException && tls is null && await TryWithTlsAsync(target.Endpoint, cancel).ConfigureAwait(false) is { } reply)
            {
                Console.WriteLine(reply);
                return ExitCodeOf(reply);
            }

            Console.Error.WriteLine($"{target}: {(e is OperationCanceledException ? $"no answer within {PingTimeout.TotalSeconds:0} s" : e.Message)}");
            return ExitCodes.Failed;
        }
    }

    private static bool NeedsLogin(RespValue reply) => reply.IsError && reply.Text.StartsWith("NOAUTH", StringComparison.Ordinal);

    /// <summary>NOAUTH counts as success: it shows that the server is alive, so a health check needs no password, and survives a stale one.</summary>
    private static int ExitCodeOf(RespValue reply) => !reply.IsError || NeedsLogin(reply) ? ExitCodes.Ok : ExitCodes.Failed;

    /// <summary>Keeps a health check working when its port gets TLS. The server is not verified, so it gets no password. Null if there is no answer.</summary>
    private static async Task<RespValue?> TryWithTlsAsync(HostPort address, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        try
        {
            var tls = new TlsContext(new TlsSettings { TrustsAnyServer = true });
            using RespClient client = await RespClient.ConnectAsync(address, tls, cancel).ConfigureAwait(false);
            deadline.CancelAfter(PingTimeout);
            return await client.CallAsync(deadline.Token, "PING").ConfigureAwait(false);
        }
        catch (Exception e) when (TcpConnector.IsFailure(e))
        {
            return null;
        }
    }

    /// <summary>Returns the refusal of the login, or the reply to a PING after it; null if there is no answer.</summary>
    private static async Task<RespValue?> TryLoggedInAsync(RespClient client, string[] login, CancellationToken cancel)
    {
        try
        {
            RespValue reply = await client.CallAsync(cancel, login).ConfigureAwait(false);
            return reply.IsError ? reply : await client.CallAsync(cancel, "PING").ConfigureAwait(false);
        }
        catch (Exception e) when (TcpConnector.IsFailure(e))
        {
            return null;
        }
    }
}
