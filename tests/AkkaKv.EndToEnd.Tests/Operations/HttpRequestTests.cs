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
        Assert.Equal(new HttpRequest(method, path, keepsAlive), request);
        Assert.Equal(bytes.Length, taken);
    }

    [Theory]
    [InlineData("PING\r\n\r\n")]
    [InlineData("*1\r\n$4\r\nPING\r\n\r\n")]
    [InlineData("GET http://elsewhere/ HTTP/1.1\r\n\r\n")]
    [InlineData("GET / HTTP/2.0\r\n\r\n")]
    [InlineData("GET / HTTP/1.1\r\nno colon\r\n\r\n")]
    [InlineData("GET / HTTP/1.1\r\n folded: line\r\n\r\n")]
    [InlineData("POST / HTTP/1.1\r\nContent-Length: 5\r\n\r\nhello")]
    [InlineData("POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n")]
    public void Anything_but_a_page_request_is_refused(string text) =>
        Assert.Equal(HttpReadStatus.Refused, HttpRequest.TryRead(Encoding.Latin1.GetBytes(text), out _, out _));

    [Fact]
    public void A_request_without_end_is_refused_when_the_buffer_is_full() =>
        Assert.Equal(HttpReadStatus.Refused, HttpRequest.TryRead(new byte[HttpRequest.LengthMax], out _, out _));
}
