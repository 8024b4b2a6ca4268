using System.CommandLine;
using System.Net.Sockets;
using AkkaKv.Actors.Remoting;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;

namespace AkkaKv.Server.CommandLine;

/// <summary><c>akkakv ping HOST:PORT</c>: exit code 0 if a node, sentinel or router answers there. For health checks in images without redis-cli.</summary>
internal static class PingCommand
{
    private static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Creates the <c>akkakv ping</c> command.</summary>
    public static Command Create()
    {
        var address = new Argument<string>("HOST:PORT") { Description = "A RESP port." };
        var command = new Command("ping", "Send PING to a RESP port; succeeds if it is answered. For health checks.");
        command.Add(address);
        var files = new TlsOptions(command);
        command.SetAction(async (parsed, cancel) =>
        {
            string text = parsed.GetValue(address)!;
            if (!HostPort.TryParse(text, out HostPort target))
            {
                Console.Error.WriteLine($"expected host:port, found '{text}'");
                return ExitCodes.WrongConfiguration;
            }
            return files.TryLoad(parsed, out TlsContext? tls) ? await PingAsync(target, tls, cancel).ConfigureAwait(false) : ExitCodes.WrongConfiguration;
        });
        return command;
    }

    private static async Task<int> PingAsync(HostPort target, TlsContext? tls, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        try
        {
            // Start the PING deadline only after connecting, because the host name lookup and the connection attempt have their own timeouts.
            using RespClient client = await RespClient.ConnectAsync(target, tls, cancel).ConfigureAwait(false);
            deadline.CancelAfter(PingTimeout);
            RespValue reply = await client.CallAsync(deadline.Token, "PING").ConfigureAwait(false);
            Console.WriteLine(reply);
            // A NOAUTH error counts as success: it shows that the server is alive, so a health check needs no password.
            return !reply.IsError || reply.Text.StartsWith("NOAUTH", StringComparison.Ordinal) ? ExitCodes.Ok : ExitCodes.Failed;
        }
        catch (ConnectException e)
        {
            Console.Error.WriteLine(e.Message);
            return ExitCodes.Failed;
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            Console.Error.WriteLine($"{target}: {(e is OperationCanceledException ? $"no answer within {PingTimeout.TotalSeconds:0} s" : e.Message)}");
            return ExitCodes.Failed;
        }
    }
}
