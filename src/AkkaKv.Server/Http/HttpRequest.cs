using System.Buffers;
using System.Globalization;
using System.Text;

namespace AkkaKv.Server.Http;

/// <summary>The result of parsing an HTTP request.</summary>
internal enum HttpReadStatus
{
    /// <summary>The request is complete.</summary>
    Ok,

    /// <summary>The request is not complete yet.</summary>
    Incomplete,

    /// <summary>The request is malformed, or has a body without a stated length.</summary>
    Refused,
}

/// <summary>The parts of an HTTP/1.x request's head that the server needs.</summary>
/// <param name="Method">The HTTP method, such as GET or HEAD.</param>
/// <param name="Path">The path without its query.</param>
/// <param name="KeepsAlive">The client may send another request on the same connection.</param>
internal readonly record struct HttpRequest(string Method, string Path, bool KeepsAlive)
{
    /// <summary>The maximum length of an HTTP request's head, in bytes.</summary>
    public const int LengthMax = 8 * 1024;

    private static readonly SearchValues<byte> TokenEnds = SearchValues.Create(" \t\r\n"u8);
    private static readonly string[] ProxyHeaderPrefixes = ["forwarded", "x-forwarded-", "x-real-ip", "via"];

    /// <summary>The length of the body that follows the head, in bytes.</summary>
    public long BodyLength { get; init; }

    /// <summary>The <c>Host</c> header; null if there is none.</summary>
    public string? Host { get; init; }

    /// <summary>The <c>Origin</c> header; null if there is none.</summary>
    public string? Origin { get; init; }

    /// <summary>The <c>Authorization</c> header; null if there is none.</summary>
    public string? Authorization { get; init; }

    /// <summary>Whether the request has a header that proxies add.</summary>
    public bool IsForwarded { get; init; }

    /// <summary>Parses the head of the request at the start of the received bytes.</summary>
    /// <param name="received">The received bytes.</param>
    /// <param name="request">The parsed HTTP request.</param>
    /// <param name="length">The length of the parsed head in bytes.</param>
    public static HttpReadStatus TryRead(ReadOnlySpan<byte> received, out HttpRequest request, out int length)
    {
        request = default;
        length = received.IndexOf("\r\n\r\n"u8) + 4;

        // Refuse a RESP request sent to the HTTP port at once. It lacks the empty line that ends HTTP headers, so its client would otherwise be left waiting.
        if (received is [(byte)'*', ..])
        {
            return HttpReadStatus.Refused;
        }

        if (length < 4)
        {
            return received.Length < LengthMax ? HttpReadStatus.Incomplete : HttpReadStatus.Refused;
        }

        ReadOnlySpan<byte> head = received[..(length - 2)];
        int lineEnd = head.IndexOf("\r\n"u8);
        if (HasStrayLineEnd(head) || !TryReadLine(head[..lineEnd], out string method, out string path, out bool isNewest))
        {
            return HttpReadStatus.Refused;
        }

        bool keepsAlive = isNewest, isForwarded = false;
        string? host = null, origin = null, authorization = null, contentLength = null;
        for (head = head[(lineEnd + 2)..]; head.Length > 0; head = head[(lineEnd + 2)..])
        {
            lineEnd = head.IndexOf("\r\n"u8);
            int colon = head[..lineEnd].IndexOf((byte)':');
            if (colon <= 0 || head[..colon].ContainsAny(TokenEnds))
            {
                return HttpReadStatus.Refused;
            }

            ReadOnlySpan<byte> value = head[(colon + 1)..lineEnd].Trim(" \t"u8);
            if (Ascii.EqualsIgnoreCase(head[..colon], "connection"u8))
            {
                keepsAlive = isNewest ? !Ascii.EqualsIgnoreCase(value, "close"u8) : Ascii.EqualsIgnoreCase(value, "keep-alive"u8);
            }
            else if (Ascii.EqualsIgnoreCase(head[..colon], "transfer-encoding"u8))
            {
                return HttpReadStatus.Refused;
            }

            isForwarded |= IsProxyHeader(Encoding.Latin1.GetString(head[..colon]));
            Collect(head[..colon], "host"u8, value, ref host);
            Collect(head[..colon], "origin"u8, value, ref origin);
            Collect(head[..colon], "authorization"u8, value, ref authorization);
            Collect(head[..colon], "content-length"u8, value, ref contentLength);
        }

        if (!long.TryParse(contentLength ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out long bodyLength))
        {
            return HttpReadStatus.Refused;
        }

        request = new HttpRequest(method, path, keepsAlive)
        {
            BodyLength = bodyLength,
            Host = host,
            Origin = origin,
            Authorization = authorization,
            IsForwarded = isForwarded,
        };
        return HttpReadStatus.Ok;
    }

    /// <summary>A proxy may end a line at a lone CR, LF or NUL. It would then see other headers, and another body, than this server does.</summary>
    private static bool HasStrayLineEnd(ReadOnlySpan<byte> head) => head.CountAny("\r\n\0"u8) != 2 * head.Count("\r\n"u8);

    private static bool IsProxyHeader(string name) => Array.Exists(ProxyHeaderPrefixes, prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    /// <summary>Joins the values of a repeated header with commas, as HTTP does. No check accepts such a list.</summary>
    private static void Collect(ReadOnlySpan<byte> name, ReadOnlySpan<byte> wanted, ReadOnlySpan<byte> value, ref string? values)
    {
        if (Ascii.EqualsIgnoreCase(name, wanted))
        {
            values = (values is null ? "" : values + ", ") + Encoding.Latin1.GetString(value);
        }
    }

    private static bool TryReadLine(ReadOnlySpan<byte> line, out string method, out string path, out bool isNewest)
    {
        method = path = "";
        isNewest = line.EndsWith(" HTTP/1.1"u8);
        if (!isNewest && !line.EndsWith(" HTTP/1.0"u8))
        {
            return false;
        }

        line = line[..^" HTTP/1.1".Length];
        int space = line.IndexOf((byte)' ');
        if (space <= 0 || space + 1 >= line.Length || line[space + 1] != '/')
        {
            return false;
        }

        ReadOnlySpan<byte> target = line[(space + 1)..];
        int query = target.IndexOf((byte)'?');
        method = Encoding.Latin1.GetString(line[..space]);
        path = Encoding.Latin1.GetString(query < 0 ? target : target[..query]);
        return true;
    }
}
