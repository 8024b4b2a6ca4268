using AkkaKv.Server.Backups;
using Amazon.Runtime;
using Amazon.S3;

namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>A MinIO on a loopback port, with one empty bucket. Neither it nor its clients call any other host.</summary>
public sealed class S3Server : IDisposable
{
    /// <summary>The name of the MinIO executable, for <see cref="RequiresProgramAttribute"/>.</summary>
    public const string Program = "minio";

    /// <summary>The bucket's name.</summary>
    public const string Bucket = "backups";

    private const string AccessKey = "test-access-key";
    private const string SecretKey = "test-secret-key";
    private const string Region = "us-east-1";

    private readonly TestDirectory _directory = new();

    private S3Server() => Process = Launch(SecretKey);

    /// <summary>The server's current process.</summary>
    public TestProcess Process { get; private set; }

    /// <summary>The S3 server's port.</summary>
    public int Port { get; } = FreePorts.One();

    /// <summary>The S3 server's endpoint URL.</summary>
    public string Endpoint => $"http://127.0.0.1:{Port}";

    /// <summary>The environment variables that point <c>akkakv</c> at this S3 server and give it the credentials.</summary>
    public IReadOnlyDictionary<string, string> Variables => VariablesFor(Endpoint);

    /// <summary>As <see cref="Variables"/>, for a proxy or a mock.</summary>
    public static IReadOnlyDictionary<string, string> VariablesFor(string endpoint) => new Dictionary<string, string>
    {
        ["AWS_ACCESS_KEY_ID"] = AccessKey,
        ["AWS_SECRET_ACCESS_KEY"] = SecretKey,
        ["AWS_SESSION_TOKEN"] = "",
        ["AWS_REGION"] = Region,
        ["AWS_ENDPOINT_URL"] = endpoint,
        ["AWS_ENDPOINT_URL_S3"] = endpoint,
        ["AWS_EC2_METADATA_DISABLED"] = "true",
    };

    /// <summary>Starts the S3 server, and waits until the bucket exists.</summary>
    public static async Task<S3Server> StartAsync()
    {
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        var server = new S3Server();
        try
        {
            using AmazonS3Client client = server.Connect();
            await Eventually.ResultAsync<object>("a bucket in MinIO", async () => await client.PutBucketAsync(Bucket));
            return server;
        }
        catch
        {
            server.Dispose();
            throw;
        }
    }

    /// <summary>Creates an S3 client with full permissions.</summary>
    public AmazonS3Client Connect() =>
        new(new BasicAWSCredentials(AccessKey, SecretKey),
            new AmazonS3Config { ServiceURL = Endpoint, AuthenticationRegion = Region, ForcePathStyle = true, MaxErrorRetry = 0 });

    /// <summary>Kills the S3 server and restarts it with the same files and port, without waiting until it is ready.</summary>
    public void Restart(string secretKey = SecretKey)
    {
        Process.Dispose();
        Process = Launch(secretKey);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Process.Dispose();
        _directory.Dispose();
    }

    internal S3Store OpenStore(string url, string secretKey = SecretKey, TimeSpan? timeout = null) => OpenStoreAt(Endpoint, url, secretKey, timeout);

    internal static S3Store OpenStoreAt(string endpoint, string url, string secretKey = SecretKey, TimeSpan? timeout = null)
    {
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        return S3Store.Open(url, endpoint, new BasicAWSCredentials(AccessKey, secretKey), Region, timeout);
    }

    private TestProcess Launch(string secretKey) => TestProcess.Start(
        "env", $"HOME={_directory.FullName}", $"MINIO_ROOT_USER={AccessKey}", $"MINIO_ROOT_PASSWORD={secretKey}", "MINIO_UPDATE=off",
        "MINIO_CALLHOME_ENABLE=off", "MINIO_BROWSER=off",
        Program, "server", "--quiet", "--address", $"127.0.0.1:{Port}", Path.Combine(_directory.FullName, "data"));
}
