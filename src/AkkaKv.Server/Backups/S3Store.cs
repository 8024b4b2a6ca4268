using System.Net;
using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Stores;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace AkkaKv.Server.Backups;

/// <summary>An archive below a prefix of an S3 bucket.</summary>
internal sealed class S3Store : IArchiveStore, IDisposable
{
    public const string Scheme = "s3://";

    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(15);

    private readonly S3RequestRunner _calls;
    private readonly string _prefix;

    private S3Store(S3RequestRunner calls, string prefix) => (_calls, _prefix) = (calls, prefix);

    public static string? DefaultEndpoint => Variable("AWS_ENDPOINT_URL_S3") ?? Variable("AWS_ENDPOINT_URL");

    public static string? DefaultRegion => Variable("AWS_REGION") ?? Variable("AWS_DEFAULT_REGION");

    public string Location => $"{Scheme}{_calls.Bucket}/{_prefix}".TrimEnd('/');

    /// <summary>
    /// Opens an S3 store and checks the arguments, without calling the server. Null arguments are taken from the environment, as in other AWS tools.
    /// </summary>
    public static S3Store Open(string url, string? endpoint, AWSCredentials? credentials = null, string? region = null, TimeSpan? timeout = null)
    {
        string[] parts = url.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) ? url[Scheme.Length..].TrimEnd('/').Split('/') : [""];
        if (parts.Any(part => part is "" or "." or "..") || !parts[0].All(symbol => char.IsAsciiLetterOrDigit(symbol) || symbol is '-' or '.' or '_'))
        {
            throw new BackupException(BackupFailureKind.Usage, "An archive in S3 is named s3://bucket/prefix, without credentials, a port or empty parts.");
        }

        endpoint ??= DefaultEndpoint;
        if (endpoint is not null && !(Uri.TryCreate(endpoint, UriKind.Absolute, out Uri? address) && address is { Scheme: "http" or "https", UserInfo: "" }))
        {
            throw new BackupException(BackupFailureKind.Usage, "The S3 endpoint must be a URL without credentials, such as https://minio.example.com:9000.");
        }

        region ??= DefaultRegion;
        return new S3Store(new S3RequestRunner(() => Connect(endpoint, credentials, region), parts[0], timeout ?? DefaultTimeout),
            string.Concat(parts[1..].Select(part => $"{part}/")));
    }

    public async Task<FolderEntries> ListAsync(string folder, CancellationToken stop)
    {
        string prefix = folder == "" ? _prefix : $"{_prefix}{folder}/";
        List<string> files = [], folders = [];
        ListObjectsV2Response? page = null;
        do
        {
            page = await ListPageAsync(prefix, "/", page, stop);
            files.AddRange((page.S3Objects ?? []).Select(file => file.Key[prefix.Length..]).Where(name => name != ""));
            folders.AddRange((page.CommonPrefixes ?? []).Select(below => below[prefix.Length..^1]));
        }
        while (page.IsTruncated == true);
        return new FolderEntries([.. files.Order(StringComparer.Ordinal)], [.. folders.Distinct().Order(StringComparer.Ordinal)]);
    }

    public Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> bytes, CancellationToken stop) =>
        _calls.RunAsync("write", _prefix + name, bytes.Length, stop, async (s3, limit) =>
    {
        try
        {
            await s3.PutObjectAsync(new PutObjectRequest
            {
                BucketName = _calls.Bucket,
                Key = _prefix + name,
                InputStream = S3RequestRunner.AsStream(bytes),
                MD5Digest = S3RequestRunner.ContentMd5(bytes),
                IfNoneMatch = "*",
                UseChunkEncoding = false,
            }, limit);
            return true;
        }
        catch (AmazonS3Exception e) when (e.StatusCode == HttpStatusCode.PreconditionFailed)
        {
            return false;
        }
    });

    public IArchiveFileUpload BeginUpload(string name, long estimatedBytes) => new S3Upload(_calls, _prefix + name, estimatedBytes);

    public Task<IArchiveFileDownload?> OpenAsync(string name, long offset, CancellationToken stop) =>
        _calls.RunAsync<IArchiveFileDownload?>("read", _prefix + name, 0, stop, async (s3, limit) =>
    {
        try
        {
            var request = new GetObjectRequest
            {
                BucketName = _calls.Bucket,
                Key = _prefix + name,
                ByteRange = offset > 0 ? new ByteRange($"bytes={offset}-") : null,
            };
            return new S3ObjectDownload(_calls, request.Key, await s3.GetObjectAsync(request, limit), offset);
        }
        catch (AmazonS3Exception e) when (e.ErrorCode == "NoSuchKey")
        {
            return null;
        }
    });

    public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken stop) => DeleteKeysAsync(names.Select(name => _prefix + name), stop);

    public async Task DeleteFolderAsync(string folder, CancellationToken stop)
    {
        ListObjectsV2Response? page = null;
        do
        {
            page = await ListPageAsync($"{_prefix}{folder}/", null, page, stop);
            await DeleteKeysAsync((page.S3Objects ?? []).Select(file => file.Key), stop);
        }
        while (page.IsTruncated == true);
    }

    public void Dispose() => _calls.Dispose();

    public static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;

    private static AmazonS3Client Connect(string? endpoint, AWSCredentials? credentials, string? region)
    {
        // The global factory also serves the clients that the SDK creates to assume a role.
        AWSConfigs.HttpClientFactory ??= new S3HttpClientFactory();

        // The archive has its own retries. Many S3-compatible servers reject the SDK's checksums, so uploads carry Content-MD5 instead.
        var config = new AmazonS3Config
        {
            MaxErrorRetry = 0,
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        if (endpoint is not null)
        {
            (config.ServiceURL, config.ForcePathStyle, config.AuthenticationRegion) = (endpoint, true, region ?? "us-east-1");
        }
        else if (region is not null)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
        }

        return credentials is null ? new AmazonS3Client(config) : new AmazonS3Client(credentials, config);
    }

    private Task<ListObjectsV2Response> ListPageAsync(string prefix, string? delimiter, ListObjectsV2Response? former, CancellationToken stop) =>
        _calls.RunAsync("list", prefix, 0, stop, (s3, limit) =>
            s3.ListObjectsV2Async(new ListObjectsV2Request
            {
                BucketName = _calls.Bucket,
                Prefix = prefix,
                Delimiter = delimiter,
                ContinuationToken = former?.NextContinuationToken,
            }, limit));

    /// <summary>
    /// Deletes the S3 objects with one request each, because S3-compatible servers disagree about which checksum the bulk DeleteObjects request needs.
    /// </summary>
    private async Task DeleteKeysAsync(IEnumerable<string> keys, CancellationToken stop) =>
        await ConcurrentStoreCalls.MapAsync(keys, key => _calls.RunAsync("delete", key, 0, stop, async (s3, limit) =>
    {
        try
        {
            await s3.DeleteObjectAsync(_calls.Bucket, key, limit);
            return true;
        }
        catch (AmazonS3Exception e) when (e.ErrorCode == "NoSuchKey")
        {
            return false;
        }
    }));

    private sealed class S3ObjectDownload(S3RequestRunner calls, string key, GetObjectResponse response, long offset) : IArchiveFileDownload
    {
        private const int ReadBytesMin = 256 * 1024;

        public long Length => offset + response.ContentLength;

        public Task<int> ReadAsync(Memory<byte> buffer, CancellationToken stop) =>
            calls.RunAsync("read", key, Math.Min(buffer.Length, ReadBytesMin), stop, (_, limit) =>
            response.ResponseStream.ReadAtLeastAsync(buffer, Math.Min(buffer.Length, ReadBytesMin), throwOnEndOfStream: false, limit).AsTask());

        public void Dispose() => response.Dispose();
    }
}
