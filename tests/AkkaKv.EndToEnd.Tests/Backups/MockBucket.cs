using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Backups;

/// <summary>
/// An S3 bucket on loopback with rules that MinIO lacks. It always demands Content-MD5, as Amazon does under Object Lock, and equal parts, as R2 does.
/// </summary>
internal sealed class MockBucket : IDisposable
{
    public const string Url = "s3://bucket";

    private readonly HttpListener _listener = new();
    private readonly ConcurrentDictionary<(string Key, int Number), byte[]> _parts = [];

    public MockBucket()
    {
        _listener.Prefixes.Add($"{Endpoint}/");
        _listener.Start();
        _ = Task.Run(ServeAsync);
    }

    public int Port { get; } = FreePorts.One();

    public string Endpoint => $"http://127.0.0.1:{Port}";

    public ConcurrentDictionary<string, byte[]> Objects { get; } = [];

    /// <summary>The objects that a lifecycle rule has moved to the storage class DEEP_ARCHIVE.</summary>
    public string[] Cold { get; set; } = [];

    public bool IgnoresConditions { get; init; }

    /// <summary>Whether answers stop after the first byte of their body.</summary>
    public bool Stalls { get; set; }

    public void Dispose() => _listener.Abort();

    private static (int, byte[]) Xml(string text, int status = 200) => (status, Encoding.UTF8.GetBytes(text));

    private static (int, byte[]) Error(int status, string code, string more = "") =>
        Xml($"<Error><Code>{code}</Code><Message>refused</Message>{more}</Error>", status);

    private async Task ServeAsync()
    {
        while (_listener.IsListening)
        {
            try
            {
                var call = await _listener.GetContextAsync();
                using var received = new MemoryStream();
                await call.Request.InputStream.CopyToAsync(received);
                var (status, body) = Answer(call.Request, received.ToArray());
                (call.Response.StatusCode, call.Response.ContentLength64) = (status, body.Length);
                call.Response.AddHeader("ETag", $"\"{Convert.ToHexStringLower(MD5.HashData(call.Request.HttpMethod == "PUT" ? received.ToArray() : body))}\"");
                var stalls = Stalls;
                await call.Response.OutputStream.WriteAsync(body.AsMemory(0, stalls ? 1 : body.Length));
                if (!stalls)
                {
                    call.Response.Close();
                }
            }
            catch (Exception e) when (e is HttpListenerException or IOException or ObjectDisposedException)
            {
                // The client or the test has ended.
            }
        }
    }

    private (int Status, byte[] Body) Answer(HttpListenerRequest request, byte[] body)
    {
        var (key, query) = (request.Url!.LocalPath["/bucket".Length..].TrimStart('/'), request.QueryString);
        switch (request.HttpMethod)
        {
            case "PUT" when request.Headers["Content-MD5"] != Convert.ToBase64String(MD5.HashData(body)):
                return Error(400, "InvalidRequest");
            case "PUT" when request.Headers["If-None-Match"] == "*" && Objects.ContainsKey(key) && !IgnoresConditions:
                return Error(412, "PreconditionFailed");
            case "PUT" when query["partNumber"] is { } number:
                _parts[(key, int.Parse(number, null))] = body;
                return (200, []);
            case "PUT":
                Objects[key] = body;
                return (200, []);
            case "POST":
                return query["uploadId"] is null ? Xml("<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>") : Join(key);
            case "DELETE":
                Objects.TryRemove(key, out _);
                return (204, []);
            case "GET" when query["list-type"] is not null:
                return List(query["prefix"] ?? "", query["delimiter"] is not null);
            case "GET" when Cold.Contains(key):
                return Error(403, "InvalidObjectState", "<StorageClass>DEEP_ARCHIVE</StorageClass>");
            default:
                return Objects.TryGetValue(key, out var bytes) ? (200, bytes) : Error(404, "NoSuchKey");
        }
    }

    private (int, byte[]) Join(string key)
    {
        byte[][] parts = [.. _parts.Where(part => part.Key.Key == key).OrderBy(part => part.Key.Number).Select(part => part.Value)];
        if (parts[..^1].Any(part => part.Length != parts[0].Length) || parts[^1].Length > parts[0].Length)
        {
            return Error(400, "InvalidPart");
        }

        Objects[key] = [.. parts.SelectMany(part => part)];
        return Xml($"<CompleteMultipartUploadResult><Key>{key}</Key></CompleteMultipartUploadResult>");
    }

    private (int, byte[]) List(string prefix, bool hasFolders)
    {
        var rows = Objects.Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal)).Select(key =>
            hasFolders && key.IndexOf('/', prefix.Length) is >= 0 and var slash
                ? $"<CommonPrefixes><Prefix>{key[..(slash + 1)]}</Prefix></CommonPrefixes>"
                : $"<Contents><Key>{key}</Key></Contents>");
        return Xml($"<ListBucketResult><IsTruncated>false</IsTruncated>{string.Concat(rows.Distinct())}</ListBucketResult>");
    }
}
