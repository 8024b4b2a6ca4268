using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Settings;

/// <summary>What tells servers apart that keep their data files in the same directory.</summary>
/// <param name="Address">The server's configured name, or else where it listens.</param>
/// <param name="Dump">The name of its RDB file.</param>
/// <param name="AppendOnlyFile">The directory and name of its append-only file.</param>
public sealed record ServerIdentity(string Address, string Dump, string AppendOnlyFile)
{
    /// <summary>The identity of a server with these settings.</summary>
    public static ServerIdentity Of(NodeSettings settings) => new(
        settings.IsNamed || !settings.Has(RoleSet.Data)
            ? settings.Name
            : $"{settings.Gateway.Host} {settings.Gateway.Port} {settings.Gateway.TlsPort} {settings.Gateway.UnixSocket?.Path}".TrimEnd(),
        settings.Has(RoleSet.Data) ? settings.Get(Setting.DbFileName) : "",
        $"{settings.Get(Setting.AppendDirName)}-{settings.Get(Setting.AppendFileName)}");
}
