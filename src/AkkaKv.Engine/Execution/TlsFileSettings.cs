using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Host;

namespace AkkaKv.Engine.Execution;

/// <summary>The TLS settings whose change makes a node load all of its certificates and keys again.</summary>
public static class TlsFileSettings
{
    private static readonly ConfigParameter[] Paths =
        [Setting.TlsCertFile, Setting.TlsKeyFile, Setting.TlsClientCertFile, Setting.TlsClientKeyFile, Setting.TlsCaFile, Setting.TlsCaDir];

    /// <summary>Whether a parameter names a file or a directory, or is the password of a key file.</summary>
    public static bool Contains(ConfigParameter parameter) =>
        Paths.Contains(parameter) || parameter == Setting.TlsKeyPassword || parameter == Setting.TlsClientKeyPassword;

    /// <summary>The reads that loading needs once the settings have the new values.</summary>
    internal static IEnumerable<FilePreparation> ListReads(ServerSettings settings, Dictionary<ConfigParameter, string> newValues) =>
        from parameter in Paths
        let path = newValues.GetValueOrDefault(parameter) ?? parameter.Show(settings)
        where path.Length > 0
        select new FilePreparation(parameter == Setting.TlsCaDir ? FilePreparationKind.ReadTlsDirectory : FilePreparationKind.ReadTlsFile, path);
}
