using System.Runtime.InteropServices;
using System.Security.Authentication;
using System.Security.Cryptography;
using AkkaKv.Backup;
using Amazon.Runtime;
using Amazon.Runtime.CredentialManagement;
using Amazon.S3;
using Amazon.S3.Model;

namespace AkkaKv.Server.Backups;

/// <summary>Makes calls to one bucket on the thread pool, with a time limit, and turns their failures into <see cref="BackupException"/>s.</summary>
internal sealed class S3RequestRunner(Func<AmazonS3Client> connect, string bucket, TimeSpan timeout) : IDisposable
{
    /// <summary>The lowest S3 transfer rate, in bytes per millisecond; a slower transfer counts as stalled.</summary>
    private const int BytesPerMsMin = 64;

    private readonly Lazy<AmazonS3Client> _client = new(connect, LazyThreadSafetyMode.PublicationOnly);

    public string Bucket => bucket;

    public static MemoryStream AsStream(ReadOnlyMemory<byte> bytes) =>
        MemoryMarshal.TryGetArray(bytes, out var array)
            ? new MemoryStream(array.Array!, array.Offset, array.Count, writable: false)
            : new MemoryStream(bytes.ToArray());

    /// <summary>The Content-MD5 header of an upload. Amazon requires a checksum in buckets that have a default Object Lock retention.</summary>
    public static string ContentMd5(ReadOnlyMemory<byte> bytes) => Convert.ToBase64String(MD5.HashData(bytes.Span));

    public async Task<T> RunAsync<T>(string verb, string key, long bytes, CancellationToken stop, Func<AmazonS3Client, CancellationToken, Task<T>> call)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(timeout + TimeSpan.FromMilliseconds(bytes / BytesPerMsMin));
        try
        {
            return await Task.Run(() => call(_client.Value, limit.Token), stop);
        }
        catch (InvalidObjectStateException cold)
        {
            string storage = cold.StorageClass?.Value is { Length: > 0 } name ? $"the storage class {name}" : "a cold storage class such as GLACIER";
            throw new BackupException(BackupFailureKind.Damaged, $"s3://{bucket}/{key} is in {storage}. To use this backup, have the store restore its files.")
            {
                IsInColdStorage = true,
            };
        }
        catch (Exception e)
        {
            stop.ThrowIfCancellationRequested();
            (BackupFailureKind failure, string reason) = Explain(e);
            throw new BackupException(failure, $"Cannot {verb} s3://{bucket}/{key}: {reason.TrimEnd('.')}.");
        }
    }

    public void Dispose()
    {
        if (_client.IsValueCreated)
        {
            _client.Value.Dispose();
        }
    }

    private static (BackupFailureKind Failure, string Reason) Explain(Exception error) => error switch
    {
        OperationCanceledException or TimeoutException => (BackupFailureKind.Unreachable, "the server does not answer"),
        _ when error.GetBaseException() is AuthenticationException tls =>
            (BackupFailureKind.Denied, $"TLS has failed ({tls.Message.TrimEnd('.')}). Check the endpoint, or put its chain of CAs in SSL_CERT_FILE"),
        AmazonServiceException refusal => Explain(refusal),
        AmazonClientException when error.Message.Contains("RegionEndpoint", StringComparison.Ordinal) =>
            (BackupFailureKind.Usage, "no region is set. Set AWS_REGION, or name an endpoint"),
        ProfileNotFoundException or ProcessAWSCredentialException =>
            (BackupFailureKind.Denied, "the AWS profile is missing or gives no credentials. Check AWS_PROFILE"),
        AmazonClientException when error.Message.Contains("credentials", StringComparison.OrdinalIgnoreCase) =>
            (BackupFailureKind.Denied,
                "no usable AWS credentials were found. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE, or give the machine a role"),

        // Treat all other exceptions from the AWS SDK as transient, so that a continuous backup survives them. The SDK throws many different types.
        _ => (BackupFailureKind.Unreachable, error.Message),
    };

    private static (BackupFailureKind Failure, string Reason) Explain(AmazonServiceException refusal)
    {
        string answer = $"the server answers {(int)refusal.StatusCode} {refusal.ErrorCode}";
        return (refusal.ErrorCode, (int)refusal.StatusCode) switch
        {
            (_, 0) => (BackupFailureKind.Unreachable, refusal.Message),
            ("NoSuchBucket", _) => (BackupFailureKind.Usage, "the bucket does not exist. Create it, or check its name"),
            ("AuthorizationHeaderMalformed", _) or (_, 301) => (BackupFailureKind.Usage, $"{answer}. Set AWS_REGION to the bucket's region"),
            ("RequestTimeTooSkewed", _) => (BackupFailureKind.Denied, $"{answer}. Set this machine's clock"),
            (_, 501) => (BackupFailureKind.Other, $"{answer}. An archive needs a store with conditional writes (If-None-Match)"),
            ("RequestTimeout" or "IncompleteBody" or "NoSuchUpload" or "QuotaExceeded" or "XMinioAdminBucketQuotaExceeded" or "InternalError" or "SlowDown", _)
                or ("BadDigest", _) or (_, 408 or 409 or 429 or >= 500) => (BackupFailureKind.Unreachable, answer),
            ("ExpiredToken" or "InvalidToken" or "TokenRefreshRequired", _) or (_,
                401 or 403) => (BackupFailureKind.Denied, $"{answer}. Check the AWS credentials and their permissions"),
            _ => (BackupFailureKind.Other, $"{answer} ({refusal.Message.TrimEnd('.')})"),
        };
    }
}
