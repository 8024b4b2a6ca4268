using System.Net;
using System.Text;
using AkkaKv.Server.Http;
using AkkaKv.Server.Page;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes what a client of the HTTP port reaches without a password: requests, bodies, the site check, the page's files and the login. The responses must not
/// depend on how the bytes are split.
/// </summary>
internal sealed class HttpFuzzTarget : IFuzzTarget
{
    public const string TargetName = "http";

    private static readonly string[] Methods = ["GET", "HEAD", "POST", "POST"];
    private static readonly string[] Paths = ["/", "/dom.js", "/status?a=b", "/../x", "/data/", "/data/login", "/data/login", "/data/exchange/a/0"];
    private static readonly string[] Hosts = ["localhost", "127.0.0.1:8080", "[::1]:8080", "[::ffff:127.0.0.1]", "kv.example", "other.example"];

    private static readonly string[] Headers =
    [
        "Accept: */*", "Connection: keep-alive", "Connection: close", "Authorization: Bearer abc", "X-Forwarded-For: 10.0.0.2", "Transfer-Encoding: chunked",
        "Cookie: " + new string('c', HttpRequest.LengthMax / 2),
    ];

    private readonly SiteCheck _site = new(["kv.example"]);

    // The refusal repeats the login, so that a misread body changes the response.
    private readonly DataRoutes _data = new((login, isLocal) => throw new PageRefusalException(401, $"{string.Join(' ', login.Command)} {isLocal}"));

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words { get; } =
        [.. Methods, .. Paths, .. Hosts, .. Headers, "\r\n", "\r\n\r\n", "\n", "\0", ": ", " HTTP/1.0", "Content-Length: ", "16385", "9223372036854775807"];

    /// <inheritdoc/>
    public byte[] Generate(Random random) => Encoding.Latin1.GetBytes(string.Concat(Enumerable.Range(0, random.Next(1, 5)).Select(_ => CreateRequest(random))));

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        int pieceLength = 1 + (input.Length % 7) + (input.Length / 256);
        if (!Serve(input, int.MaxValue).AsSpan().SequenceEqual(Serve(input, pieceLength)))
        {
            throw new FuzzFindingException($"the responses differ when the input arrives in pieces of {pieceLength} bytes");
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _data.Dispose();

    private static string CreateRequest(Random random)
    {
        var (method, path, host) = (Methods[random.Next(Methods.Length)], Paths[random.Next(Paths.Length)], Hosts[random.Next(Hosts.Length)]);
        string body = method == "POST" ? "default\n" + random.GetString("\r\nGET /", random.Next(random.Next(20) == 0 ? 20_000 : 20)) : "";
        string[] headers = [$"Host: {host}", $"Origin: http://{host}", $"Content-Length: {body.Length}", .. random.GetItems(Headers, random.Next(3))];
        return $"{method} {path} HTTP/1.1\r\n{string.Join("\r\n", headers)}\r\n\r\n{body}";
    }

    private byte[] Serve(byte[] input, int pieceLength)
    {
        using var client = new ScriptedClient(input, pieceLength);
        try
        {
            new HttpConnection(IPAddress.Loopback, isEncrypted: false, AnswerAsync, CancellationToken.None).ServeAsync(client).GetAwaiter().GetResult();
        }
        catch (EndOfStreamException)
        {
            // The input ends in the middle of a body.
        }

        return client.ToArray();
    }

    private async Task<HttpResponse> AnswerAsync(HttpCall call)
    {
        if (call.Request.BodyLength < 0 || call.Request.ToString().AsSpan().ContainsAny("\r\n\0"))
        {
            throw new FuzzFindingException($"accepted {call.Request}");
        }

        if (!call.Request.Path.StartsWith("/data/", StringComparison.Ordinal))
        {
            return call.RefuseUnlessRead() ?? StatusPageFiles.Find(call.Request.Path) ?? HttpResponse.Text(404, call.Request.ToString());
        }

        try
        {
            return _site.FindProblem(call.Request) is { } problem
                ? HttpResponse.Text(403, problem)
                : throw new FuzzFindingException($"answered {(await _data.AnswerAsync(call)).Status} without a login");
        }
        catch (PageRefusalException refusal)
        {
            return HttpResponse.Text(refusal.Status, refusal.Message);
        }
    }

    /// <summary>Gives its input to the reader in pieces, and keeps what is written.</summary>
    private sealed class ScriptedClient(byte[] input, int pieceLength) : MemoryStream
    {
        private int _sent;

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            int length = Math.Min(Math.Min(pieceLength, buffer.Length), input.Length - _sent);
            input.AsMemory(_sent, length).CopyTo(buffer);
            _sent += length;
            return ValueTask.FromResult(length);
        }
    }
}
