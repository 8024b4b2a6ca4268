using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;

namespace AkkaKv.Network.Tls;

/// <summary>
/// The open connections of a <see cref="TlsContext"/>, in both directions. When a reload has dropped an authority, those whose peer is no longer trusted are
/// closed, so that a retired key loses the links that it has open. Safe from any thread.
/// </summary>
public sealed class TlsLinks(TlsContext context)
{
    /// <summary>A step closes one link in so many, and at least one, so that no number of links keeps the last open for long.</summary>
    private const int StepsMax = 20;

    /// <summary>Weak, so that no connection has to report its end.</summary>
    private readonly ConditionalWeakTable<Socket, TlsLink> _links = [];
    private int _drops;
    private int _closedPerStep;

    /// <summary>Whether a link that began before an authority was dropped has yet to be checked.</summary>
    public bool HasOutdated => FindOutdated().Any();

    /// <summary>Closes a share of the links whose peer is no longer trusted. Returns whether any link remains to be checked.</summary>
    public bool CloseSomeOutdated()
    {
        var (drops, left) = (Volatile.Read(ref _drops), Volatile.Read(ref _closedPerStep));
        foreach (var (socket, link) in FindOutdated())
        {
            if (left == 0)
            {
                return true;
            }

            if (!IsTrusted(link.PeerCertificate) && TryShutDown(socket))
            {
                left--;
            }

            link.Drops = drops;
        }

        return false;
    }

    /// <summary>Adds a connection. Call it before the handshake's options are read, so that no reload comes between unnoticed.</summary>
    internal TlsLink Add(Socket socket)
    {
        var link = new TlsLink { Drops = Volatile.Read(ref _drops) };
        _links.AddOrUpdate(socket, link);
        return link;
    }

    /// <summary>Called after the new authorities are in use.</summary>
    internal void OnAuthorityDropped()
    {
        Interlocked.Increment(ref _drops);
        Volatile.Write(ref _closedPerStep, 1 + (FindOutdated().Count() / StepsMax));
    }

    /// <summary>The socket's owner sees the end of the stream, and closes it.</summary>
    private static bool TryShutDown(Socket socket)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Both);
            return true;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }

    private IEnumerable<KeyValuePair<Socket, TlsLink>> FindOutdated() =>
        _links.Where(entry => entry.Value.Drops != Volatile.Read(ref _drops) && !entry.Key.SafeHandle.IsClosed);

    private bool IsTrusted(byte[]? peer)
    {
        using var certificate = peer is null ? null : X509CertificateLoader.LoadCertificate(peer);
        return certificate is not null && context.FindNodeCertificateProblem(certificate, sent: null) is null;
    }
}

/// <summary>One connection of <see cref="TlsLinks"/>.</summary>
internal sealed class TlsLink
{
    private volatile byte[]? _peerCertificate;
    private volatile int _drops;

    /// <summary>How often authorities had been dropped when the peer was last checked.</summary>
    public int Drops
    {
        get => _drops;
        set => _drops = value;
    }

    /// <summary>Null during the handshake, and if the peer has shown none.</summary>
    public byte[]? PeerCertificate => _peerCertificate;

    /// <summary>Notes the peer's certificate after the handshake.</summary>
    public void OnEstablished(SslStream stream) => _peerCertificate = stream.RemoteCertificate?.GetRawCertData();
}
