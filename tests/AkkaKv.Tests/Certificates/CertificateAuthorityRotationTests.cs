using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using AkkaKv.EndToEnd.Tests.Tls;
using AkkaKv.Network.Tls;

namespace AkkaKv.Tests.Certificates;

/// <summary>
/// Tests TLS handshakes between two processes while their certificate authority is rotated. Each handshake is repeated, so that TLS session resumption is
/// covered too.
/// </summary>
public sealed class CertificateAuthorityRotationTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData("TLSv1.2", false)]
    [InlineData("TLSv1.3", false)]
    [InlineData("TLSv1.3", true)]
    public async Task A_bundle_trusts_both_authorities_and_a_removed_one_is_refused_in_both_directions(string protocol, bool isClusterLink)
    {
        using TestCertificateAuthority old = new(), next = new();
        using CertificateReloaderFixture behind = new(old), ahead = new(old);
        ahead.Tls.Change(ahead.Files with { Protocols = protocol });

        behind.Trust(old, next);
        ahead.Trust(old, next);
        ahead.Install(next.Node);
        await AssertTalkAsync(true);

        ahead.Trust(next);
        await AssertTalkAsync(false);

        behind.Install(next.Node);
        await AssertTalkAsync(true);

        async Task AssertTalkAsync(bool expected)
        {
            behind.Poll();
            ahead.Poll();
            for (var round = 0; round < 2; round++)
            {
                Assert.Equal(expected, await CanTalkAsync(behind.Tls, ahead.Tls, isClusterLink).WaitAsync(Deadline));
                Assert.Equal(expected, await CanTalkAsync(ahead.Tls, behind.Tls, isClusterLink).WaitAsync(Deadline));
            }
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_intermediate_certificate_that_is_added_later_is_sent_in_both_directions(bool isClusterLink)
    {
        using TestCertificateAuthority root = new(), intermediate = new(root);
        using CertificateReloaderFixture peer = new(root), process = new(root);
        process.Install(intermediate.Node);
        process.Poll();
        Assert.False(await CanTalkAsync(process.Tls, peer.Tls, isClusterLink).WaitAsync(Deadline));

        File.AppendAllLines(process.Files.CertFile, ["", File.ReadAllText(intermediate.CaFile)]);
        process.Poll();
        for (var round = 0; round < 2; round++)
        {
            Assert.True(await CanTalkAsync(process.Tls, peer.Tls, isClusterLink).WaitAsync(Deadline), $"as the client, round {round}");
            Assert.True(await CanTalkAsync(peer.Tls, process.Tls, isClusterLink).WaitAsync(Deadline), $"as the server, round {round}");
        }

        for (var round = 0; round < 2; round++)
        {
            Assert.True(await CanTalkAsync(process.Tls, process.Tls, isClusterLink, alwaysResumes: true).WaitAsync(Deadline),
                $"an application of the same issuer, round {round}");
        }
    }

    private static async Task<bool> CanTalkAsync(TlsContext client, TlsContext server, bool isClusterLink, bool alwaysResumes = false)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var near = new TcpClient { NoDelay = true };
        await near.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using var far = await listener.AcceptTcpClientAsync();
        return await Task.WhenAll(ExchangeAsync(near, ConnectAsync), ExchangeAsync(far, AcceptAsync)) is [true, true];

        async Task<Stream> ConnectAsync(Stream plain)
        {
            if (isClusterLink)
            {
                return await NodeTls.ConnectAsync(plain, client, default);
            }

            var stream = new TlsStream(plain);
            var options = client.ClientOptions("localhost");
            options.AllowTlsResume |= alwaysResumes;
            await stream.AuthenticateAsClientAsync(options);
            return stream;
        }

        async Task<Stream> AcceptAsync(Stream plain)
        {
            if (isClusterLink)
            {
                return await NodeTls.AcceptAsync(plain, server, default) is (var accepted, null) ? accepted : throw new AuthenticationException();
            }

            var stream = new TlsStream(plain);
            await stream.AuthenticateAsServerAsync(server.ServerOptions());
            return stream;
        }
    }

    private static async Task<bool> ExchangeAsync(TcpClient connection, Func<Stream, Task<Stream>> secure)
    {
        try
        {
            await using var stream = await secure(connection.GetStream());
            await stream.WriteAsync(new byte[1]);
            return await stream.ReadAsync(new byte[1]) == 1;
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            connection.Close();
            return false;
        }
    }
}
