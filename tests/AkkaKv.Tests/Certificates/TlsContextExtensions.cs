using AkkaKv.Network.Tls;

namespace AkkaKv.Tests.Certificates;

internal static class TlsContextExtensions
{
    /// <summary>Applies settings with the files that are on the disk now, as CONFIG SET of a path does.</summary>
    public static void Change(this TlsContext tls, TlsSettings settings) => tls.Change(settings, TlsFiles.OnDisk(foundPipe: () => { }), hasPipe: false);
}
