using System.Net.Security;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Tls;

/// <summary>A data node with a plain and a TLS port, and the authority that its certificate is from.</summary>
public sealed class TlsNode : IAsyncLifetime
{
    private DataNode? _node;

    /// <summary>The certificate authority that issued the node's certificate.</summary>
    public TestCertificateAuthority Authority { get; } = new();

    /// <summary>The node; tests inspect it through its plain port.</summary>
    public DataNode Node => _node ?? throw new InvalidOperationException("not started");

    /// <summary>The node's TLS port.</summary>
    public int Port { get; } = FreePorts.One();

    public async Task InitializeAsync() =>
        _node = await DataNode.StartAsync(Authority.Settings(Port, "akkakv.tls.handshake-timeout=5s", "akkakv.log.level=debug"));

    public Task DisposeAsync()
    {
        _node?.Dispose();
        Authority.Dispose();
        return Task.CompletedTask;
    }

    /// <summary>A client that shows a certificate which the node accepts.</summary>
    public SslClientAuthenticationOptions Known() => Authority.Client(Authority.Node);

    /// <summary>Opens a connection to the TLS port.</summary>
    public Task<RespConnection> ConnectAsync(SslClientAuthenticationOptions? client = null) => RespConnection.OpenAsync(Port, client ?? Known());

    /// <summary>Sends one request on a TLS connection of its own.</summary>
    public Task<RespValue> CallAsync(params string[] request) => RespConnection.OnceAsync(Port, Known(), request);
}
