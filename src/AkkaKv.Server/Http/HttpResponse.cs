using System.Globalization;
using System.Text;

namespace AkkaKv.Server.Http;

/// <summary>An HTTP response.</summary>
/// <param name="Status">The HTTP status code.</param>
/// <param name="ContentType">The body's media type.</param>
/// <param name="Body">The bytes of the response body.</param>
internal sealed record HttpResponse(int Status, string ContentType, byte[] Body)
{
    private const string PlainText = "text/plain; charset=utf-8";

    /// <summary>Creates a plain-text response of one line.</summary>
    public static HttpResponse Text(int status, string text) => new(status, PlainText, Encoding.UTF8.GetBytes(text + "\n"));

    /// <summary>Creates a successful response with a JSON document.</summary>
    public static HttpResponse Json(byte[] document) => new(200, "application/json", document);

    /// <summary>Encodes the response. Its headers forbid caching, loading from other origins, and framing.</summary>
    /// <param name="withBody">Whether the body is sent after the headers. It is left out for a HEAD request.</param>
    /// <param name="keepsAlive">Whether the connection stays open.</param>
    public byte[] ToBytes(bool withBody, bool keepsAlive)
    {
        string head = string.Create(CultureInfo.InvariantCulture, $"""
            HTTP/1.1 {Status} {Reason}
            Content-Type: {ContentType}
            Content-Length: {Body.Length}
            Cache-Control: no-store
            X-Content-Type-Options: nosniff
            Content-Security-Policy: default-src 'none'; connect-src 'self'; script-src 'self'; style-src 'self'; img-src data:; frame-ancestors 'none'
            Connection: {(keepsAlive ? "keep-alive" : "close")}


            """).ReplaceLineEndings("\r\n");
        byte[] bytes = new byte[head.Length + (withBody ? Body.Length : 0)];
        Encoding.Latin1.GetBytes(head, bytes);
        if (withBody)
        {
            Body.CopyTo(bytes.AsSpan(head.Length));
        }

        return bytes;
    }

    private string Reason => Status switch
    {
        200 => "OK",
        400 => "Bad Request",
        401 => "Unauthorized",
        403 => "Forbidden",
        404 => "Not Found",
        405 => "Method Not Allowed",
        410 => "Gone",
        413 => "Content Too Large",
        502 => "Bad Gateway",
        503 => "Service Unavailable",
        _ => "Internal Server Error",
    };
}
