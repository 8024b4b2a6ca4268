using System.Net;
using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Server.Http;

namespace AkkaKv.EndToEnd.Tests.Operations;

[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class HttpRequestTests
{
    [Theory]
    [InlineData("GET / HTTP/1.1\r\nHost: node\r\n\r\n", "GET", "/", true)]
    [InlineData("GET /metrics?name[]=redis_up HTTP/1.1\r\nHost: node\r\nAccept: */*\r\n\r\n", "GET", "/metrics", true)]
    [InlineData("HEAD /health/live HTTP/1.1\r\nconnection: Close\r\n\r\n", "HEAD", "/health/live", false)]
    [InlineData("GET / HTTP/1.0\r\n\r\n", "GET", "/", false)]
    [InlineData("GET / HTTP/1.0\r\nConnection: keep-alive\r\nContent-Length: 0\r\n\r\n", "GET", "/", true)]
    public void A_request_is_read_however_it_arrives(string text, string method, string path, bool keepsAlive)
    {
        byte[] bytes = Encoding.Latin1.GetBytes(text);
        for (int length = 0; length < bytes.Length; length++)
        {
            Assert.Equal(HttpReadStatus.Incomplete, HttpRequest.TryRead(bytes.AsSpan(0, length), out _, out _));
        }

        Assert.Equal(HttpReadStatus.Ok, HttpRequest.TryRead([.. bytes, .. "GET"u8], out HttpRequest request, out int taken));
        Assert.Equal((method, path, keepsAlive), (request.Method, request.Path, request.KeepsAlive));
        Assert.Equal(bytes.Length, taken);
    }

    [Theory]
    [InlineData("PING\r\n\r\n")]
    [InlineData("*1\r\n$4\r\nPING\r\n\r\n")]
    [InlineData("GET http://elsewhere/ HTTP/1.1\r\n\r\n")]
    [InlineData("GET / HTTP/2.0\r\n\r\n")]
    [InlineData("GET / HTTP/1.1\r\nno colon\r\n\r\n")]
    [InlineData("GET / HTTP/1.1\r\n folded: line\r\n\r\n")]
    [InlineData("POST / HTTP/1.1\r\nContent-Length: -5\r\n\r\n")]
    [InlineData("POST / HTTP/1.1\r\nContent-Length: 99999999999999999999\r\n\r\n")]
    [InlineData("POST / HTTP/1.1\r\nContent-Length: 5\r\nContent-Length: 6\r\n\r\nhello")]
    [InlineData("POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n")]
    [InlineData("POST / HTTP/1.1\r\nAccept: */*\nContent-Length: 5\r\n\r\n")]
    [InlineData("GET /\rHost: node HTTP/1.1\r\n\r\n")]
    public void Anything_but_a_page_request_is_refused(string text) =>
        Assert.Equal(HttpReadStatus.Refused, HttpRequest.TryRead(Encoding.Latin1.GetBytes(text), out _, out _));

    [Fact]
    public async Task Requests_and_their_bodies_are_kept_apart_on_one_connection()
    {
        var random = new Random(78);
        byte[][] bodies = [.. Enumerable.Range(0, 200).Select(_ => random.GetItems("\r\nGET /*"u8, random.Next(3) * random.Next(10_000)))];
        using var stream = new MemoryStream([.. bodies.SelectMany((body, index) => Encoding.Latin1.GetBytes(
            $"POST /{index} HTTP/1.1\r\nhost: h\r\nORIGIN: o\r\nAuthorization: a\r\nContent-Length: {body.Length}\r\n\r\n").Concat(body))]);
        var reader = new HttpReader(stream);
        foreach ((int index, byte[] body) in bodies.Index())
        {
            var expected = new HttpRequest("POST", $"/{index}", true) { BodyLength = body.Length, Host = "h", Origin = "o", Authorization = "a" };
            Assert.Equal((HttpReadStatus.Ok, expected), await reader.ReadHeadAsync(CancellationToken.None));
            Assert.Equal(body, await reader.ReadBodyAsync(CancellationToken.None));
        }

        Assert.Equal(HttpReadStatus.Incomplete, (await reader.ReadHeadAsync(CancellationToken.None)).Status);
    }

    [Theory]
    [InlineData("10.0.0.1:8080", "http://10.0.0.1:8080", true)]
    [InlineData("[::1]:8080", "https://[::1]:8080", true)]
    [InlineData("LOCALHOST:8080", null, true)]
    [InlineData("kv.example", "https://kv.example", true)]
    [InlineData(null, null, false)]
    [InlineData("other.example", "http://other.example", false)]
    [InlineData("kv.example.other.example", null, false)]
    [InlineData("10.0.0.1.other.example", null, false)]
    [InlineData("kv.example, other.example", null, false)]
    [InlineData("kv.example", "http://other.example", false)]
    [InlineData("kv.example", "null", false)]
    [InlineData("10.0.0.1:8080", "http://10.0.0.1:8081", false)]
    public void Only_the_page_itself_under_a_known_name_passes_the_site_check(string? host, string? origin, bool passes) =>
        Assert.Equal(passes, new SiteCheck(["kv.example"]).FindProblem(new HttpRequest("POST", "/", true) { Host = host, Origin = origin }) is null);

    [Theory]
    [InlineData("127.0.0.1", "localhost:8080", true)]
    [InlineData("::ffff:127.0.0.1", "127.0.0.1:8080", true)]
    [InlineData("10.0.0.2", "localhost:8080", false)]
    [InlineData("127.0.0.1", "kv.example", false)]
    public void A_browser_is_local_only_if_both_its_address_and_its_URL_are(string peer, string host, bool isLocal) =>
        Assert.Equal(isLocal, IsLocal(peer, $"HTTP/1.1\r\nHost: {host}\r\nOrigin: http://{host}"));

    [Theory]
    [InlineData("HTTP/1.1")]
    [InlineData("HTTP/1.0\r\nOrigin: http://127.0.0.1:8080\r\nConnection: close")]
    [InlineData("HTTP/1.1\r\nOrigin: http://127.0.0.1:8080\r\nX-Forwarded-For: 10.0.0.2")]
    [InlineData("HTTP/1.1\r\nOrigin: http://127.0.0.1:8080\r\nForwarded: for=10.0.0.2")]
    [InlineData("HTTP/1.1\r\nOrigin: http://127.0.0.1:8080\r\nVia: 1.1 proxy")]
    public void The_client_of_a_proxy_that_sends_our_own_address_as_the_host_is_not_local(string lines) =>
        Assert.False(IsLocal("127.0.0.1", $"{lines}\r\nHost: 127.0.0.1:8080"));

    [Fact]
    public void A_request_without_end_is_refused_when_the_buffer_is_full() =>
        Assert.Equal(HttpReadStatus.Refused, HttpRequest.TryRead(new byte[HttpRequest.LengthMax], out _, out _));

    private static bool IsLocal(string peer, string lines)
    {
        Assert.Equal(HttpReadStatus.Ok, HttpRequest.TryRead(Encoding.Latin1.GetBytes($"POST /data/login {lines}\r\n\r\n"), out HttpRequest request, out _));
        return SiteCheck.IsLocal(new HttpCall(request, IPAddress.Parse(peer), false, () => Task.FromResult<byte[]>([])));
    }
}
