using System.CommandLine;
using AkkaKv.Backup;
using AkkaKv.Backup.Stores;

namespace AkkaKv.Server.Backups;

/// <summary>The command-line option <c>--endpoint</c>, which names an S3 server. This class also opens the storage that holds a given backup archive.</summary>
internal sealed class ArchiveStoreOption
{
    private readonly Option<string?> _endpoint = new("--endpoint", "--endpoint-url")
    {
        Description = "An S3 server other than Amazon's. The default is $AWS_ENDPOINT_URL; credentials are found as by other AWS tools.",
        HelpName = "url",
        Recursive = true,
    };

    public ArchiveStoreOption(Command command) => command.Add(_endpoint);

    public static bool IsUrl(string archive) => archive.Contains("://", StringComparison.Ordinal);

    public string? ReadEndpoint(BackupJobContext run) => run.Arguments.GetValue(_endpoint);

    public IArchiveStore Open(BackupJobContext run, string archive)
    {
        if (archive.StartsWith(S3Store.Scheme, StringComparison.Ordinal))
        {
            return S3Store.Open(archive, run.Arguments.GetValue(_endpoint));
        }

        if (archive.Length == 0 || IsUrl(archive) || run.Arguments.GetValue(_endpoint) is not null)
        {
            throw new BackupException(BackupFailureKind.Usage, "An archive is a directory or s3://bucket/prefix. Only the latter has an --endpoint");
        }

        return new DirectoryArchiveStore(run.Loop, Path.GetFullPath(archive));
    }
}
