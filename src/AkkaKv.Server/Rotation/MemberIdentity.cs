using AkkaKv.Actors.Remoting;
using AkkaKv.Cluster.Machines;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Server.Start;
using Google.Protobuf;

namespace AkkaKv.Server.Rotation;

/// <summary>The certificates and secrets with which a command calls a machine as a member.</summary>
internal sealed record MemberIdentity(TlsContext Tls, CurrentAndPreviousSecret Secret)
{
    /// <summary>Where the machines are that have moved; null if the caller has an address from the operator, and takes any member there.</summary>
    public AddressBook? Addresses { get; init; }

    /// <summary>The identity that a machine's files give.</summary>
    public static MemberIdentity Of(MemberAccess access) => new(access.Tls, access.Settings.Cluster.Secret.Value);

    /// <summary>An identity that exists only in memory, with a certificate of one token. It also trusts machines that use the other.</summary>
    public static MemberIdentity Of(JoinToken token, JoinToken? other = null)
    {
        var (authority, certificate, key) = token.IssueCertificate();
        string authorities = $"{authority}\n{other?.ExportAuthority()}";
        var tls = new TlsContext(new TlsSettings());
        var files = new TlsFiles(name => name == nameof(authorities) ? authorities : $"{certificate}\n{key}", _ => []);
        tls.Change(new TlsSettings { CaFile = nameof(authorities), CertFile = nameof(certificate), KeyFile = nameof(key) }, files, hasPipe: false);
        return new MemberIdentity(tls, new CurrentAndPreviousSecret(token.ClusterSecret, other?.ClusterSecret ?? ""));
    }

    /// <summary>Whether a call has failed because the machine's certificate is from an authority that the caller does not know.</summary>
    public static bool IsOtherAuthority(Exception failure) => failure.InnerException is System.Security.Authentication.AuthenticationException;

    /// <summary>Sends a request, and returns the machine's report; null if the machine refuses the request, as an earlier release does.</summary>
    /// <exception cref="IOException">The connection broke.</exception>
    public static async Task<SecretReport?> AskAsync(RespClient client, SecretRequest request, CancellationToken cancel)
    {
        RespValue reply = await client.CallAsync(cancel, "CLIENT", "ROUTED", "SECRETS", Convert.ToBase64String(request.ToByteArray())).ConfigureAwait(false);
        return reply.IsError ? null : SecretReport.Parser.ParseFrom(Convert.FromBase64String(reply.Text));
    }

    /// <summary>Connects to a machine's data node.</summary>
    public async Task<RespClient> ConnectAsync(HostPort dataNode, CancellationToken cancel)
    {
        RespClient client = await RespClient.ConnectAsync(Addresses?.Resolve(dataNode) ?? dataNode, Tls, cancel).ConfigureAwait(false);
        client.Introduce(new MemberProof(Secret, dataNode, HasPassword: true) { IsForAnyMember = Addresses is null });
        return client;
    }

    /// <summary>Asks a machine for its report, on a connection of its own.</summary>
    public async Task<SecretReport?> AskAsync(HostPort dataNode, CancellationToken cancel)
    {
        using RespClient client = await ConnectAsync(dataNode, cancel).ConfigureAwait(false);
        return await AskAsync(client, new SecretRequest(), cancel).ConfigureAwait(false);
    }
}
