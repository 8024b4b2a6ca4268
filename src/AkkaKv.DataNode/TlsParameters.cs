using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Network.Tls;
using AkkaKv.Settings;

namespace AkkaKv.DataNode;

/// <summary>
/// Applies the TLS parameters of CONFIG SET. Related parameters, such as a certificate and its key, take effect together at the end of the command.
/// </summary>
/// <remarks>It never uses the disk. The files of <see cref="TlsFileSettings"/> were read before the command, and other settings need none.</remarks>
internal sealed class TlsParameters(TlsContext tls)
{
    private const string Prefix = "tls-";

    private bool _isTouched;
    private bool _areFilesTouched;

    /// <summary>Records that CONFIG SET has set or rolled back a TLS parameter; ignores other parameters.</summary>
    public void Touch(ConfigParameter parameter)
    {
        _isTouched |= parameter.Name.StartsWith(Prefix, StringComparison.Ordinal) && parameter != Setting.TlsReplication
            && parameter != Setting.TlsReloadSeconds;
        _areFilesTouched |= TlsFileSettings.Contains(parameter);
    }

    /// <summary>Applies the TLS parameters if a change has touched one. Returns an error text, in which case nothing has changed, or null.</summary>
    /// <param name="inForce">The settings after the change.</param>
    /// <param name="prepared">What was read for the running request; null if nothing was.</param>
    public string? Apply(ServerSettings inForce, IReadOnlyDictionary<FilePreparation, FilePreparationResult>? prepared)
    {
        if (!_isTouched)
        {
            return null;
        }

        var (settings, areFilesTouched) = (tls.Settings.With(inForce), _areFilesTouched);
        (_isTouched, _areFilesTouched) = (false, false);
        try
        {
            // Setting a path to its present value loads the files again. A rollback does that too, but its files need not have been read.
            if (settings.HasSameFilesAs(tls.Settings) && !(areFilesTouched && prepared is not null && HasAllFiles(prepared, settings)))
            {
                tls.ChangeOptions(settings);
            }
            else
            {
                Load(settings, prepared ?? new Dictionary<FilePreparation, FilePreparationResult>());
            }

            return null;
        }
        catch (TlsConfigurationException failure)
        {
            return $"Unable to update TLS configuration: {failure.Message}";
        }
    }

    private static bool HasAllFiles(IReadOnlyDictionary<FilePreparation, FilePreparationResult> prepared, TlsSettings settings) =>
        settings.Files.All(path => prepared.ContainsKey(new(FilePreparationKind.ReadTlsFile, path)))
        && (settings.CaDir.Length == 0 || prepared.ContainsKey(new(FilePreparationKind.ReadTlsDirectory, settings.CaDir)));

    private void Load(TlsSettings settings, IReadOnlyDictionary<FilePreparation, FilePreparationResult> prepared)
    {
        var listed = prepared.GetValueOrDefault(new(FilePreparationKind.ReadTlsDirectory, settings.CaDir)).Files;
        var files = new TlsFiles(
            path => listed?.GetValueOrDefault(path) ?? Get(FilePreparationKind.ReadTlsFile, path).Text,
            directory => Get(FilePreparationKind.ReadTlsDirectory, directory).Files!.Keys);
        tls.Change(settings, files, hasPipe: prepared.Values.Any(result => result.HasPipe));

        FilePreparationResult Get(FilePreparationKind kind, string path)
        {
            var result = prepared.GetValueOrDefault(new(kind, path), new("the TLS settings were changed meanwhile, or files are not read for this client"));
            return result.Error is null ? result : throw new IOException(result.Error);
        }
    }
}
