using System.Globalization;
using System.Text;
using AkkaKv.Server.Http;

namespace AkkaKv.Server.Page;

/// <summary>The routes below <c>/data/</c>: sessions, and their connections to the RESP port.</summary>
/// <remarks>
/// A session's token travels in a header and not in a cookie, because browsers send cookies to every port of a host, and with requests of other sites.
/// A session keeps its password in memory to open further connections, each of which checks it again.
/// </remarks>
internal sealed class DataRoutes : IDisposable
{
    private const int SessionsMax = 32;
    private const int ConnectionsPerSessionMax = 6;
    private const int LoginBytesMax = 16 * 1024;
    private const int RequestBytesMax = 1024 * 1024;
    private const long IdleMaxMs = 30 * 60 * 1000;
    private const string TokenPrefix = "Bearer ";

    private static readonly HttpResponse Done = HttpResponse.Text(200, "OK");

    private readonly Func<PageLogin, bool, Task<RespTunnel>> _connect;
    private readonly TokenTable<Session> _sessions = new(SessionsMax);
    private readonly Timer _sweeper;

    /// <param name="connect">Opens a connection for a login, given whether the browser runs on this machine.</param>
    public DataRoutes(Func<PageLogin, bool, Task<RespTunnel>> connect)
    {
        _connect = connect;
        _sweeper = new Timer(_ => _sessions.RemoveUnusedSince(NowMs - IdleMaxMs), null, TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(1));
    }

    private static long NowMs => Environment.TickCount64;

    /// <summary>Answers a request whose site has been checked.</summary>
    /// <exception cref="PageRefusalException">The request is refused.</exception>
    public async Task<HttpResponse> AnswerAsync(HttpCall call)
    {
        if (call.Request.Method != "POST")
        {
            throw new PageRefusalException(405, "only POST");
        }

        string[] route = call.Request.Path.Split('/')[2..];
        if (route is ["login"])
        {
            return await LogInAsync(call).ConfigureAwait(false);
        }

        string token = call.Request.Authorization is { } header && header.StartsWith(TokenPrefix, StringComparison.Ordinal) ? header[TokenPrefix.Length..] : "";
        Session session = _sessions.Use(token, NowMs) ?? throw new PageRefusalException(401, "The session has ended. Log in again.");
        switch (route)
        {
            case ["logout"]:
                _sessions.Remove(token);
                return Done;
            case ["connect"]:
                return await ConnectAsync(call, token, session).ConfigureAwait(false);
            case ["close", var id]:
                session.Connections.Remove(id);
                return Done;
            case ["exchange", var id, var text] when long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number):
                return await ExchangeAsync(call, session, id, number).ConfigureAwait(false);
            default:
                throw new PageRefusalException(404, "There is no such route.");
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _sweeper.Dispose();
        _sessions.Dispose();
    }

    private static Task<byte[]> ReadBodyAsync(HttpCall call, int lengthMax) => call.Request.BodyLength <= lengthMax
        ? call.ReadBodyAsync()
        : throw new PageRefusalException(413, $"The page takes at most {lengthMax / 1024} KB in this request. Nothing was sent to the server.");

    private static async Task<HttpResponse> ExchangeAsync(HttpCall call, Session session, string id, long number)
    {
        RespTunnel tunnel = session.Connections.Use(id, NowMs) ?? throw new PageRefusalException(410, "The connection has been closed.");
        byte[] requests = await ReadBodyAsync(call, RequestBytesMax).ConfigureAwait(false);
        try
        {
            return new HttpResponse(200, "application/octet-stream", await tunnel.ExchangeAsync(number, requests).ConfigureAwait(false));
        }
        catch (PageRefusalException)
        {
            session.Connections.Remove(id);
            throw;
        }
    }

    private async Task<HttpResponse> LogInAsync(HttpCall call)
    {
        if (Encoding.UTF8.GetString(await ReadBodyAsync(call, LoginBytesMax).ConfigureAwait(false)).Split('\n', 2) is not [var user, var password])
        {
            throw new PageRefusalException(400, "Expected the user's name, a line feed and the password.");
        }

        var login = new PageLogin(user, password);
        (await _connect(login, SiteCheck.IsLocal(call)).ConfigureAwait(false)).Dispose();
        return HttpResponse.Text(200, _sessions.Add(new Session(login), NowMs));
    }

    private async Task<HttpResponse> ConnectAsync(HttpCall call, string token, Session session)
    {
        try
        {
            return HttpResponse.Text(200, session.Connections.Add(await _connect(session.Login, SiteCheck.IsLocal(call)).ConfigureAwait(false), NowMs));
        }
        catch (PageRefusalException e) when (e.Status == 401)
        {
            _sessions.Remove(token);
            throw;
        }
    }

    private sealed class Session(PageLogin login) : IDisposable
    {
        public PageLogin Login => login;

        public TokenTable<RespTunnel> Connections { get; } = new(ConnectionsPerSessionMax);

        public void Dispose() => Connections.Dispose();
    }
}
