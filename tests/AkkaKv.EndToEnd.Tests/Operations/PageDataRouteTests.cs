using System.Net;
using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Tls;

namespace AkkaKv.EndToEnd.Tests.Operations;

/// <summary>The routes through which the page reads and changes data, at a single server.</summary>
public sealed class PageDataRouteTests : IDisposable
{
    private const string DataOn = "akkakv.http.data=on";
    private const string WithPassword = "akkakv.gateway.password=secret";
    private const string Login = "default\nsecret";

    private readonly SocketsHttpHandler _handler = new() { UseProxy = false };
    private readonly HttpClient _http;
    private readonly int _port = FreePorts.One();
    private string _site;

    public PageDataRouteTests() => (_http, _site) = (new HttpClient(_handler), $"http://127.0.0.1:{_port}");

    public void Dispose()
    {
        _http.Dispose();
        _handler.Dispose();
    }

    [Fact]
    public async Task No_data_are_served_without_the_setting()
    {
        using DataNode node = await DataNode.StartAsync($"akkakv.http.port={_port}");
        Assert.Equal(HttpStatusCode.NotFound, (await PostAsync("login", "default\n")).Status);
    }

    [Fact]
    public async Task Commands_need_a_session_from_the_pages_own_site_and_run_once()
    {
        using DataNode node = await DataNode.StartAsync($"akkakv.http.port={_port}", DataOn, "akkakv.http.names=[kv.example]");
        Assert.Equal("OK", (await node.CallAsync("CONFIG", "SET", "requirepass", "secret")).Text);
        Assert.Equal(HttpStatusCode.Unauthorized, (await PostAsync("connect")).Status);
        Assert.Equal(HttpStatusCode.Unauthorized, (await PostAsync("login", "default\nwrong")).Status);
        Assert.Equal(HttpStatusCode.BadRequest, (await PostAsync("login", "default")).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await PostAsync("login", Login, ("Origin", "http://other.example"))).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await PostAsync("login", Login, ("Host", "other.example"))).Status);

        (string, string) session = await LogInAsync(("Host", "kv.example"), ("Origin", "https://kv.example"));
        string id = (await PostAsync("connect", "", session)).Text;
        Assert.Equal(HttpStatusCode.Gone, (await PostAsync($"exchange/{id}/0", "INCR n\r\n", await LogInAsync())).Status);
        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, (await PostAsync($"exchange/{id}/0", new string('x', (1 << 20) + 1), session)).Status);
        Assert.Equal(":1", await RunAsync(session, id, "INCR n"));
        Assert.Equal(HttpStatusCode.BadGateway, (await PostAsync($"exchange/{id}/0", "INCR n\r\n", session)).Status);

        id = (await PostAsync("connect", "", session)).Text;
        Assert.Equal(":2", await RunAsync(session, id, "INCR n"));
        await PostAsync("logout", "", session);
        Assert.Equal(HttpStatusCode.Unauthorized, (await PostAsync($"exchange/{id}/1", "INCR n\r\n", session)).Status);

        using var released = new HttpRequestMessage(HttpMethod.Get, $"{_site}/status") { Headers = { Host = "other.example" } };
        using HttpResponseMessage status = await _http.SendAsync(released);
        Assert.Equal(HttpStatusCode.OK, status.StatusCode);
    }

    [Fact]
    public async Task A_server_without_a_password_serves_only_a_browser_on_its_own_machine()
    {
        using DataNode node = await DataNode.StartAsync($"akkakv.http.port={_port}", DataOn, "akkakv.http.names=[kv.example]");
        (HttpStatusCode status, string reason) = await PostAsync("login", "default\n", ("Host", "kv.example"), ("Origin", "http://kv.example"));
        Assert.Equal(HttpStatusCode.Forbidden, status);
        Assert.Contains("Set a password", reason);
        Assert.Equal(HttpStatusCode.OK, (await PostAsync("login", "default\n", ("Origin", _site))).Status);
    }

    [Fact]
    public async Task With_HTTPS_data_are_served_only_there_and_by_the_rules_of_the_other_TLS_ports()
    {
        using var authority = new TestCertificateAuthority();
        (int https, int resp) = (FreePorts.One(), FreePorts.One());
        using TestProcess node = TestProcess.AkkaKv([
            "node", .. authority.Settings(
                resp, "akkakv.gateway.port=0", $"akkakv.data-dir={authority.Folder}", $"akkakv.http.port={_port}", $"akkakv.http.tls-port={https}", DataOn,
                WithPassword).SelectMany(setting => new[] { "--set", setting }),
        ]);
        _handler.SslOptions = authority.Client(authority.Issue("browser"));
        await node.LineAsync("Ready to accept", Eventually.DefaultDeadline);
        Assert.Equal((HttpStatusCode.Forbidden, $"This node serves data only by HTTPS, at port {https}."), await PostAsync("login", Login));

        _site = $"https://localhost:{https}";
        (string, string) session = await LogInAsync();
        Assert.Equal("+PONG", await RunAsync(session, (await PostAsync("connect", "", session)).Text, "PING"));

        using var handler = new SocketsHttpHandler { UseProxy = false, SslOptions = authority.Client() };
        using var withoutCertificate = new HttpClient(handler);
        await Assert.ThrowsAsync<HttpRequestException>(() => withoutCertificate.GetStringAsync($"{_site}/health/live"));
    }

    private async Task<(string, string)> LogInAsync(params (string, string)[] headers)
    {
        (HttpStatusCode status, string token) = await PostAsync("login", Login, headers);
        Assert.True(status == HttpStatusCode.OK, token);
        return ("Authorization", $"Bearer {token}");
    }

    /// <summary>Runs the first command of a connection, whose reply is one line.</summary>
    private async Task<string> RunAsync((string, string) session, string id, string command)
    {
        string reply = "";
        for (int number = 0; reply.Length == 0; number++)
        {
            reply = (await PostAsync($"exchange/{id}/{number}", number == 0 ? command + "\r\n" : "", session)).Text;
        }

        return reply;
    }

    private async Task<(HttpStatusCode Status, string Text)> PostAsync(string route, string body = "", params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{_site}/data/{route}") { Content = new ByteArrayContent(Encoding.UTF8.GetBytes(body)) };
        foreach ((string name, string value) in headers)
        {
            request.Headers.Add(name, value);
        }

        using HttpResponseMessage response = await _http.SendAsync(request);
        return (response.StatusCode, (await response.Content.ReadAsStringAsync()).TrimEnd());
    }
}
