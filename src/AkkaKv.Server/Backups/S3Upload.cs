using System.Net;
using System.Numerics;
using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Stores;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace AkkaKv.Server.Backups;

/// <summary>Uploads one file to S3: as a multipart upload, or with a single PUT if the file has only one part.</summary>
/// <remarks>
/// Parts are equal: 8 MB for a shard of up to 20 GB, and at most 128 MB. Two of them are in memory at a time. Every upload has Content-MD5, which a bucket with
/// Object Lock requires.
/// </remarks>
internal sealed class S3Upload(S3RequestRunner calls, string key, long estimatedBytes) : IArchiveFileUpload
{
    private const int PartsMax = 10_000;
    private const int PartBytesMin = 8 << 20;
    private const int PartBytesMax = 128 << 20;

    /// <summary>A file still fits if it is this many times larger than estimated. Some values take more space in a snapshot than in memory.</summary>
    private const int EstimateErrorMax = 4;

    /// <summary>
    /// The timeout for completing a multipart upload grows by the time needed to transfer this many bytes per part, because an S3 server may need minutes to
    /// join many parts.
    /// </summary>
    private const long JoinBytesPerPart = 4096;

    private readonly List<PartETag> _parts = [];
    private string? _uploadId;
    private bool _hasLastPart;
    private long _sentBytes;

    public bool IsLost { get; private set; }

    public long? SentBytes => Volatile.Read(ref _sentBytes);

    /// <summary>
    /// Cloudflare R2 requires equal parts, so the size is chosen at the start: small parts need little memory, and large ones let a large file fit.
    /// </summary>
    public int PartBytes { get; } =
        (int)BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(estimatedBytes / (PartsMax / EstimateErrorMax), PartBytesMin, PartBytesMax));

    public async Task WriteAsync(ReadOnlyMemory<byte> part, CancellationToken stop)
    {
        if (_parts.Count == PartsMax)
        {
            throw new BackupException(
                BackupFailureKind.Other, $"s3://{calls.Bucket}/{key} needs more than {PartsMax} parts. Use more shards, or an archive in a directory.");
        }

        _uploadId ??= (await calls.RunAsync("write", key, 0, stop, (s3, limit) => s3.InitiateMultipartUploadAsync(calls.Bucket, key, limit))).UploadId;
        int number = _parts.Count + 1;
        var request = new UploadPartRequest
        {
            BucketName = calls.Bucket,
            Key = key,
            UploadId = _uploadId,
            PartNumber = number,
            InputStream = S3RequestRunner.AsStream(part),
            StreamTransferProgress = TrackFrom((long)_parts.Count * PartBytes),
            UseChunkEncoding = false,
        };
        _parts.Add(await calls.RunAsync("write", key, part.Length, stop, async (s3, limit) =>
        {
            try
            {
                request.MD5Digest = S3RequestRunner.ContentMd5(part);
                return new PartETag(number, (await s3.UploadPartAsync(request, limit)).ETag);
            }
            catch (AmazonS3Exception e) when (e.ErrorCode == "NoSuchUpload")
            {
                IsLost = true;
                throw;
            }
        }));
    }

    public async Task CompleteAsync(ReadOnlyMemory<byte> lastPart, CancellationToken stop)
    {
        if (_uploadId is null)
        {
            var request = new PutObjectRequest
            {
                BucketName = calls.Bucket,
                Key = key,
                InputStream = S3RequestRunner.AsStream(lastPart),
                StreamTransferProgress = TrackFrom(0),
                UseChunkEncoding = false,
            };
            await calls.RunAsync("write", key, lastPart.Length, stop, (s3, limit) =>
            {
                request.MD5Digest = S3RequestRunner.ContentMd5(lastPart);
                return s3.PutObjectAsync(request, limit);
            });
            return;
        }

        if (!_hasLastPart)
        {
            await WriteAsync(lastPart, stop);
        }

        _hasLastPart = true;
        await calls.RunAsync("write", key, _parts.Count * JoinBytesPerPart, stop, JoinAsync);
    }

    public Task AbortAsync() => _uploadId is null
        ? Task.CompletedTask
        : ConcurrentStoreCalls.SettleAsync(
            calls.RunAsync("discard", key, 0, CancellationToken.None, (s3, limit) => s3.AbortMultipartUploadAsync(calls.Bucket, key, _uploadId, limit)));

    private EventHandler<StreamTransferProgressArgs> TrackFrom(long offset) =>
        (_, progress) => Volatile.Write(ref _sentBytes, Math.Max(_sentBytes, offset + progress.TransferredBytes));

    private async Task<bool> JoinAsync(AmazonS3Client s3, CancellationToken limit)
    {
        try
        {
            await s3.CompleteMultipartUploadAsync(
                new CompleteMultipartUploadRequest { BucketName = calls.Bucket, Key = key, UploadId = _uploadId, PartETags = _parts }, limit);
        }
        catch (AmazonS3Exception e) when (e.ErrorCode == "NoSuchUpload")
        {
            // S3 no longer knows the multipart upload. Check whether the object exists, because an earlier attempt may have completed the upload and only its
            // reply was lost.
            IsLost = !await ExistsAsync(s3, limit);
            if (IsLost)
            {
                throw;
            }
        }

        return true;
    }

    private async Task<bool> ExistsAsync(AmazonS3Client s3, CancellationToken limit)
    {
        try
        {
            await s3.GetObjectMetadataAsync(calls.Bucket, key, limit);
            return true;
        }
        catch (AmazonS3Exception e) when (e.StatusCode == HttpStatusCode.NotFound)
        {
            return false;
        }
    }
}
