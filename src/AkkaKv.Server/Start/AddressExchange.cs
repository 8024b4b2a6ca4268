using AkkaKv.Actors.Remoting;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;
using AkkaKv.Settings;

namespace AkkaKv.Server.Start;

/// <summary>Exchanges address books with whichever member is at an address. A starting machine needs that while it cannot find the others by name.</summary>
/// <param name="Name">The first address of the member that has answered.</param>
/// <param name="Book">Its address book.</param>
internal sealed record AddressExchange(string Name, AddressBook Book)
{
    /// <summary>The other machine may have been started at the same moment, and may have to load its data.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Waits for the member at an address, gives it a book, and returns its own.</summary>
    /// <exception cref="IOException">The member does not answer.</exception>
    /// <exception cref="AdminException">It belongs to another cluster.</exception>
    public static async Task<AddressExchange> RunAsync(string host, NodeSettings settings, AddressBook book)
    {
        for (var waited = System.Diagnostics.Stopwatch.StartNew(); waited.Elapsed < WaitMax; await Task.Delay(RetryInterval).ConfigureAwait(false))
        {
            switch (await TryAsync(host, settings, book).ConfigureAwait(false))
            {
                case ({ } answer, _):
                    return answer;
                case (_, IOException { InnerException: System.Security.Authentication.AuthenticationException }):
                    throw new AdminException($"{host} belongs to another cluster, or has another join token. Give --join a machine of this one.");
            }
        }

        throw new IOException($"{new HostPort(host, settings.Gateway.ReachablePort)} does not answer. Start that machine first, or check --join.");
    }

    /// <summary>Asks once. A machine of 1.0.0 is known by the address that was called.</summary>
    public static async Task<(AddressExchange? Answer, Exception? Failure)> TryAsync(string host, NodeSettings settings, AddressBook book)
    {
        var member = new HostPort(host, settings.Gateway.ReachablePort);
        using var deadline = new CancellationTokenSource(AnswerMax);
        try
        {
            using RespClient client = await RespClient.ConnectAsync(member, new TlsContext(settings.Tls), deadline.Token).ConfigureAwait(false);
            client.Introduce(new MemberProof(settings.Cluster.Secret.Value, member, HasPassword: false) { IsForAnyMember = true });
            RespValue reply = await client.CallAsync(deadline.Token, "CLIENT", "ROUTED", "ADDRESSES", book.Text).ConfigureAwait(false);
            return reply switch
            {
                { IsError: false, Items: [var name, var text] } when AddressBook.Parse(text.Text) is { } theirs =>
                    (new AddressExchange(name.Text, theirs), null),
                { IsError: true } when reply.Text.StartsWith("ERR", StringComparison.Ordinal) => (new AddressExchange(host, new AddressBook()), null),
                _ => (null, null),
            };
        }
        catch (Exception e) when (TcpConnector.IsFailure(e))
        {
            return (null, e);
        }
    }
}
