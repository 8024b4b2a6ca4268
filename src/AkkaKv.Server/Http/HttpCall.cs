using System.Net;

namespace AkkaKv.Server.Http;

/// <summary>A request whose head has arrived. Its body takes no memory until the route has accepted the head and asks for it.</summary>
/// <param name="Request">The request's head.</param>
/// <param name="Peer">The client's address.</param>
/// <param name="IsEncrypted">Whether the request came by HTTPS.</param>
/// <param name="ReadBodyAsync">Receives the body. Check <see cref="HttpRequest.BodyLength"/> first.</param>
internal sealed record HttpCall(HttpRequest Request, IPAddress Peer, bool IsEncrypted, Func<Task<byte[]>> ReadBodyAsync)
{
    /// <summary>The response to a malformed request, and to a body where none belongs.</summary>
    public static HttpResponse Invalid { get; } = HttpResponse.Text(400, "not a valid HTTP request");

    /// <summary>The response of a read-only route to anything but GET or HEAD without a body; null for those.</summary>
    public HttpResponse? RefuseUnlessRead() =>
        Request.BodyLength > 0 ? Invalid : Request.Method is "GET" or "HEAD" ? null : HttpResponse.Text(405, "only GET and HEAD");
}
