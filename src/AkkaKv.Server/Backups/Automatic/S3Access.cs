using AkkaKv.Backup;
using Amazon.Runtime;

namespace AkkaKv.Server.Backups.Automatic;

/// <summary>How the machines reach a bucket. Each takes what is null here from its own environment, as other AWS tools do.</summary>
internal sealed class S3Access
{
    public string? Endpoint { get; init; }

    public string? Region { get; init; }

    public string? AccessKeyId { get; init; }

    public string? SecretAccessKey { get; init; }

    /// <summary>Takes the variables of this process. Roles and profiles are not copied, because their keys may change.</summary>
    /// <param name="endpoint">The value of <c>--endpoint</c>.</param>
    public static S3Access FromEnvironment(string? endpoint)
    {
        var (id, secret) = (S3Store.Variable("AWS_ACCESS_KEY_ID")?.Trim(), S3Store.Variable("AWS_SECRET_ACCESS_KEY")?.Trim());
        if ((id is null) != (secret is null))
        {
            throw new BackupException(BackupFailureKind.Usage, "Set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or neither.");
        }

        if (id is not null && S3Store.Variable("AWS_SESSION_TOKEN") is not null)
        {
            throw new BackupException(BackupFailureKind.Usage,
                "Keys with an AWS_SESSION_TOKEN expire, and would end the backup. Use lasting keys, or unset all three and give the machines a role.");
        }

        return new S3Access { Endpoint = endpoint ?? S3Store.DefaultEndpoint, Region = S3Store.DefaultRegion, AccessKeyId = id, SecretAccessKey = secret };
    }

    public S3Store Open(string url) => S3Store.Open(url, Endpoint, AccessKeyId is null ? null : new BasicAWSCredentials(AccessKeyId, SecretAccessKey), Region);
}
