using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>MONITOR and the slow log hide the credentials in a request, but show all its other arguments.</summary>
public sealed class SecretArgumentTests : IDisposable
{
    private const string Hidden = "(redacted)";

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("HELLO 2 AUTH name secret SETNAME auth", $"HELLO 2 AUTH {Hidden} {Hidden} SETNAME auth")]
    [InlineData("HELLO 2 SETNAME auth AUTH name secret", $"HELLO 2 SETNAME auth AUTH {Hidden} {Hidden}")]
    [InlineData("HELLO 2", "HELLO 2")]
    [InlineData("AUTH secret", $"AUTH {Hidden}")]
    [InlineData("MIGRATE 127.0.0.1 1 nokey 0 10 COPY REPLACE", "MIGRATE 127.0.0.1 1 nokey 0 10 COPY REPLACE")]
    [InlineData("MIGRATE 127.0.0.1 1 auth 0 10 AUTH secret COPY", $"MIGRATE 127.0.0.1 1 auth 0 10 AUTH {Hidden} COPY")]
    [InlineData("MIGRATE 127.0.0.1 1 nokey 0 10 REPLACE AUTH2 auth secret", $"MIGRATE 127.0.0.1 1 nokey 0 10 REPLACE AUTH2 {Hidden} {Hidden}")]
    public void Only_credentials_are_hidden(string request, string shown)
    {
        _node.Line("CONFIG SET slowlog-log-slower-than 0");
        TestClient monitor = _node.Connect();
        monitor.Line("MONITOR");
        _node.Line(request);
        Assert.EndsWith("] " + Quoted(shown), Assert.Single(monitor.ReceivedText()));
        RespValue logged = _node.Do("SLOWLOG", "GET", "1")[0][3];
        Assert.Equal(shown, string.Join(' ', logged.Items.Select(argument => argument.Text)));
    }

    [Fact]
    public void MIGRATE_keys_named_like_its_options_are_not_hidden()
    {
        _node.Line("CONFIG SET slowlog-log-slower-than 0");
        _node.Ask("MIGRATE", "127.0.0.1", "1", "", "0", "10", "AUTH", "secret", "KEYS", "auth", "b");
        RespValue logged = _node.Do("SLOWLOG", "GET", "1")[0][3];
        Assert.Equal([Hidden, "KEYS", "auth", "b"], logged.Items.Skip(7).Select(argument => argument.Text));
    }

    private static string Quoted(string line) => string.Join(' ', line.Split(' ').Select(word => $"\"{word}\""));
}
